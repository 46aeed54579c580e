package dev.reknit.runtime.encoding.types;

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
 * {@linkplain dev.reknit.FormerNames former name}; a field's current name takes precedence. {@link Conversion} checks
 * that the current type can hold the stored values.
 *
 * @param sources for each current field, in reading order, the index of the stored field; -1 for none
 * @param stored the stored fields, in their order
 * @param today the current fields, in reading order
 * @param unknown the indexes of the stored fields that match no current field
 * @param finals the number of current fields that are read when the object is instantiated
 */
public record FieldMapping(
        int[] sources, List<Shape.Field> stored, List<Shape.Field> today, int[] unknown, int finals) {

    /** Returns the mapping from a stored descriptor to the current shapes; null if nothing has changed. */
    public static @Nullable FieldMapping between(Descriptor then, String owner, List<Shape> shapes) {
        Descriptor now =
                Descriptor.of(then.kind(), shapes.stream().map(Shape::bare).toList());
        if (then.fields().equals(now.fields())
                && then.levels().size() == now.levels().size()) {
            return null;
        }
        int[] sources = new int[now.fields().size()];
        boolean[] taken = new boolean[then.fields().size()];
        int at = 0;
        for (boolean first : new boolean[] {true, false}) {
            for (Shape level : shapes) {
                for (Shape.Field field : level.fields()) {
                    if (field.isFinal() == first) {
                        int source = source(then, level, field);
                        sources[at++] = source;
                        if (source >= 0) {
                            taken[source] = true;
                            Conversion.check(owner, field, then.fields().get(source));
                        }
                    }
                }
            }
        }
        int[] unknown = new int[taken.length];
        int count = 0;
        for (int i = 0; i < taken.length; i++) {
            if (!taken[i]) {
                unknown[count++] = i;
            }
        }
        return new FieldMapping(sources, then.fields(), now.fields(), Arrays.copyOf(unknown, count), now.finals());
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

    /**
     * Returns the index of the stored field for a current one: in the same class of the hierarchy, by its name or else
     * a former name.
     */
    private static int source(Descriptor then, Shape level, Shape.Field field) {
        List<Shape> levels = new ArrayList<>();
        for (Shape each : then.levels()) {
            if (level.isNamed(each.name())) {
                levels.add(each);
            }
        }
        for (boolean former : new boolean[] {false, true}) {
            for (Shape each : levels) {
                for (Shape.Field stored : each.fields()) {
                    if (former
                            ? field.formerNames().contains(stored.name())
                            : field.name().equals(stored.name())) {
                        return then.indexOf(stored);
                    }
                }
            }
        }
        return -1;
    }
}
