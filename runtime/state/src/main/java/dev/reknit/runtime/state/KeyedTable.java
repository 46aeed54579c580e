package dev.reknit.runtime.state;

import dev.reknit.runtime.internal.ClassFields;
import dev.reknit.runtime.state.codecs.TrackedFields;
import dev.reknit.runtime.state.fields.DeclaredField;
import java.lang.reflect.Field;
import org.jspecify.annotations.Nullable;

/**
 * A tracked map or set whose keys are tracked objects that may change. Its methods log nothing.
 *
 * @hidden Internal; not part of the API.
 */
public abstract class KeyedTable {
    private static final ClassValue<Boolean> HAS_EXCLUDED_FIELD = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            if (type.getClassLoader() == null) {
                return false;
            }
            try {
                for (Field each : ClassFields.declaredBy(type)) {
                    if (DeclaredField.role(each).isLeftToApplication()
                            && !TrackedFields.of(type).logs(each, /* hasUnwovenSubclass= */ false)) {
                        return true;
                    }
                }
            } catch (LinkageError missing) {
                return true;
            }
            return get(type.getSuperclass());
        }
    };

    /** Whether a key or value has been inserted that can change without an entry in the undo log. */
    public boolean holdsUntracked;

    /** Creates the instance for a collection that has had no keys so far. */
    protected KeyedTable() {}

    /**
     * Notes a key that is inserted. Its hash code may depend on a field that is not state, and that a rollback leaves
     * changed. Only a table that was copied is rehashed then.
     */
    public final void noteKey(@Nullable Object key) {
        if (key != null && HAS_EXCLUDED_FIELD.get(key.getClass())) {
            holdsUntracked = true;
        }
    }

    /** Returns the map or set. */
    public abstract Object collection();

    /** Looks a key up, and changes nothing. Returns null if no {@link KeyPlace} can describe its place. */
    public abstract @Nullable KeyPlace locate(@Nullable Object key);

    /** Returns a key to an earlier place. Returns false, and changes nothing, if that place cannot be found. */
    public abstract boolean restore(KeyPlace place);

    /** Returns null if the key is rejected, or cannot be hashed or compared in its current state. */
    public final @Nullable KeyPlace tryLocate(@Nullable Object key) {
        try {
            return locate(key);
        } catch (RuntimeException rejected) {
            return null;
        }
    }

    /** Returns the number of keys. */
    public abstract int size();

    /** Returns whether the place of a key is given by its neighbours, and not by its hash code. */
    public boolean isSorted() {
        return false;
    }
}
