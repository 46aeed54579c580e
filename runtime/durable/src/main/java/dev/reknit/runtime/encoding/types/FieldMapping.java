package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Shape;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Maps the current fields of a class to the fields of an object that an earlier version of the class has written.
 *
 * <p>A stored field matches a current one if their declaring classes match, and their names do. Either may match by a
 * {@linkplain dev.reknit.FormerNames former name}; a field's current name takes precedence. The remaining fields may
 * have moved within the hierarchy, and match by their names alone. {@link Conversion} checks that the current type can
 * hold the stored values.
 *
 * @param sources for each current field, in reading order, the index of the stored field; -1 for none
 * @param stored the stored fields, in their order
 * @param today the current fields, in reading order
 * @param unknown the indexes of the stored fields that match no current field
 * @param finals the number of current fields that are read when the object is instantiated
 * @hidden Internal; not part of the API.
 */
public record FieldMapping(
        int[] sources, List<Shape.Field> stored, List<Shape.Field> today, int[] unknown, int finals) {

    /** Returns the mapping from a stored descriptor to the current shapes; null if nothing has changed. */
    public static @Nullable FieldMapping between(Descriptor storedType, String owner, List<Shape> shapes) {
        Descriptor now = Descriptor.of(
                storedType.kind(), shapes.stream().map(Shape::bare).toList());
        if (storedType.fields().equals(now.fields())
                && storedType.levels().size() == now.levels().size()) {
            return null;
        }
        List<Declared> stored = inOrder(storedType.levels());
        List<Declared> current = inOrder(shapes);
        int[] sources = new int[current.size()];
        boolean[] taken = new boolean[stored.size()]; // The stored fields that a current one has matched.
        for (int i = 0; i < sources.length; i++) {
            sources[i] = source(current.get(i), stored);
            if (sources[i] >= 0) {
                taken[sources[i]] = true;
            }
        }
        matchMoved(current, stored, sources, taken);
        for (int i = 0; i < sources.length; i++) {
            if (sources[i] >= 0) {
                Conversion.check(owner, current.get(i).field, stored.get(sources[i]).field);
            }
        }
        // An earlier release may have stored the JDK's reversing comparator with extra fields, which hold a second name
        // of the comparator. They are dropped rather than preserved.
        boolean dropsUnknown = storedType.name().equals("java.util.Collections.reverseOrder");
        int[] unknown = dropsUnknown ? new int[0] : indexesNotTaken(taken);
        return new FieldMapping(sources, storedType.fields(), now.fields(), unknown, now.finals());
    }

    private static int[] indexesNotTaken(boolean[] taken) {
        int[] indexes = new int[taken.length];
        int count = 0;
        for (int i = 0; i < taken.length; i++) {
            if (!taken[i]) {
                indexes[count++] = i;
            }
        }
        return Arrays.copyOf(indexes, count);
    }

    /** Returns the positions of the current non-final fields that were not stored. */
    int[] added() {
        return IntStream.range(finals, sources.length)
                .filter(each -> sources[each] < 0)
                .toArray();
    }

    /** Returns the names of the stored fields that match no current field. */
    public List<String> lost() {
        return Arrays.stream(unknown).mapToObj(each -> stored.get(each).name()).toList();
    }

    /** Returns the fields in the order of {@link Descriptor#fields}. */
    private static List<Declared> inOrder(List<Shape> levels) {
        List<Declared> fields = new ArrayList<>();
        for (boolean isFinal : new boolean[] {true, false}) {
            for (Shape level : levels) {
                for (Shape.Field each : level.fields()) {
                    if (each.isFinal() == isFinal) {
                        fields.add(new Declared(level, each));
                    }
                }
            }
        }
        return fields;
    }

    /** Returns the index of the stored field that a current one names together with its class; -1 for none. */
    private static int source(Declared current, List<Declared> stored) {
        int byFormerName = -1;
        for (int i = 0; i < stored.size(); i++) {
            Declared each = stored.get(i);
            boolean isSameClass = current.level.isNamed(each.level.name());
            if (isSameClass && current.field.name().equals(each.field.name())) {
                return i;
            }
            // A former name is either qualified, as Class.field, or a simple name within the same class.
            if (byFormerName < 0
                    && !current.field.formerNames().isEmpty()
                    && (current.field.isNamed(each.qualifiedName())
                            || (isSameClass && current.field.isNamed(each.field.name())))) {
                byFormerName = i;
            }
        }
        return byFormerName;
    }

    /**
     * Matches the remaining fields by their names alone.
     *
     * @throws StateReadException if several remaining fields have the same name
     */
    private static void matchMoved(List<Declared> current, List<Declared> stored, int[] sources, boolean[] taken) {
        int[] unmatched = indexesNotTaken(taken);
        for (int i = 0; i < sources.length; i++) {
            if (sources[i] >= 0) {
                continue;
            }
            Shape.Field field = current.get(i).field;
            int[] found = IntStream.of(unmatched)
                    .filter(each -> field.name().equals(stored.get(each).field.name()))
                    .toArray();
            // Without a field of the same name, take the first that has a former name.
            if (found.length == 0) {
                found = IntStream.of(unmatched)
                        .filter(each -> field.isNamed(stored.get(each).field.name()))
                        .limit(1)
                        .toArray();
            }
            if (found.length > 1 || (found.length == 1 && taken[found[0]])) {
                throw ambiguous(
                        current.get(i),
                        IntStream.of(found).mapToObj(stored::get).toList());
            }
            if (found.length == 1) {
                sources[i] = found[0];
                taken[found[0]] = true;
            }
        }
    }

    private static StateReadException ambiguous(Declared current, List<Declared> stored) {
        return new StateReadException("The saved state has " + stored + ", and it is ambiguous whether " + current
                + " takes the place of such a field, since the name occurs in several classes of the hierarchy. Name the"
                + " saved field on its successor, as in @FormerNames(\"" + stored.get(0) + "\").");
    }

    /** A field, with the class that declares it. */
    private record Declared(Shape level, Shape.Field field) {
        String qualifiedName() {
            return level.name() + '.' + field.name();
        }

        @Override
        public String toString() {
            return qualifiedName();
        }
    }
}
