package dev.reknit.runtime.bulkhead;

import dev.reknit.runtime.Leasing;
import dev.reknit.runtime.time.Clock;
import dev.reknit.runtime.view.BulkheadView;
import dev.reknit.runtime.view.Viewed;
import java.util.List;

/** The state of a bulkhead that outlives a plan: one set of permits, or one for each key. */
interface BulkheadState extends Leasing, Viewed {
    /** Applies a limit, or the upper bound of an adaptive one. */
    void adopt(int limit, boolean adaptive, Clock clock);

    int limit();

    int running();

    int waiting();

    long acceptedTotal();

    long rejectedTotal();

    /** Counts a rejected attempt. */
    void rejected();

    @Override
    default List<BulkheadView> views(String name, Clock clock) {
        return List.of(new BulkheadView(name, limit(), running(), waiting(), acceptedTotal(), rejectedTotal()));
    }
}
