package dev.reknit.runtime.encoding;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A class as it stands in what is read, and once it was looked up, how its objects are made today. */
final class StoredClass {
    /** For contents, which have no fields. */
    static final StoredClass NONE =
            new StoredClass(Descriptor.of(Kind.OBJECT, List.of(new Shape("", List.of(), List.of()))));

    final Descriptor descriptor;

    /** How many fields an object gets when it is made. */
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

    /** The parameters of a call. */
    StoredClass(Descriptor descriptor, Optional<FieldMapping> known) {
        this(descriptor);
        route = known.orElse(null);
    }

    /** Returns the same class for objects that are kept as {@link UnknownObject}s. */
    StoredClass opaque() {
        if (opaque == null) {
            opaque = new StoredClass(descriptor);
            opaque.serializer = new UnknownSerializer(descriptor);
        }
        return opaque;
    }

    /** Whether the class is as it was; true if it was not needed. */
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
     * How its objects are made.
     *
     * @throws StateReadException if the class has changed too much
     */
    Serializer serializer(StateTypes types) {
        Serializer known = serializer;
        if (known == null) {
            known = types.find(descriptor);
            if (known == null) {
                known = new UnknownSerializer(descriptor);
            }
            route = FieldMapping.between(descriptor, known.type().getName(), known.shapes());
            serializer = known;
        }
        return known;
    }

    /** The constant of an enum, by the place that its name has in the description. */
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

    /** How to get from the fields of then to those of today; null if they are the same. After {@link #serializer}. */
    @Nullable
    FieldMapping route() {
        return route;
    }
}
