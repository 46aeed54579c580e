package dev.reknit.runtime.encoding;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A class as it is described in the stored bytes and, once resolved, its current serializer. */
final class StoredClass {
    /** A class without fields, used for the contents of an object. */
    static final StoredClass NONE =
            new StoredClass(Descriptor.of(Kind.OBJECT, List.of(new Shape("", List.of(), List.of()))));

    final Descriptor descriptor;

    /** The number of fields that are assigned when an object is created. */
    final int finals;

    private @Nullable Serializer serializer;
    private @Nullable FieldMapping route;
    private @Nullable StoredClass opaque;
    private final @Nullable Object[] constants;

    StoredClass(Descriptor descriptor) {
        this.descriptor = descriptor;
        finals = descriptor.finals();
        constants = new @Nullable Object[descriptor.constants().size()];
    }

    /** Creates the pseudo-class that describes the parameters of a call. */
    StoredClass(Descriptor descriptor, Optional<FieldMapping> known) {
        this(descriptor);
        route = known.orElse(null);
    }

    /** Returns a variant of this class whose objects are read as {@link UnknownObject}s. */
    StoredClass opaque() {
        if (opaque == null) {
            opaque = new StoredClass(descriptor);
            opaque.serializer = new UnknownSerializer(descriptor);
        }
        return opaque;
    }

    /** Returns whether the class is unchanged since it was stored. Also true if it was never resolved. */
    boolean isCurrent() {
        if (serializer instanceof FormSerializer || serializer instanceof FieldsSerializer) {
            return Serializers.of(serializer.type()).descriptor().equals(descriptor);
        }
        return serializer == null || serializer.descriptor().equals(descriptor);
    }

    List<Shape.Field> fields() {
        return descriptor.fields();
    }

    /**
     * Returns the current serializer of the class.
     *
     * @throws StateReadException if the class has changed incompatibly
     */
    Serializer serializer(StateTypes types) {
        Serializer known = serializer;
        if (known == null) {
            known = types.find(descriptor);
            if (known == null) {
                known = new UnknownSerializer(descriptor);
            }
            boolean isUnchanged =
                    known instanceof SaveableSerializer && known.descriptor().equals(descriptor);
            route = isUnchanged
                    ? null
                    : FieldMapping.between(descriptor, known.type().getName(), known.shapes());
            serializer = known;
        }
        return known;
    }

    /** Returns an enum constant by the index of its name in the descriptor. */
    Object constant(int index, Serializer today, StateReader from) {
        @Nullable Object[] known = constants;
        if (index >= known.length) {
            throw from.damaged("constant " + index + " of " + descriptor.name());
        }
        if (!(today instanceof EnumSerializer)) {
            throw from.damaged("a constant of " + descriptor.name());
        }
        if (known[index] == null) {
            known[index] =
                    ((EnumSerializer) today).constant(descriptor.constants().get(index));
        }
        return known[index];
    }

    /**
     * Returns the mapping from stored to current fields, or null if they are the same. Call {@link #serializer} first.
     */
    @Nullable
    FieldMapping route() {
        return route;
    }
}
