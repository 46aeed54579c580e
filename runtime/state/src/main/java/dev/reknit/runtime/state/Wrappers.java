package dev.reknit.runtime.state;

import dev.reknit.runtime.state.codecs.TypeRules;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the {@linkplain dev.reknit.runtime.state untracked} objects inside the arguments of one call, such as a date in
 * a record, so that they can be copied before the call changes them. It searches records, lambdas, arrays and JDK
 * containers, because no woven code notices when an object is taken out of those. The fields of an object of any other
 * class are read only if that object is the argument itself, since a service may lead to the whole application.
 */
final class Wrappers {
    /** The maximum number of objects examined per argument, nearest first. */
    private static final int MAX_OBJECTS = 1 << 12;

    static final ClassValue<List<Field>> FIELDS = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            return Stream.<Class<?>>iterate(type, each -> !TypeRules.isJdk(each), Class::getSuperclass)
                    .flatMap(each -> Arrays.stream(each.getDeclaredFields()))
                    .filter(each -> !Modifier.isStatic(each.getModifiers())
                            && !each.getType().isPrimitive()
                            && each.trySetAccessible())
                    .toList();
        }
    };

    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>(4));
    private final Deque<Object> pending = new ArrayDeque<>(4);
    private int budget;

    /** Returns whether an object is untracked, or is a lambda (a hidden class), which may have captured one. */
    static boolean mayHoldUntracked(@Nullable Object object) {
        return object != null
                && (CopyRules.isCopied(object) || object.getClass().isHidden());
    }

    /**
     * Offers each untracked object in an argument, including the argument itself, at most once.
     *
     * @param accepts returns true if it accepts an object, whose contents are then not searched
     */
    void offer(Object argument, Predicate<Object> accepts) {
        offer(argument, MAX_OBJECTS, accepts);
    }

    void offer(Object argument, int limit, Predicate<Object> accepts) {
        budget = limit;
        add(argument);
        for (Object next = pending.poll(); next != null; next = pending.poll()) {
            if (!(CopyRules.isCopied(next) && accepts.test(next))) {
                try {
                    unwrap(next, next == argument);
                } catch (IllegalAccessException | RuntimeException | LinkageError unreadable) {
                    // Another thread may be changing the object. If that affects the call, the call will fail by
                    // itself.
                }
            }
        }
    }

    private void unwrap(Object wrapper, boolean isArgument) throws IllegalAccessException {
        Class<?> type = wrapper.getClass();
        if (wrapper instanceof Object[] all) {
            addAll(Arrays.asList(all));
        } else if (TypeRules.isJdk(type)) {
            unwrapContainer(wrapper);
        } else if (isArgument || type.isRecord() || type.isHidden()) {
            for (Field each : FIELDS.get(type)) {
                add(each.get(wrapper));
            }
        }
    }

    private void unwrapContainer(Object wrapper) {
        if (wrapper instanceof Optional<?> optional) {
            add(optional.orElse(null));
        } else if (wrapper instanceof Map.Entry<?, ?> entry) {
            add(entry.getKey());
            add(entry.getValue());
        } else if (wrapper instanceof Map<?, ?> map) {
            addAll(map.values());
            addAll(map.keySet());
        } else if (wrapper instanceof Collection<?> all) {
            addAll(all);
        }
    }

    private void addAll(Collection<?> all) {
        for (Iterator<?> each = all.iterator(); budget > 0 && each.hasNext(); ) {
            add(each.next());
        }
    }

    /** Has the running search examine an object too. */
    void add(@Nullable Object object) {
        if (budget-- > 0 && object != null && mayHoldUntracked(object) && seen.add(object)) {
            pending.add(object);
        }
    }
}
