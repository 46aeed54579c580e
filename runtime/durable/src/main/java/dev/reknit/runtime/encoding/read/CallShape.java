package dev.reknit.runtime.encoding.read;

import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.stored.Shape;
import dev.reknit.runtime.encoding.stored.StoredClass;
import dev.reknit.runtime.encoding.types.FieldMapping;
import dev.reknit.runtime.encoding.types.ResolvedClass;
import java.util.ArrayList;
import java.util.List;

/** The parameters of a method whose calls are journaled: as stored in the journal, or as currently declared. */
public final class CallShape {
    /** The parameters, described like a class with one field for each, so that they are read like fields. */
    private final Shape shape;

    private final Descriptor descriptor;

    private CallShape(Shape shape) {
        this.shape = shape;
        descriptor = Descriptor.of(Kind.OBJECT, List.of(shape));
    }

    /**
     * Creates the shape of a call.
     *
     * @param method the name of the method in messages
     * @param names the names of the parameters, in order
     * @param types the types of the parameters, as class file descriptors
     */
    public static CallShape of(String method, List<String> names, List<String> types) {
        List<Shape.Field> fields = new ArrayList<>();
        for (int i = 0; i < names.size(); i++) {
            fields.add(new Shape.Field(names.get(i), types.get(i), /* isFinal= */ true));
        }
        return new CallShape(new Shape(method, List.of(), List.copyOf(fields)));
    }

    List<Shape> shapes() {
        return List.of(shape);
    }

    public Descriptor descriptor() {
        return descriptor;
    }

    /** Describes how to read a call that was stored with these parameters. */
    StoredClass mappedTo(CallShape today) {
        return ResolvedClass.ofCall(
                descriptor, equals(today) ? null : FieldMapping.between(descriptor, "the call", today.shapes()));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof CallShape that && shape.equals(that.shape);
    }

    @Override
    public int hashCode() {
        return shape.hashCode();
    }
}
