package dev.reknit.runtime.state;

import dev.reknit.StateCaptureException;
import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The copy of one object, made before a call passes it to code that does not log its writes, such as a library or
 * reflection. A commit compares the object with the copy, and a rollback restores it; see {@link Touches}.
 *
 * <p>A copy is a list with one element for each codec of the object. The fields are updated by the {@link ScopeTouches}
 * of the scope, in this order:
 *
 * <ol>
 *   <li>The first touch copies the contents into {@code before}. The scope then points {@code recent} to that copy.
 *   <li>Before a nested journaled call, the journal needs the changes so far. The object is compared with
 *       {@code recent}, which is then cleared. The next touch fills it with a new copy, while {@code before} stays.
 *   <li>A commit or rollback compares the object with {@code before}. A difference, here or in step 2, appends an entry
 *       to the undo log, where a commit finds the object, and sets {@code reported}.
 *   <li>A rollback writes {@code before} back once it has undone the log down to {@code position}. It does so only if
 *       the touch is {@code certain} and not {@linkplain #isStale stale}, so caches and other calls keep their changes.
 *   <li>When a nested scope ends, the enclosing scope may adopt the touch. If it was restored, it starts again with a
 *       new copy, and is no longer {@code reported}.
 * </ol>
 */
final class Touch {
    /** Copying this many primitives takes as long as copying one reference. */
    private static final int PRIMITIVES_PER_REFERENCE = 100;

    final Object object;

    /** The position of the end of the undo log when the copy was made. */
    int position;

    /** Whether the object is known to be a part. If not, a later search of the state may show that it is one. */
    boolean certain;

    /**
     * Whether the undo log has an entry that announces a change of the object. A checkpoint may contain that change, so
     * restoring the old contents counts as a change too.
     */
    boolean reported;

    /** The contents that a rollback restores. */
    List<Saved<?, ?>> before;

    /**
     * The object's contents when it was first touched after the last journaled call nested in this scope; null if it
     * has not been touched since that call.
     */
    @Nullable
    List<Saved<?, ?>> recent;

    /** Null unless the object was copied without the lock of its owner. */
    @Nullable
    UnlockedUse unlocked;

    // ---- the identity of the object when it was copied, for restoreIdentity

    /** The object's {@linkplain Marked mark}, which names its owner; 0 if it has none. */
    private final long mark;

    /** If several durable objects may share the object, the claim of this call's {@link Keeper} on it; otherwise 0. */
    private final long claim;

    private final @Nullable InstanceLock lock;

    Touch(Object object, PartLayout layout, boolean certain, int position) {
        this.mark = object instanceof Marked marked ? marked.reknit$mark() : 0;
        this.claim = object instanceof Marked marked ? MarkRepair.callersClaim(marked) : 0;
        this.lock = object instanceof Tracked tracked ? tracked.reknit$lock() : null;
        this.object = object;
        this.certain = certain;
        this.position = position;
        before = new ArrayList<>(1);
        for (Codec<?, ?> each : layout.codecs()) {
            Saved<?, ?> contents = read(each, object, certain);
            if (contents != null) {
                before.add(contents);
            }
        }
    }

    /**
     * Reads an object. Returns null if that fails and the object is not a part, such as a cache that another thread is
     * changing.
     *
     * @throws StateCaptureException if a part cannot be read
     */
    @SuppressWarnings("unchecked")
    static <T, S> @Nullable Saved<T, S> read(Codec<T, S> codec, Object object, boolean isPart) {
        try {
            return new Saved<>(codec, (T) object, contents(codec, (T) object), new ObjectPath(null, object.getClass()));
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
    private static <T, S> S contents(Codec<T, S> codec, T object) throws Throwable {
        if (object instanceof Hashtable
                || (object instanceof Map && object.getClass().getName().startsWith("java.util.Collections$Sync"))) {
            synchronized (object) {
                return codec.read(object);
            }
        }
        return codec.read(object);
    }

    /** The cost of copying an object, in references. */
    static int size(Object object) {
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

    /**
     * Restores the object's mark and lock. Reflective code overwrites these fields if it copies all fields of another
     * object into this one.
     */
    void restoreIdentity() {
        if (object instanceof Marked marked) {
            MarkRepair.restore(marked, mark);
            if (claim != 0) {
                MarkRepair.restoreClaim(marked, claim);
            }
        }
        if (lock != null && object instanceof Tracked tracked && tracked.reknit$lock() != lock) {
            tracked.reknit$lock(lock);
        }
    }

    /** Returns whether restoring this copy could undo the change of another call. */
    boolean isStale() {
        return unlocked != null && unlocked.isOverlapped(object);
    }

    /** Returns a new copy of the object's current contents. */
    List<Saved<?, ?>> currentContents() {
        List<Saved<?, ?>> now = new ArrayList<>(before);
        now.replaceAll(Saved::copyAgain);
        return now;
    }

    /** Returns whether an object has changed since these contents were copied from it. */
    static boolean differs(List<Saved<?, ?>> contents) {
        for (int i = 0; i < contents.size(); i++) {
            if (!contents.get(i).isUnchanged()) {
                return true;
            }
        }
        return false;
    }
}
