package dev.reknit.runtime.state.threads;

import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.LogScope;
import dev.reknit.runtime.state.Touch;
import dev.reknit.runtime.state.Undo;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.copy.GraphSnapshot;
import dev.reknit.runtime.state.copy.RestoreFailure;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Separates the writes of one thread's calls from those of other threads. The undo log and its scopes use no other type
 * of this package. They report their events here, and during a rollback they ask which changes must stay.
 *
 * <p>Not thread-safe: each undo log has its own instance.
 */
public interface ThreadWrites {
    /** Creates the instance for a log. */
    static ThreadWrites of(UndoLog log) {
        return new WriteEvidence(log);
    }

    /** Returns whether the code that a class itself declares has use barriers, and rollbacks rely on them. */
    static boolean hasUseBarriers(Class<?> type) {
        return Separation.IS_ON && ThreadTraits.isMarked(type);
    }

    // ---- the events of scopes

    /** Called before a scope opens. */
    void opening(int depth);

    /** Called before a scope passes its entries on, while it still holds the lock of its receiver, if it has one. */
    void ending(LogScope scope, @Nullable InstanceLock held);

    /** Called after a nested scope has passed its entries on, which may have shortened the log. */
    void handedOver(int depth);

    /** Called after the outermost scope. */
    void clear();

    // ---- the events of the log

    /** Called when a collection has completed an entry, before its change. */
    void logged(Undo undo);

    /** Returns whether a repeated write must keep its entry, because another thread has to learn of it. */
    boolean needsRepeatedWrites();

    /** Called before an entry is dropped without being undone. */
    void dropping();

    /** Called after a scope has copied its receiver or an argument, which it may read without barriers. */
    void copiedRoot(Object root, GraphSnapshot snapshot, int depth);

    /** Called after a scope has copied any other object. The holder of that object may be unknown. */
    void copied(GraphSnapshot snapshot, @Nullable Object holder, int depth);

    /** Called each time that a scope reads a copied object. */
    void read(Object object, boolean hasUseBarriers, @Nullable Object holder);

    /** Called before the first write to an array. */
    OfArray newArray();

    // ---- rollback

    /** Calls {@link LogScope#undo} under the locks that it needs. That method then calls those below. */
    void rollBack(LogScope scope, List<RestoreFailure> failures, boolean handsOver);

    /**
     * Decides which changes stay, reports their conflicts, and removes their touches.
     *
     * @param spared the objects that the rollback leaves for other reasons
     * @return all objects that no snapshot may restore
     */
    Set<Object> decide(List<RestoreFailure> failures, List<Touch> touched, Set<Object> spared);

    /** Returns whether the newest entry, which begins at a position, must not be undone. */
    boolean keeps(Undo undo, int position);

    /** Undoes the entry for fields at which the log is positioned, except for the fields of other threads. */
    void undoFields();

    /** Restores only the stamp from such an entry. */
    void restoreStamp();

    /** Called when all entries and snapshots are restored. */
    void restored();

    /** Separates the writes to one array, which each method receives. */
    interface OfArray {
        /**
         * Called after a woven object has written an element. Returns the new value of its field {@code reknit$turn}.
         */
        static long stored(Object writer, long turn, @Nullable UndoLog log) {
            return log == null
                    ? LastWrites.turnAfterUnloggedWrite(turn)
                    : WriteEvidence.of(log).stored(writer, turn);
        }

        /** Called when the log has received a full copy. */
        void copied(Object array);

        /** Called before the write of an element that is saved. A negative index stands for any element. */
        void writing(Object array, int index);

        /** Restores one element, unless another thread has overwritten it. */
        void restore(Object array, int index, @Nullable Object reference, long bits);

        /** Restores a full copy, except for the writes of other threads. */
        void restore(Object array, Object copy);
    }
}
