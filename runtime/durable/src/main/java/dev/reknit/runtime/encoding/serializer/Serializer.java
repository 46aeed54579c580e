package dev.reknit.runtime.encoding.serializer;

import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.stored.Shape;
import dev.reknit.runtime.encoding.stored.Tag;
import dev.reknit.runtime.encoding.types.StateReader;
import dev.reknit.runtime.encoding.types.StateWriter;
import java.lang.reflect.Field;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Writes and restores the objects of one class. There is one thread-safe instance for each class; see
 * {@code Serializers}. Recovery creates an object by {@link #make}, sets its non-final fields by {@link #load}, and
 * adds its <i>contents</i>, the elements or entries, by {@link #fill}. For an object that a constructor has already
 * created, {@link #refill} and {@link #reload} replace the first two steps.
 */
public abstract class Serializer {
    private static final AtomicInteger IDS = new AtomicInteger();

    /** A number that identifies this serializer within the process. */
    public final int id = IDS.getAndIncrement();

    /** Whether the class is a comparator or clock from outside the JDK, which may be saved by the name of a field. */
    public final boolean isComparatorOrClock;

    public final boolean isComparator;

    /** Whether {@code reknit/constants} declares an object of the class. It is set once, and never cleared. */
    public volatile boolean hasDeclaredConstants;

    private final Class<?> type;
    private final List<Shape> shapes;
    private final Descriptor descriptor;

    /** Whether objects are written in place of the reference to them. */
    private final boolean inline;

    /**
     * Creates a serializer.
     *
     * @param shapes the name and saved fields of each class in the hierarchy, including former names
     */
    public Serializer(Class<?> type, List<Shape> shapes, Descriptor descriptor) {
        this.isComparatorOrClock = type.getClassLoader() != null
                && (Comparator.class.isAssignableFrom(type) || InstantSource.class.isAssignableFrom(type));
        this.isComparator = Comparator.class.isAssignableFrom(type);
        this.type = type;
        this.shapes = shapes;
        this.descriptor = descriptor;
        this.inline = descriptor.kind().inline;
    }

    /** Returns the class of the objects. */
    public final Class<?> type() {
        return type;
    }

    /** Returns the shapes of the class and its superclasses, the topmost first. */
    public final List<Shape> shapes() {
        return shapes;
    }

    public final Descriptor descriptor() {
        return descriptor;
    }

    /** Returns the descriptor under which earlier releases store the same bytes; usually the current one. */
    public Descriptor formerDescriptor() {
        return descriptor();
    }

    /** Returns the serializer for an object: this one, unless the object retains fields that its class has lost. */
    public Serializer of(Object object) {
        return UnknownFields.serializer(this, object);
    }

    /** Writes a reference to an object. */
    public void put(Object object, StateWriter to) {
        Serializer serializer = of(object);
        if (serializer.inline) {
            // An inline value counts as one reference of its holder, so that errors name the right field.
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
    public abstract void write(Object object, StateWriter to);

    /** Writes the fields of a collection or map of the given size, without its contents. */
    public void writeFields(Object object, int size, StateWriter to) {
        throw new AssertionError(descriptor.name() + " is not a collection");
    }

    /** Writes the contents that follow {@link #writeFields} in an object of a subclass of a collection. */
    public void writeContents(Object object, StateWriter to) {}

    /** Creates an object. Reads the final fields and, for an immutable object, the contents. */
    public abstract Object make(StateReader from);

    /** Reads the non-final fields. */
    public void load(Object made, StateReader from) {}

    /** Like {@link #load}, for an already constructed object. Fields that are not saved keep their values. */
    public void reload(Object existing, StateReader from) {
        load(existing, from);
    }

    /** Returns the accessible field at an index of the descriptor, for a class that is saved field by field. */
    public Field field(int index) {
        throw new AssertionError(descriptor.name() + " has no fields");
    }

    /** Reads the final fields for an already constructed object. */
    public void refill(Object existing, StateReader from) {
        from.skipFinalFields();
    }

    /** Returns the backing object of a view, which changes whenever the view does. Null if the object is not a view. */
    public @Nullable Object shown(Object view) {
        return null;
    }

    /** Returns whether an object has no contents of its own, but {@linkplain #shown shows} those of another. */
    public final boolean isView(Object object) {
        return shown(object) != null;
    }

    /** Returns the object, or a view of its contents that bypasses the overrides of a collection's subclass. */
    public Object withoutOverrides(Object object) {
        return object;
    }

    /** Returns whether an existing object can be filled. False if objects receive all their contents at creation. */
    public boolean fillsLater() {
        return descriptor.kind() == Kind.OBJECT || descriptor.kind() == Kind.BUILT_IN;
    }

    /** Returns whether the encoding of an object can change over time. */
    public boolean changes() {
        return descriptor.kind() != Kind.RECORD;
    }

    /** Clears an existing object before it is filled. */
    public void clear(Object existing) {}

    /**
     * Reads contents, up to the end of the input.
     *
     * @param index the number of elements read before
     * @return the number of elements read in total
     */
    public int fill(Object made, StateReader from, int index) {
        return index;
    }

    /** Applies changes by key, up to the end of the input. */
    public void change(Object made, StateReader from) {
        throw from.damaged("changes of a " + descriptor.name());
    }
}
