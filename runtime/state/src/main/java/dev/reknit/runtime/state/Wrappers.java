package dev.reknit.runtime.state;

import dev.reknit.runtime.internal.Holders;
import dev.reknit.runtime.internal.ObjectWalk;
import dev.reknit.runtime.state.codecs.TypeRules;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the {@linkplain dev.reknit.runtime.state untracked} objects inside the arguments of one call, such as a date in
 * a record, so that they can be copied before the call changes them. It searches records, lambdas, arrays and JDK
 * containers, because no woven code notices when an object is taken out of those. The fields of an object of any other
 * class are read only if that object is the argument itself, since a service may lead to the whole application.
 */
final class Wrappers extends ObjectWalk {
    /** The maximum number of objects examined per argument, nearest first. */
    private static final int MAX_OBJECTS = 1 << 12;

    static final ClassValue<List<Field>> FIELDS = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            return TypeRules.fieldsOutsideJdk(type).stream()
                    .filter(each -> !Modifier.isStatic(each.getModifiers())
                            && !each.getType().isPrimitive()
                            && each.trySetAccessible())
                    .toList();
        }
    };

    Wrappers() {
        super(/* expectedSize= */ 4);
    }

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
        limit(limit);
        accept(argument);
        for (Object next = next(); next != null; next = next()) {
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
        if (wrapper instanceof Object[] || TypeRules.isJdk(type) || Holders.includes(type)) {
            acceptContents(wrapper);
        } else if (isArgument || type.isRecord() || type.isHidden()) {
            for (Field each : FIELDS.get(type)) {
                accept(each.get(wrapper));
            }
        }
    }

    @Override
    protected boolean admits(Object object) {
        return mayHoldUntracked(object);
    }
}
