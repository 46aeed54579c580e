package dev.reknit.runtime.state;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The contents of one object as one {@link Codec} has copied them, to compare or restore the object later. An object
 * with several codecs has one instance for each.
 */
final class Saved<T, S> {
    private final Codec<T, S> codec;
    private final T object;
    private final S contents;
    private final ObjectPath place;
    private boolean wasRestored;
    private @Nullable Throwable failure;

    Saved(Codec<T, S> codec, T object, S contents, ObjectPath place) {
        this.codec = codec;
        this.object = object;
        this.contents = contents;
        this.place = place;
    }

    /** Returns a new copy of the object's current contents, or this copy if they cannot be read. */
    Saved<T, S> copyAgain() {
        try {
            return new Saved<>(codec, object, codec.read(object), place);
        } catch (Throwable unreadable) {
            return this;
        }
    }

    S contents() {
        return contents;
    }

    /** Enumerates the objects that the contents refer to. */
    void references(Codec.References to) {
        codec.references(contents, to);
    }

    ObjectPath place() {
        return place;
    }

    /** Returns whether comparing or restoring uses other objects, as a hash table uses its keys. */
    boolean dependsOnOthers() {
        return codec.dependsOnOthers();
    }

    /** Returns the last failure, or null. */
    @Nullable
    Throwable failure() {
        return failure;
    }

    T object() {
        return object;
    }

    /** Returns whether the object has the saved contents; false if the comparison throws. */
    boolean isUnchanged() {
        try {
            return codec.holds(object, contents, wasRestored);
        } catch (Throwable unknown) {
            failure = unknown;
            return false;
        }
    }

    /** Reports the fields that differ from this copy. */
    void reportReplaced(WrittenValues to) {
        try {
            codec.reportReplaced(object, contents, to);
        } catch (RuntimeException | Error unchecked) {
            throw unchecked;
        } catch (Throwable impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /** Rehashes a table if necessary, and returns whether it was rehashed. */
    boolean rehashIfNeeded() {
        try {
            return codec.rehashIfNeeded(object);
        } catch (Throwable unknown) {
            failure = unknown;
            return false;
        }
    }

    /** Restores the contents. An exception is kept as the {@link #failure()}. */
    void write() {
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
    boolean matches() {
        try {
            return codec.matches(object, contents);
        } catch (Throwable changing) {
            return false;
        }
    }

    /** Returns whether a later copy of an unwoven object may differ only because reading it has filled some caches. */
    boolean isOnlyInitializedIn(Saved<?, ?> later) {
        return !(object instanceof Tracked)
                && codec instanceof FieldsCodec fields
                && fields.isOnlyInitialized((Object[]) contents, (Object[]) later.contents);
    }

    /** Adds a copy for each field, or this copy if it has no fields. */
    void addFieldsTo(List<Saved<?, ?>> slices) {
        if (!(codec instanceof FieldsCodec fields)) {
            slices.add(this);
            return;
        }
        Object[] values = (Object[]) contents;
        for (int i = 0; i < values.length; i++) {
            slices.add(new Saved<>(fields.single().get(i), object, new Object[] {values[i]}, place));
        }
    }

    boolean isOfField(String assignment) {
        return codec instanceof FieldsCodec fields && fields.isOf(assignment);
    }

    /** Returns a copy with other contents of the same type. */
    @SuppressWarnings("unchecked")
    Saved<T, S> with(Object others) {
        return new Saved<>(codec, object, (S) others, place);
    }

    /** Returns the cost of a comparison, in references. */
    int size() {
        return contents instanceof Number
                ? 1
                : 1 + Touch.size(contents instanceof MapCodec.Entries entries ? entries.keys() : contents);
    }
}
