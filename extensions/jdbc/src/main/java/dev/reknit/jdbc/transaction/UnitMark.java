package dev.reknit.jdbc.transaction;

import dev.reknit.runtime.atomic.AtomicUnit;
import org.jspecify.annotations.Nullable;

/**
 * The progress of a thread's atomic unit when a savepoint was set or a second transaction began. All objects of a unit
 * commit together, so the rows of its later calls must not commit or roll back separately.
 *
 * @param unit null if the thread had no unit
 */
record UnitMark(@Nullable AtomicUnit unit, long keptCalls, boolean isInCall) {
    static final UnitMark OUTSIDE = new UnitMark(null, 0, false);

    static UnitMark now() {
        AtomicUnit unit = AtomicUnit.current();
        return unit == null ? OUTSIDE : new UnitMark(unit, unit.keptCalls(), unit.isCalling());
    }

    /** Returns whether an atomic call has completed in the given unit since this mark was taken. */
    boolean isPassedBy(AtomicUnit other) {
        return other.keptCalls() > (other == unit ? keptCalls : 0);
    }
}
