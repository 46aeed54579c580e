package dev.reknit.runtime.encoding;

import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * How the objects of one class are written and made again. One for each class in a process, without state that changes; see {@link Serializers}.
 */
abstract class Serializer {
    private static final AtomicInteger IDS = new AtomicInteger();

    /** Its number in this process. */
    final int id = IDS.getAndIncrement();

    private final Class<?> type;
    private final List<Shape> shapes;
    private final Descriptor descriptor;

    /** Whether its objects stand where they are referred to. */
    private final boolean inline;

    /**
     * Creates a serializer.
     *
     * @param shapes with former names
     */
    Serializer(Class<?> type, List<Shape> shapes, Descriptor descriptor) {
        this.type = type;
        this.shapes = shapes;
        this.descriptor = descriptor;
        this.inline = descriptor.kind().inline;
    }

    /** The class of the objects. */
    final Class<?> type() {
        return type;
    }

    /** The shapes of the class and its superclasses, the highest first. */
    final List<Shape> shapes() {
        return shapes;
    }

    final Descriptor descriptor() {
        return descriptor;
    }

    /** The serializer that this one has for an object; almost always itself. */
    Serializer of(Object object) {
        return UnknownFields.serializer(this, object);
    }

    /** Puts a reference to an object. */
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

    /** Makes an object; takes the final fields, and for what cannot be changed, the contents. */
    abstract Object make(StateReader from);

    /** Takes the other fields. */
    void load(Object made, StateReader from) {}

    /** The same for an object that its own constructor made: what is not saved keeps what that has given it. */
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

    /** Returns the accessible field at a place of the descriptor, for a class that is saved field by field. */
    Field field(int place) {
        throw new AssertionError(descriptor.name() + " has no fields");
    }

    /** Takes the final fields for an object that is there already. */
    void refill(Object there, StateReader from) {
        from.skipFinalFields();
    }

    /** What an object shows without having contents of its own: if the one was changed, the other was. Null if it shows nothing. */
    @Nullable
    Object shown(Object view) {
        return null;
    }

    /** Whether an object can be filled when it is there already; not so if it gets all when it is made. */
    boolean fillsLater() {
        return descriptor.kind() == Kind.OBJECT || descriptor.kind() == Kind.BUILT_IN;
    }

    /** Whether the bytes of an object may be others later. */
    boolean changes() {
        return descriptor.kind() != Kind.RECORD;
    }

    /** Empties an object that is there already, before it is filled. */
    void clear(Object there) {}

    /**
     * Takes contents, up to the end of what the reader has.
     *
     * @param index how many elements were taken before
     * @return how many have been taken now
     */
    int fill(Object made, StateReader from, int index) {
        return index;
    }

    /** Carries out changes that were written for some keys, up to the end of what the reader has. */
    void change(Object made, StateReader from) {
        throw from.damaged("changes of a " + descriptor.name());
    }
}
