package dev.reknit.runtime.state;

import dev.reknit.runtime.state.codecs.Codec;
import dev.reknit.runtime.state.codecs.PartLayout;
import dev.reknit.runtime.state.codecs.SavedContents;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The copy of one object, made before a call passes it to code that does not log its writes, such as a library or
 * reflection. A commit compares the object with the copy, and a rollback restores it; see {@code Touches}.
 *
 * <p>A copy is a list with one element for each codec of the object. The fields are updated by the {@code ScopeTouches}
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
 *
 * @hidden Internal; not part of the API.
 */
public final class Touch {

    public final Object object;

    /** The position of the end of the undo log when the copy was made. */
    public int position;

    /** The same when the touch was added to its scope's list. It is higher for a copy that was made earlier. */
    public int listedAt;

    /** Whether the object is known to be a part. If not, a later search of the state may show that it is one. */
    public boolean certain;

    /**
     * Whether the undo log has an entry that announces a change of the object. A checkpoint may contain that change, so
     * restoring the old contents counts as a change too.
     */
    public boolean reported;

    /** The contents that a rollback restores. */
    public List<SavedContents<?, ?>> before;

    /**
     * The object's contents when it was first touched after the last journaled call nested in this scope; null if it
     * has not been touched since that call.
     */
    public @Nullable List<SavedContents<?, ?>> recent;

    /** Null unless the object was copied without the lock of its owner. */
    public @Nullable UnlockedUse unlocked;

    // ---- the identity of the object when it was copied, for MarkRepair

    /** The object's {@linkplain Marked mark}, which names its owner; 0 if it has none. */
    public final long mark;

    /**
     * If several durable objects may share the object, the claim of this call's {@link ChangeTracker} on it; otherwise
     * 0.
     */
    public final long claim;

    public final @Nullable InstanceLock lock;

    public Touch(Object object, PartLayout layout, boolean certain, int position, long claim) {
        this.mark = object instanceof Marked marked ? marked.reknit$mark() : 0;
        this.claim = claim;
        this.lock = object instanceof Tracked tracked ? tracked.reknit$lock() : null;
        this.object = object;
        this.certain = certain;
        this.position = position;
        before = new ArrayList<>(1);
        for (Codec<?, ?> each : layout.codecs()) {
            SavedContents<?, ?> contents = SavedContents.read(each, object, certain);
            if (contents != null) {
                before.add(contents);
            }
        }
    }

    /** Returns whether restoring this copy could undo the change of another call. */
    public boolean isStale() {
        return unlocked != null && unlocked.isOverlapped(object);
    }

    /** Returns a new copy of the object's current contents. */
    public List<SavedContents<?, ?>> currentContents() {
        List<SavedContents<?, ?>> now = new ArrayList<>(before);
        now.replaceAll(SavedContents::copyAgain);
        return now;
    }
}
