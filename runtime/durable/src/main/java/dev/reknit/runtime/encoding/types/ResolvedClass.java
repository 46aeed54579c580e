package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.serializer.UnknownObject;
import dev.reknit.runtime.encoding.serializer.UnknownSerializer;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Shape;
import dev.reknit.runtime.encoding.stored.StoredClass;
import dev.reknit.runtime.state.fields.DeclaredField;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The current serializer of a {@link StoredClass}, and the mapping of its fields. {@link #serializer} determines both.
 * The other fields cache what is derived from them, once for all objects of the class. Not thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public final class ResolvedClass {
    private final Descriptor descriptor;
    private @Nullable Serializer serializer;
    private @Nullable FieldMapping mapping;
    /** The result of {@link #opaque()}; null until needed. */
    private @Nullable StoredClass opaque;

    /** The current fields that are no longer saved, by their stored field; null until needed. */
    private @Nullable Map<Shape.Field, Field> noLongerSaved;

    /** The added fields that {@link #unsetFields} examines; null until needed. */
    private @Nullable List<Field> addedFields;

    /** The constants of an enum that have been read, by their index in the descriptor; null before the first. */
    private @Nullable Object @Nullable [] constants;

    /** The rejections of the fields that may have been renamed within the serialized forms of this class. */
    private List<Difference> renamedInForms = List.of();

    private ResolvedClass(Descriptor descriptor) {
        this.descriptor = descriptor;
    }

    /** Returns the resolution of a stored class, which is created on first use and attached to that class. */
    public static ResolvedClass of(StoredClass type) {
        ResolvedClass known = (ResolvedClass) type.resolution;
        if (known == null) {
            known = new ResolvedClass(type.descriptor);
            type.resolution = known;
        }
        return known;
    }

    /** Creates the pseudo-class that describes the parameters of a call. */
    public static StoredClass ofCall(Descriptor descriptor, @Nullable FieldMapping mapping) {
        StoredClass call = new StoredClass(descriptor);
        of(call).mapping = mapping;
        return call;
    }

    /** Returns a variant of this class whose objects are read as {@link UnknownObject}s. */
    public StoredClass opaque() {
        if (opaque == null) {
            opaque = new StoredClass(descriptor);
            of(opaque).serializer = new UnknownSerializer(descriptor);
        }
        return opaque;
    }

    /** Returns whether the class is unchanged since it was stored. Also true if it was never resolved. */
    public boolean isCurrent() {
        // These serializers may have been chosen to fit the stored data, so ask the one that writes today.
        if (serializer instanceof FormSerializer || serializer instanceof FieldsSerializer) {
            return Serializers.of(serializer.type()).descriptor().equals(descriptor);
        }
        return serializer == null || serializer.descriptor().equals(descriptor);
    }

    /**
     * Returns the current serializer of the class.
     *
     * @throws StateReadException if the class has changed incompatibly
     */
    public Serializer serializer(StateTypes types) {
        Serializer known = serializer;
        if (known == null) {
            known = types.find(descriptor);
            if (known == null) {
                known = new UnknownSerializer(descriptor);
            }
            // This is only a shortcut for the usual case: between() returns null for any unchanged class.
            boolean isUnchanged =
                    known instanceof SaveableSerializer && known.descriptor().equals(descriptor);
            mapping = isUnchanged
                    ? null
                    : FieldMapping.between(descriptor, known.type().getName(), known.shapes());
            serializer = known;
        }
        return known;
    }

    /** Resolves a missing class again, after a search for its successor. */
    public Serializer searchAgain(StateTypes types) {
        types.searchRenamed();
        serializer = null;
        return serializer(types);
    }

    /** Returns the stored fields that match no current field, except those that the class now declares ephemeral. */
    public List<String> unknownFields() {
        if (mapping == null || serializer == null || mapping.unknown().length == 0) {
            return List.of();
        }
        return IntStream.of(mapping.unknown())
                .mapToObj(descriptor.fields()::get)
                .filter(each -> {
                    Field now = unsaved(each);
                    return now == null || !new DeclaredField(now).isEphemeral();
                })
                .map(Shape.Field::name)
                .toList();
    }

    /** Returns the field that has the name of a stored one, but is no longer saved; null if there is none. */
    @Nullable
    Field unsaved(Shape.Field stored) {
        if (noLongerSaved == null) {
            noLongerSaved = serializer == null ? Map.of() : UnsavedFields.successors(descriptor, serializer.type());
        }
        return noLongerSaved.get(stored);
    }

    /** Warns of the added fields that are unset in a recovered object because their initializers did not run. */
    public void reportUnset(Object made, StateTypes types) {
        if (mapping != null && isSavedByFields(made)) {
            UnsavedFields.reportUnset(unsetFields(made, types), made);
            for (int each : mapping.unknown()) {
                OmittedFields.checkCreated(made, unsaved(descriptor.fields().get(each)));
            }
        }
    }

    /** Returns the added fields whose initializers did not run, and which are null, 0 or false in an object. */
    public List<Field> unsetFields(Object made, StateTypes types) {
        if (mapping == null || !isSavedByFields(made)) {
            return List.of();
        }
        if (addedFields == null) {
            addedFields = UnsavedFields.added(mapping, serializer(types), types);
        }
        return addedFields.stream()
                .filter(each -> UnsavedFields.isUnset(each, made))
                .toList();
    }

    private boolean isSavedByFields(Object made) {
        return (serializer instanceof SaveableSerializer || serializer instanceof FieldsSerializer)
                && serializer.type() == made.getClass();
    }

    /** Notes the findings of a serializer that has read a form, if it is the serializer of this class. */
    void noteRenamed(Serializer reader, Set<Difference> found) {
        if (serializer == reader && !renamedInForms.containsAll(found)) {
            renamedInForms = Stream.concat(renamedInForms.stream(), found.stream())
                    .distinct()
                    .toList();
        }
    }

    List<Difference> renamedInForms() {
        return renamedInForms;
    }

    /** Returns an enum constant by the index of its name in the descriptor. */
    public Object constant(int index, Serializer current, StateReader from) {
        if (constants == null) {
            constants = new @Nullable Object[descriptor.constants().size()];
        }
        @Nullable Object[] known = constants;
        if (index >= known.length) {
            throw from.damaged("constant " + index + " of " + descriptor.name());
        }
        if (!(current instanceof EnumSerializer)) {
            throw from.damaged("a constant of " + descriptor.name());
        }
        if (known[index] == null) {
            known[index] =
                    ((EnumSerializer) current).constant(descriptor.constants().get(index));
        }
        return known[index];
    }

    /**
     * Returns the mapping from stored to current fields, or null if they are the same. Call {@link #serializer} first.
     */
    public @Nullable FieldMapping mapping() {
        return mapping;
    }
}
