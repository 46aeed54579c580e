package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.encoding.jdk.ElementsSerializer;
import dev.reknit.runtime.encoding.jdk.EntriesSerializer;
import dev.reknit.runtime.encoding.serializer.RefusedSerializer;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.internal.ClassFields;
import dev.reknit.runtime.state.UndoLog;
import java.lang.reflect.Modifier;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the comparators and clocks within a value, such as the lambda in a {@code TreeMap}, so that {@link
 * ConstructorValues} can name them. It traverses the value by encoding it, and discards the bytes.
 */
final class ComparatorSearch {
    private ComparatorSearch() {}

    /**
     * Returns the comparators and clocks in a value, except the saveable ones of the JDK and the supported libraries.
     * Searches fields and wrappers, but not the elements of the JDK's collections.
     */
    static List<Object> all(@Nullable Object value) {
        return find(value, each -> false);
    }

    /** Like {@link #all}, but does not search within the comparators and clocks that match {@code isOpaque}. */
    static List<Object> find(@Nullable Object value, Predicate<Object> isOpaque) {
        List<Object> found = new ArrayList<>(1);
        search(value, new StateWriter(new ClassTable(), new CallNumbers()), each -> {
            if (!mayBeNamed(each)) {
                return false;
            }
            if (found.stream().noneMatch(known -> known == each)) {
                found.add(each);
            }
            return isOpaque.test(each);
        });
        return found;
    }

    /** Returns whether a value that the visitor of a search receives is a comparator or clock to report. */
    private static boolean mayBeNamed(Object visited) {
        return isUnsaveable(visited) ? isNameable(visited) : !LibraryTypes.isKnown(visited.getClass());
    }

    /**
     * Passes a value and the objects in it to a writer.
     *
     * @param visitor receives two kinds of value: all that cannot be saved, and the saveable comparators and clocks
     *     from outside the JDK. For the second kind, it returns whether to skip their contents
     */
    static void search(@Nullable Object value, StateWriter to, Predicate<Object> visitor) {
        to.unsaveable(visitor); // Turns the writer into a search.
        UndoLog paused = UndoLog.pause();
        try {
            to.putReference(value);
            while (!to.queue().isEmpty()) {
                Object next = to.queue().take();
                Serializer serializer = Serializers.of(next);
                if (serializer instanceof ElementsSerializer || serializer instanceof EntriesSerializer) {
                    serializer.writeFields(next, /* size= */ 0, to); // The comparator, but no elements.
                } else if (!next.getClass().isArray() && !isDurable(serializer)) {
                    serializer.write(next, to);
                }
            }
        } catch (RuntimeException unsaveable) {
            // The first save reports the failure, with the path to the value.
        } finally {
            UndoLog.resume(paused);
        }
    }

    /** Returns whether saving only the name of a value loses no data: it is a clock, or deeply immutable. */
    static boolean hasNothingToSave(Object value) {
        if (value instanceof InstantSource) {
            return true;
        }
        StateWriter to = new StateWriter(new ClassTable(), new CallNumbers());
        to.unsaveable(each -> false); // As a search, the writer passes over lambdas instead of rejecting them.
        UndoLog paused = UndoLog.pause();
        try {
            to.putObject(value);
            while (!to.queue().isEmpty()) {
                Object next = to.queue().take();
                Serializer serializer = Serializers.of(next);
                if (!isDurable(serializer)) {
                    if (!serializer.descriptor().isFixed()) {
                        return false;
                    }
                    serializer.write(next, to);
                }
            }
            return true;
        } catch (RuntimeException unsaveable) {
            return false;
        } finally {
            UndoLog.resume(paused);
        }
    }

    private static boolean isDurable(Serializer serializer) {
        return serializer instanceof SaveableSerializer woven && woven.isDurableClass();
    }

    /**
     * Returns whether a comparator or clock has an unwoven class that is saved by its fields or its serialized form.
     */
    static boolean isUnwoven(Object value) {
        return LibraryTypes.isUnwoven(Serializers.of(value.getClass()));
    }

    /**
     * Returns whether a value that the visitor of a {@link #search} has received is of the first kind, which cannot be
     * saved. That includes a JDK wrapper that hides a lambda, although its class has a serializer.
     */
    static boolean isUnsaveable(Object value) {
        Serializer serializer = Serializers.of(value.getClass());
        return serializer instanceof RefusedSerializer || !serializer.isComparatorOrClock;
    }

    /** Returns whether a value is a clock, or a comparator that declares no mutable field. */
    private static boolean isNameable(Object value) {
        return value instanceof InstantSource
                || (value instanceof Comparator
                        && ClassFields.declaredBy(value.getClass()).stream()
                                .allMatch(each -> (each.getModifiers() & (Modifier.FINAL | Modifier.STATIC)) != 0
                                        || each.isSynthetic()));
    }
}
