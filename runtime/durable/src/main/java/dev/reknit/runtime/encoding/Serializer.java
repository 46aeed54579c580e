package dev.reknit.runtime.encoding;

import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Writes and restores the objects of one class. There is one immutable instance for each class; see
 * {@link Serializers}.
 */
abstract class Serializer {
    private static final AtomicInteger IDS = new AtomicInteger();

    /** A number that identifies this serializer within the process. */
    final int id = IDS.getAndIncrement();

    private final Class<?> type;
    private final List<Shape> shapes;
    private final Descriptor descriptor;

    /** Whether objects are written in place of the reference to them. */
    private final boolean inline;

    /**
     * Creates a serializer.
     *
     * @param shapes the shapes, including their former names
     */
    Serializer(Class<?> type, List<Shape> shapes, Descriptor descriptor) {
        this.type = type;
        this.shapes = shapes;
        this.descriptor = descriptor;
        this.inline = descriptor.kind().inline;
    }

    /** Returns the class of the objects. */
    final Class<?> type() {
        return type;
    }

    /** Returns the shapes of the class and its superclasses, the topmost first. */
    final List<Shape> shapes() {
        return shapes;
    }

    final Descriptor descriptor() {
        return descriptor;
    }

    /** Returns the serializer for a particular object, which is almost always this one. */
    Serializer of(Object object) {
        return UnknownFields.serializer(this, object);
    }

    /** Writes a reference to an object. */
    void put(Object object, StateWriter to) {
        Serializer serializer = of(object);
        if (serializer.inline) {
            int references = to.references();
            to.putTag(Tag.VALUE);
            to.putClass(serializer);
            serializer.write(object, to);
            to.references(references);
        } else {
            to.putObject(object);
        }
    }

    /** Writes the fields and the contents. */
    abstract void write(Object object, StateWriter to);

    /** Writes the fields of a collection or map of the given size, without its contents. */
    void writeFields(Object object, int size, StateWriter to) {
        throw new AssertionError(descriptor.name() + " is not a collection");
    }

    /** Creates an object. Reads the final fields and, for an immutable object, the contents. */
    abstract Object make(StateReader from);

    /** Reads the non-final fields. */
    void load(Object made, StateReader from) {}

    /** Like {@link #load}, for an already constructed object. Fields that are not saved keep their values. */
    void reload(Object there, StateReader from) {
        load(there, from);
    }

    /** Loads an object, and leaves the constructor's values in the fields that were not stored. */
    final void keepAdded(Object there, StateReader from) {
        Map<Field, @Nullable Object> added = new HashMap<>();
        for (int each : from.added()) {
            added.put(field(each), Instances.get(field(each), there));
        }
        load(there, from);
        added.forEach((field, value) -> Instances.set(field, there, value));
    }

    /** Returns the accessible field at an index of the descriptor, for a class that is saved field by field. */
    Field field(int place) {
        throw new AssertionError(descriptor.name() + " has no fields");
    }

    /** Reads the final fields for an already constructed object. */
    void refill(Object there, StateReader from) {
        from.skipFinalFields();
    }

    /** Returns the backing object of a view, which changes whenever the view does. Null if the object is not a view. */
    @Nullable
    Object shown(Object view) {
        return null;
    }

    /** Returns whether an existing object can be filled. False if objects receive all their contents at creation. */
    boolean fillsLater() {
        return descriptor.kind() == Kind.OBJECT || descriptor.kind() == Kind.BUILT_IN;
    }

    /** Returns whether the encoding of an object can change over time. */
    boolean changes() {
        return descriptor.kind() != Kind.RECORD;
    }

    /** Clears an existing object before it is filled. */
    void clear(Object there) {}

    /**
     * Reads contents, up to the end of the input.
     *
     * @param index the number of elements read before
     * @return the number of elements read in total
     */
    int fill(Object made, StateReader from, int index) {
        return index;
    }

    /** Applies changes by key, up to the end of the input. */
    void change(Object made, StateReader from) {
        throw from.damaged("changes of a " + descriptor.name());
    }
}
