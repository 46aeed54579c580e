package dev.reknit.runtime.state;

import dev.reknit.RefusedCallException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Lets a durable object reject a write to one of its tracked parts, before the write happens. Thread-safe. */
final class WriteGuard {
    private WriteGuard() {}

    static void install(Keeper keeper, Consumer<Object> check) {
        keeper.writeCheck = check;
        Orphans.setGuarded(Keeper.keeperId(keeper.unnumbered()));
        ScopeSlot.hasWriteGuards = true;
    }

    /** As {@link #check}. A method that began before its transaction logs nothing, so the part is copied instead. */
    static void checkUnlogged(@Nullable Object object) {
        if (object instanceof Marked part && check(part)) {
            UndoLog log = UndoLog.current();
            if (log != null) {
                log.touches().touch(part, PartWalk.Depth.OBJECT);
            }
        }
    }

    /** Throws if this thread must not write an object. Returns whether the object's owner was asked. */
    static boolean check(Marked part) {
        for (long mark = part.reknit$mark(); Keeper.hasNumber(part) && !UndoLog.isPaused(); mark = part.reknit$mark()) {
            Keeper owner = Keeper.of(part);
            if (owner != null) {
                Consumer<Object> check = owner.writeCheck;
                if (check != null) {
                    check.accept(part);
                }
                return check != null;
            }
            // A call may add an orphan to the state again, so its commit decides.
            if (Keeper.isOrphan(part) && UndoLog.isInNoCall() && Orphans.wasGuarded(Keeper.ownerId(part))) {
                throw new RefusedCallException(
                        "Cannot change a " + TrackedCollection.typeOf(part).getName()
                                + " outside of a call: it is from an earlier state of an object in a store with shared = exact."
                                + " Get and change the part in one @Journaled or @Atomic method or transaction, or change a copy");
            }
            if (mark == part.reknit$mark()) { // Otherwise a reload has just given the part a new owner.
                break;
            }
        }
        return false;
    }
}
