package dev.reknit.runtime.state;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@link LogScope} that copies the objects that cannot log their changes. They are copied into the log
 * when the scope opens, if the receiver refers to them directly, or else on first access. It is a superclass, so that a
 * scope remains one object.
 *
 * <p>Each copy becomes a snapshot entry in the undo log, and {@code copied} prevents a second copy in the same scope. A
 * nested scope makes its own copies, since it must restore the contents at its own start. When it succeeds, its set is
 * merged into that of the enclosing scope by {@link #addCopied}; after a rollback, {@link #handOverRestored} also logs
 * the snapshots again.
 *
 * <p>An object that cannot be copied rejects the call only while the outermost scope is opening, when nothing has
 * changed yet. Later it is only recorded, and a rollback reports it as not restored.
 *
 * <p>An object is <i>tracked</i> if it logs its own changes. A <i>part</i> is an object within the state of a durable
 * object; the {@link CommitListener} of that object reports whether an object may be one.
 */
abstract class CopyingScope extends Scope {
    final UndoLog log;
    final int depth;

    @Nullable
    CheckpointPlan plan;

    /** Set while the scope makes the copies that precede the call. */
    boolean opening;

    /** The objects that this scope has copied, by identity; null if there are none. */
    @Nullable
    Set<Object> copied;

    /** Remembers the parameters that were already searched, since a lambda gets the same ones repeatedly. */
    @Nullable
    Wrappers wrappers;

    CopyingScope(UndoLog log, int depth) {
        this.log = log;
        this.depth = depth;
    }

    /** Returns the listener of the receiver's lock; null if the receiver is not durable. */
    abstract @Nullable CommitListener listener();

    /** Returns the receiver of the call; null if the method is static. */
    abstract @Nullable Object receiver();

    /** Makes the copies that precede the call. */
    void copyRoots(CheckpointPlan plan, @Nullable Object self, @Nullable Object @Nullable [] arguments) {
        if (self instanceof Tracked tracked) {
            tracked.reknit$reach(log); // Copies the untracked objects in its fields.
        }
        if (self != null && CopyRules.isCopied(self)) {
            Capture capture = newCapture(plan);
            capture.root(self);
            runAndLog(capture);
        }
        for (int i = 0; arguments != null && i < arguments.length; i++) {
            Object argument = arguments[i];
            // Even if arguments are not rolled back, one that an enclosing scope has copied counts as state.
            if (argument != null
                    && (plan.arguments() ? CopyRules.isCopied(argument) : isCopiedByAnyEnclosing(argument))) {
                Capture capture = newCapture(plan);
                capture.root(argument, plan.parameter(i));
                runAndLog(capture);
            }
        }
    }

    /**
     * Copies the untracked state in the arguments of an atomic call. The call has locked its woven arguments, and
     * thereby the parts of the durable arguments, so all this state can be rolled back.
     */
    void copyAtomicArguments(@Nullable Object self, @Nullable Object[] arguments) {
        copyPartsOf(self, arguments);
        for (Object each : arguments) {
            if (each instanceof Tracked && CopyRules.isCopied(each)) {
                copy(each);
            }
            copyPartsOf(each, arguments);
            touchUnlocked(each);
        }
    }

    /** Copies those arguments, or objects that they wrap, that may be parts of the given durable object. */
    private void copyPartsOf(@Nullable Object object, @Nullable Object[] arguments) {
        CommitListener owner = InstanceLock.listenerOf(object);
        if (owner != null && owner.restoresArguments()) {
            for (Object each : arguments) {
                if (each != null && Wrappers.mayHoldUntracked(each)) {
                    new Wrappers().offer(each, part -> copyIfPart(owner, part));
                }
            }
        }
    }

    /** Copies a parameter, or an object that it {@linkplain Wrappers wraps}, if that is a part of the durable state. */
    void copyParts(Object parameter) {
        touchUnlocked(parameter);
        CommitListener owner = listener();
        if (owner != null && owner.restoresArguments() && Wrappers.mayHoldUntracked(parameter)) {
            if (wrappers == null) {
                wrappers = new Wrappers();
            }
            wrappers.offer(parameter, part -> copyIfPart(owner, part));
        }
    }

    /**
     * Copies an argument that is a part of a durable object which this call has not locked. The elements of a
     * collection are copied only when they are used, since the call may use few of them.
     */
    private void touchUnlocked(@Nullable Object argument) {
        if (PartOwners.isUsed()) {
            log.touches().touchUnlocked(argument, /* unwraps= */ false);
        }
    }

    private boolean copyIfPart(CommitListener owner, Object object) {
        boolean isPart = owner.mayHave(object);
        if (isPart) {
            copy(object);
        }
        return isPart;
    }

    /**
     * Copies an accessed object and its contents, once per scope. While the scope opens, it skips the library objects
     * that barriers will copy on use. Afterwards it skips iterators, which the running call is using.
     */
    void copy(Object object) {
        Set<Object> known = copied;
        if (known != null && known.contains(object)) {
            log.interim().accessedAgain(object);
        } else if (opening ? !Libraries.isCopiedOnUse(object, listener()) : !(object instanceof Iterator)) {
            StateParts.usedUnderLock(object);
            Capture capture = newCapture(Objects.requireNonNull(plan));
            capture.reached(object, receiver());
            runAndLog(capture);
        }
    }

    /** Returns whether the enclosing scope has already copied every object in a snapshot. */
    boolean enclosingScopeHasCopied(GraphSnapshot snapshot) {
        Set<Object> outer = log.scope(depth - 1).copied;
        return outer != null && snapshot.isWithin(outer);
    }

    /** Returns whether an enclosing scope has copied an object. */
    boolean isCopiedByAnyEnclosing(Object object) {
        for (int i = 0; i < depth; i++) {
            Set<Object> held = log.scope(i).copied;
            if (held != null && held.contains(object)) {
                return true;
            }
        }
        return false;
    }

    boolean hasCopied(Object object) {
        return copied != null && copied.contains(object);
    }

    private Capture newCapture(CheckpointPlan plan) {
        Set<Object> known = copied;
        if (known == null) {
            known = Collections.newSetFromMap(new IdentityHashMap<>(4));
            copied = known;
        }
        return new Capture(plan.layouts(), known, /* failsIfUncapturable= */ opening && depth == 0);
    }

    private void runAndLog(Capture capture) {
        GraphSnapshot snapshot = log.read(capture);
        capture.report(Objects.requireNonNull(plan).site(), receiver());
        if (!snapshot.isEmpty()) {
            logSnapshot(snapshot);
        }
    }

    private void logSnapshot(GraphSnapshot snapshot) {
        log.begin(/* moreReferences= */ 1, /* moreNumbers= */ 0);
        log.put(snapshot);
        log.end(SnapshotUndo.SNAPSHOT);
    }

    /**
     * Passes the restored snapshots to the enclosing scope. They match their objects again, and the enclosing call may
     * have obtained references to those objects meanwhile. Snapshots of tracked collections are excluded: a collection
     * may have logged single changes before it was copied, so its snapshot is out of date. The collection requests a
     * new copy before its next change.
     */
    void handOverRestored(List<GraphSnapshot> taken, Set<Object> known) {
        CopyingScope outer = log.scope(depth - 1);
        for (int i = taken.size() - 1; i >= 0; i--) {
            GraphSnapshot each = taken.get(i).withoutLogged();
            if (!each.isEmpty() && (outer.copied == null || !each.isWithin(outer.copied))) {
                logSnapshot(each);
            }
        }
        known.removeIf(TrackedCollection.class::isInstance);
        outer.addCopied(known);
    }

    /** Merges the smaller set into the larger, so that a deep recursion does not copy the set at each level. */
    void addCopied(Set<Object> known) {
        Set<Object> own = copied;
        if (own == null || own.size() < known.size()) {
            copied = known;
        }
        if (own != null) {
            Objects.requireNonNull(copied).addAll(copied == own ? known : own);
        }
    }
}
