package dev.reknit.runtime.state.codecs;

import dev.reknit.StateCaptureException;
import dev.reknit.runtime.state.Tracked;
import dev.reknit.runtime.state.WrittenValues;
import java.lang.reflect.Array;
import java.util.Collection;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The contents of one object as one {@link Codec} has copied them, to compare or restore the object later. An object
 * with several codecs has one instance for each.
 */
public final class SavedContents<T, S> {
    /** Copying this many primitives takes as long as copying one reference. */
    private static final int PRIMITIVES_PER_REFERENCE = 100;

    private final Codec<T, S> codec;
    private final T object;
    private final S contents;
    private final ObjectPath place;
    private boolean wasRestored;
    private @Nullable Throwable failure;

    public SavedContents(Codec<T, S> codec, T object, S contents, ObjectPath place) {
        this.codec = codec;
        this.object = object;
        this.contents = contents;
        this.place = place;
    }

    /**
     * Reads an object. Returns null if that fails and the object is not a part, such as a cache that another thread is
     * changing.
     *
     * @throws StateCaptureException if a part cannot be read
     */
    @SuppressWarnings("unchecked")
    public static <T, S> @Nullable SavedContents<T, S> read(Codec<T, S> codec, Object object, boolean isPart) {
        try {
            return new SavedContents<>(
                    codec, (T) object, readLocked(codec, (T) object), new ObjectPath(null, object.getClass()));
        } catch (Error fatal) {
            throw fatal;
        } catch (Throwable failure) {
            if (isPart) {
                throw new StateCaptureException(
                        "A " + object.getClass().getName() + " in the state cannot be copied before other code gets it."
                                + " If another thread changes it, do that in a method of its durable object",
                        failure);
            }
            return null;
        }
    }

    /** Reads the contents of an object. A synchronized map is locked while it is iterated. */
    private static <T, S> S readLocked(Codec<T, S> codec, T object) throws Throwable {
        if (object instanceof Hashtable
                || (object instanceof Map && object.getClass().getName().startsWith("java.util.Collections$Sync"))) {
            synchronized (object) {
                return codec.read(object);
            }
        }
        return codec.read(object);
    }

    /** The cost of copying an object, in references. */
    public static int sizeOf(Object object) {
        if (object.getClass().isArray()) {
            return Array.getLength(object) / (object instanceof Object[] ? 1 : PRIMITIVES_PER_REFERENCE);
        }
        if (!TypeRules.isJdk(object.getClass())) {
            return 1;
        }
        if (object instanceof CharSequence text) {
            return text.length() / PRIMITIVES_PER_REFERENCE;
        }
        if (object instanceof Collection<?> all) {
            return all.size();
        }
        return object instanceof Map<?, ?> map ? map.size() : 1;
    }

    /** Returns whether an object has changed since these contents were copied from it. */
    public static boolean differs(List<SavedContents<?, ?>> contents) {
        for (int i = 0; i < contents.size(); i++) {
            if (!contents.get(i).isUnchanged()) {
                return true;
            }
        }
        return false;
    }

    /** Returns a new copy of the object's current contents, or this copy if they cannot be read. */
    public SavedContents<T, S> copyAgain() {
        try {
            return new SavedContents<>(codec, object, codec.read(object), place);
        } catch (Throwable unreadable) {
            return this;
        }
    }

    public S contents() {
        return contents;
    }

    /** Enumerates the objects that the contents refer to. */
    public void references(Codec.References to) {
        codec.references(contents, to);
    }

    public ObjectPath place() {
        return place;
    }

    /** Returns whether comparing or restoring uses other objects, as a hash table uses its keys. */
    public boolean dependsOnOthers() {
        return codec.dependsOnOthers();
    }

    /** Returns the last failure, or null. */
    public @Nullable Throwable failure() {
        return failure;
    }

    public T object() {
        return object;
    }

    /** Returns whether the object has the saved contents; false if the comparison throws. */
    public boolean isUnchanged() {
        try {
            return codec.holds(object, contents, wasRestored);
        } catch (Throwable unknown) {
            failure = unknown;
            return false;
        }
    }

    /** Reports the fields that differ from this copy. */
    public void reportReplaced(WrittenValues to) {
        try {
            codec.reportReplaced(object, contents, to);
        } catch (RuntimeException | Error unchecked) {
            throw unchecked;
        } catch (Throwable impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /** Rehashes a table if necessary, and returns whether it was rehashed. */
    public boolean rehashIfNeeded() {
        try {
            return codec.rehashIfNeeded(object);
        } catch (Throwable unknown) {
            failure = unknown;
            return false;
        }
    }

    /** Restores the contents. An exception is kept as the {@link #failure()}. */
    public void write() {
        try {
            wasRestored = true;
            failure = null;
            codec.write(object, contents);
        } catch (OutOfMemoryError exhausted) {
            throw exhausted; // The object may be half filled, so the rollback has failed.
        } catch (Throwable stopped) {
            failure = stopped;
        }
    }

    // ---- for WatchedSlot

    /** Like {@link #isUnchanged}, by {@link Codec#matches}. */
    public boolean matches() {
        try {
            return codec.matches(object, contents);
        } catch (Throwable changing) {
            return false;
        }
    }

    /** Returns whether a later copy of an unwoven object may differ only because reading it has filled some caches. */
    public boolean isOnlyInitializedIn(SavedContents<?, ?> later) {
        return !(object instanceof Tracked)
                && codec instanceof FieldsCodec fields
                && fields.isOnlyInitialized((Object[]) contents, (Object[]) later.contents);
    }

    /** Adds a copy for each field, or this copy if it has no fields. */
    public void addFieldsTo(List<SavedContents<?, ?>> slices) {
        if (!(codec instanceof FieldsCodec fields)) {
            slices.add(this);
            return;
        }
        Object[] values = (Object[]) contents;
        for (int i = 0; i < values.length; i++) {
            slices.add(new SavedContents<>(fields.single().get(i), object, new Object[] {values[i]}, place));
        }
    }

    /** Returns whether these are transient fields that no store has. */
    public boolean isUnsaved() {
        return codec instanceof FieldsCodec fields && fields.isUnsaved();
    }

    public boolean isOfField(String assignment) {
        return codec instanceof FieldsCodec fields && fields.isOf(assignment);
    }

    /** Returns a copy with other contents of the same type. */
    @SuppressWarnings("unchecked")
    public SavedContents<T, S> with(Object others) {
        return new SavedContents<>(codec, object, (S) others, place);
    }

    /** Returns the cost of a comparison, in references. */
    public int size() {
        return contents instanceof Number
                ? 1
                : 1 + sizeOf(contents instanceof MapCodec.Entries entries ? entries.keys() : contents);
    }
}
