package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.serializer.UnknownFields;
import dev.reknit.runtime.encoding.stored.Shape;
import dev.reknit.runtime.encoding.stored.StoredClass;
import dev.reknit.runtime.encoding.stored.ValueSkipper;
import dev.reknit.runtime.state.fields.DeclaredField;
import dev.reknit.runtime.state.fields.FieldRole;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the fields of one object whose class has changed since it was written. Not thread-safe.
 *
 * <p>The class asks for its fields in their current order, which may differ from the stored one. So the constructor
 * finds the offsets of all stored values, and each {@link #take} moves the input to the value that the mapping gives
 * for the next field. Afterwards, {@link #keepUnknown} preserves the values that no field has asked for, and the reader
 * continues at {@link #end}.
 *
 * @hidden Internal; not part of the API.
 */
public final class ChangedFields {
    /** The remedy for a saved object that the type of its field no longer accepts. */
    public static final String REMEDY =
            "Give the field its old type again, or a common supertype, such as Collection for Set and List; or add a field of the new type, and fill it in an @AfterRecovery method.";

    private final StoredClass type;
    private final FieldMapping mapping;

    /** The offsets at which the stored fields begin, followed by the offset at which the last field ends. */
    private final int[] offsets;

    /** The index of the next current field. For each, {@code mapping.sources()} has the stored index, or -1. */
    private int nextField;

    /** Locates the stored fields, and leaves the input at the first one. */
    public ChangedFields(StoredClass type, FieldMapping mapping, StateReader in, ValueSkipper valueSkipper) {
        this.type = type;
        this.mapping = mapping;
        offsets = valueSkipper.offsets(type.descriptor, in);
        // A stored field is not read, or a current field was not stored.
        if (mapping.unknown().length > 0
                || mapping.today().size() > mapping.stored().size()) {
            in.graph().noteSkippedField();
        }
    }

    /** Returns the value for the next current field, converted to its type; null if none was stored. */
    public @Nullable Object take(StateReader in) {
        if (nextField >= mapping.sources().length) {
            throw in.damaged("more fields asked for than there are");
        }
        Shape.Field current = mapping.today().get(nextField);
        int source = mapping.sources()[nextField];
        boolean isStored = goToNext(in);
        if (!isStored) {
            return null;
        }
        Shape.Field stored = mapping.stored().get(source);
        // A letter is the JVM's code for a type: 'L' for any reference, and any other for a primitive.
        boolean isRetyped = stored.letter() == 'L' && !stored.type().equals(current.type());
        Object value =
                isRetyped ? in.graph().takeRetyped(in, name(current), current.type()) : in.boxed(stored.letter());
        if (value == null && current.letter() != 'L') {
            throw nullForPrimitive(current, stored);
        }
        char targetLetter = Conversion.letter(current.type());
        if (value != null && isRetyped && targetLetter == 'L' && !isInstance(value.getClass(), current.type())) {
            throw misfit(current, value);
        }
        return Conversion.to(targetLetter, value, current);
    }

    private StateReadException nullForPrimitive(Shape.Field current, Shape.Field stored) {
        return new StateReadException("The saved state has null for the field " + name(current) + ", which is of type "
                + current.type() + " now. Give it the type it had: " + stored.type() + '.');
    }

    private StateReadException misfit(Shape.Field current, Object value) {
        return new StateReadException("The field " + name(current) + " has the type "
                + Conversion.name(current.type()) + " now, but its saved value is a "
                + Serializers.of(value).descriptor().name()
                + (value instanceof Collection
                        ? ". A List or Set is converted only if it is a collection of the JDK and nothing else refers to it. "
                        : ". ")
                + REMEDY);
    }

    private String name(Shape.Field field) {
        return type.descriptor.name() + '.' + field.name();
    }

    private static boolean isInstance(@Nullable Class<?> type, String descriptor) {
        return type != null
                && (type.descriptorString().equals(descriptor)
                        || isInstance(type.getSuperclass(), descriptor)
                        || Stream.of(type.getInterfaces()).anyMatch(each -> isInstance(each, descriptor)));
    }

    public Number takeNumber(StateReader in) {
        return take(in) instanceof Number number ? number : 0;
    }

    /** Positions the input at the stored value of the next current field. Returns false if none was stored. */
    public boolean goToNext(StateReader in) {
        int source = mapping.sources()[nextField++];
        if (source < 0) {
            return false;
        }
        in.at = offsets[source];
        return true;
    }

    /** Returns the positions of the current non-final fields that were not stored. */
    public int[] added() {
        return mapping.added();
    }

    public int[] addedFinals() {
        return IntStream.range(0, mapping.finals())
                .filter(each -> mapping.sources()[each] < 0)
                .toArray();
    }

    /** Skips to the non-final fields. */
    public void passFinalFields() {
        nextField = mapping.finals();
    }

    /** Retains the stored fields that match no current field, except those that are ephemeral now. */
    public void keepUnknown(Object owner, StateReader in) {
        if (mapping.unknown().length == 0) {
            return;
        }
        List<UnknownFields.Kept> fields = new ArrayList<>();
        List<@Nullable Object> values = new ArrayList<>();
        for (int each : mapping.unknown()) {
            Shape.Field field = mapping.stored().get(each);
            Field unsavedField = ResolvedClass.of(type).unsaved(field);
            in.at = offsets[each];
            if (unsavedField == null || DeclaredField.role(unsavedField) != FieldRole.EPHEMERAL) {
                values.add(in.boxed(field.letter()));
                fields.add(new UnknownFields.Kept(declaringClassName(field), field));
            }
        }
        if (!fields.isEmpty()) {
            UnknownFields.keep(owner, List.copyOf(fields), values.toArray());
        }
    }

    private String declaringClassName(Shape.Field field) {
        return type.descriptor.levels().stream()
                .filter(level -> level.fields().stream().anyMatch(each -> each == field))
                .findFirst()
                .orElseThrow()
                .name();
    }

    /** Returns the offset at which the stored fields end. */
    public int end() {
        return offsets[offsets.length - 1];
    }
}
