package dev.reknit.jdbc.transaction;

import dev.reknit.runtime.atomic.AtomicUnit;
import org.jspecify.annotations.Nullable;

/**
 * How far the atomic unit of a thread had come when a savepoint was set or a second transaction began. The objects of a unit end together, so the rows of its
 * later calls must not end by themselves.
 *
 * @param unit null if the thread was in none
 */
record UnitMark(@Nullable AtomicUnit unit, long keptCalls, boolean isInCall) {
    private static final UnitMark OUTSIDE = new UnitMark(null, 0, false);

    static UnitMark now() {
        AtomicUnit unit = AtomicUnit.current();
        return unit == null ? OUTSIDE : new UnitMark(unit, unit.keptCalls(), unit.isCalling());
    }

    /** Whether a unit has the changes of an atomic method that has ended since. */
    boolean isPassedBy(AtomicUnit other) {
        return other.keptCalls() > (other == unit ? keptCalls : 0);
    }
}
