package dev.reknit.runtime.encoding;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Reads the fields of one object whose class has changed since it was written. Not thread-safe. */
final class ChangedFields {
    private final StoredClass type;
    private final FieldMapping route;

    /** The offsets at which the stored fields begin, followed by the offset at which the last field ends. */
    private final int[] places;

    private int next;

    /** Locates the stored fields, and leaves the input at the first one. */
    ChangedFields(StoredClass type, FieldMapping route, StateReader in, Scan scan) {
        this.type = type;
        this.route = route;
        int from = in.at;
        places = new int[type.fields().size() + 1];
        for (int i = 0; i < places.length - 1; i++) {
            places[i] = in.at;
            scan.skip(type.fields().get(i).letter(), in, null);
        }
        places[places.length - 1] = in.at;
        in.at = from;
    }

    /** Returns the value for the next current field, converted to its type; null if none was stored. */
    @Nullable
    Object take(StateReader in) {
        if (next >= route.sources().length) {
            throw in.damaged("more fields asked for than there are");
        }
        Shape.Field today = route.today().get(next);
        if (!goToNext(in)) {
            return null;
        }
        Shape.Field then = route.stored().get(route.sources()[next - 1]);
        Object value = in.boxed(then.letter());
        if (value == null && today.letter() != 'L') {
            throw new StateReadException("The saved state has null for the field " + type.descriptor.name() + '.'
                    + today.name() + ", which is of type " + today.type() + " now. Give it the type it had: "
                    + then.type() + '.');
        }
        return Conversion.to(Conversion.letter(today.type()), value, today);
    }

    Number takeNumber(StateReader in) {
        return take(in) instanceof Number number ? number : 0;
    }

    /** Positions the input at the stored value of the next current field. Returns false if none was stored. */
    boolean goToNext(StateReader in) {
        int source = route.sources()[next++];
        if (source < 0) {
            return false;
        }
        in.at = places[source];
        return true;
    }

    /** Returns the positions of the current non-final fields that were not stored. */
    int[] added() {
        return route.added();
    }

    int[] addedFinals() {
        return IntStream.range(0, route.finals())
                .filter(each -> route.sources()[each] < 0)
                .toArray();
    }

    /** Skips to the non-final fields. */
    void passFinalFields() {
        next = route.finals();
    }

    /** Retains the stored fields that match no current field. */
    void keepUnknown(Object owner, StateReader in) {
        if (route.unknown().length == 0) {
            return;
        }
        List<UnknownFields.Kept> fields = new ArrayList<>();
        @Nullable Object[] values = new @Nullable Object[route.unknown().length];
        for (int i = 0; i < values.length; i++) {
            Shape.Field field = route.stored().get(route.unknown()[i]);
            in.at = places[route.unknown()[i]];
            values[i] = in.boxed(field.letter());
            fields.add(new UnknownFields.Kept(levelOf(field), field));
        }
        UnknownFields.keep(owner, List.copyOf(fields), values);
    }

    private String levelOf(Shape.Field field) {
        return type.descriptor.levels().stream()
                .filter(level -> level.fields().stream().anyMatch(each -> each == field))
                .findFirst()
                .orElseThrow()
                .name();
    }

    /** Returns the offset at which the stored fields end. */
    int end() {
        return places[places.length - 1];
    }
}
