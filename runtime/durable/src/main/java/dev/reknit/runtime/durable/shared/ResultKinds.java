package dev.reknit.runtime.durable.shared;

import dev.reknit.runtime.encoding.jdk.ElementsSerializer;
import dev.reknit.runtime.encoding.jdk.EntriesSerializer;
import dev.reknit.runtime.encoding.jdk.ImmutableCollectionSerializers;
import dev.reknit.runtime.encoding.jdk.Views;
import dev.reknit.runtime.encoding.serializer.RefusedSerializer;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.types.Instances;
import dev.reknit.runtime.encoding.types.Serializers;
import dev.reknit.runtime.internal.Holders;
import dev.reknit.runtime.internal.ObjectWalk;
import dev.reknit.runtime.state.CopyRules;
import dev.reknit.runtime.state.InstanceLock;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.BaseStream;
import org.jspecify.annotations.Nullable;

/**
 * Answers two questions about the result of a {@link SharedObject}'s method. Is it an immutable value, which
 * {@link CommittedReads} may take from a second instance of the object ({@link ReadOnlyInstance})? Does it expose a
 * collection of the state, over which the caller may be iterating when the changes of another process arrive?
 *
 * <p>A <i>wrapper</i> is a record or an {@code Optional}. An <i>immutable holder</i> is a wrapper or an immutable
 * collection. A <i>view</i> is a collection that shows another one, as an unmodifiable list does.
 */
final class ResultKinds {
    private static final ClassValue<Boolean> HAS_EQUALS = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            try {
                return type.getMethod("equals", Object.class).getDeclaringClass() != Object.class;
            } catch (NoSuchMethodException unregistered) {
                return true; // A native image hides an overriding method that has no metadata.
            }
        }
    };

    private static final Set<Class<?>> EMPTY = Set.of(
            Collections.emptyList().getClass(),
            Collections.emptySet().getClass(),
            Collections.emptyMap().getClass());

    private ResultKinds() {}

    /**
     * Returns whether an object from a second instance can stand for that of the live one: nothing in it can change,
     * and it is not compared by identity. Other durable objects count as values, since both instances refer to the same
     * ones. The {@code instance} that has returned the result does not.
     */
    static boolean isValue(@Nullable Object result, Object instance) {
        if (result == null) {
            return true;
        }
        if (!isImmutableHolder(result)) {
            return result != instance && isSimpleValue(result);
        }
        boolean holdsNonValue =
                anyWithin(result, ResultKinds::isImmutableHolder, each -> each == instance || !isSimpleValue(each));
        return !holdsNonValue;
    }

    /** Returns true for a durable object, and for an immutable one that is compared or stored by value. */
    private static boolean isSimpleValue(Object object) {
        return InstanceLock.isDurable(object)
                || (CopyRules.isStable(object) && (HAS_EQUALS.get(object.getClass()) || Serializers.isInline(object)));
    }

    /**
     * Returns whether a result may let its caller iterate over a collection of the state.
     *
     * @param isPart tests whether a collection that has its own elements is in the state, rather than a copy
     */
    static boolean exposesCollection(@Nullable Object result, Predicate<Object> isPart) {
        return anyWithin(result, ResultKinds::isWrapper, each -> {
            if (!isCollection(each)) {
                return each instanceof Iterator || each instanceof BaseStream;
            }
            Serializer serializer = Serializers.of(each);
            if (serializer instanceof Views view) {
                return exposesCollection(view.shown(each), isPart); // Tests the collection behind the view.
            }
            boolean hasOwnElements =
                    serializer instanceof ElementsSerializer || serializer instanceof EntriesSerializer;
            // Any other mutable collection may be a view of the state.
            return hasOwnElements ? isPart.test(each) : !isImmutableHolder(each);
        });
    }

    private static boolean isCollection(Object object) {
        return object instanceof Collection || object instanceof Map;
    }

    private static boolean isWrapper(Object object) {
        return Holders.includes(object.getClass())
                || (object instanceof Record && !(Serializers.of(object) instanceof RefusedSerializer));
    }

    /** Returns whether an object always has the same {@link #contents}. */
    static boolean isImmutableHolder(Object object) {
        if (!isCollection(object)) {
            return isWrapper(object);
        }
        Serializer serializer = Serializers.of(object);
        // A list from Arrays.asList has a fixed size, but its elements can be replaced.
        return serializer instanceof ImmutableCollectionSerializers
                ? !serializer.descriptor().name().equals(Descriptor.AS_LIST)
                : EMPTY.contains(object.getClass());
    }

    /** Follows the contents of an immutable holder. */
    static void contents(Object holder, ObjectWalk walk) {
        if (holder instanceof Record) {
            Instances.fieldsOf(holder.getClass()).forEach(each -> walk.accept(Instances.get(each, holder)));
        } else {
            walk.acceptContents(holder);
        }
    }

    /**
     * Opens a result recursively as far as it consists of holders, and returns whether any other object passes the
     * test.
     */
    private static boolean anyWithin(@Nullable Object result, Predicate<Object> isHolder, Predicate<Object> test) {
        if (result == null || !isHolder.test(result)) {
            return result != null && test.test(result);
        }
        var walk = new ObjectWalk(/* expectedSize= */ 4) {
            boolean isFound;

            @Override
            protected boolean admits(Object object) {
                if (isHolder.test(object)) {
                    return true;
                }
                isFound = isFound || test.test(object);
                return false;
            }
        };
        walk.accept(result);
        while (!walk.isFound && walk.next() instanceof Object holder) {
            contents(holder, walk);
        }
        return walk.isFound;
    }
}
