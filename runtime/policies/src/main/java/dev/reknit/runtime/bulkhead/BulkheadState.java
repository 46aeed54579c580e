package dev.reknit.runtime.bulkhead;

import dev.reknit.Bulkhead;
import dev.reknit.runtime.PermitSource;
import dev.reknit.runtime.time.Clock;
import dev.reknit.runtime.view.BulkheadView;
import dev.reknit.runtime.view.ViewContributor;
import java.util.List;

/** The state of a bulkhead that outlives a plan: one set of permits, or one for each key. */
interface BulkheadState extends PermitSource, ViewContributor {
    /** Applies the limit of an annotation, which is an upper bound if the limit adapts. */
    void adopt(Bulkhead settings, Clock clock);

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
