package dev.reknit.runtime.ratelimit;

import dev.reknit.runtime.time.Clock;
import dev.reknit.runtime.view.RateLimitView;
import dev.reknit.runtime.view.ViewContributor;
import java.util.List;

/** The state of a rate limit that outlives a plan: one limiter, or one for each key. */
interface RateLimitState extends ViewContributor {
    RateLimitSettings settings();

    long acceptedTotal();

    long rejectedTotal();

    /** Counts a call that no local limiter decided on. */
    void count(boolean accepted);

    @Override
    default List<RateLimitView> views(String name, Clock now) {
        return List.of(new RateLimitView(name, toString(), acceptedTotal(), rejectedTotal()));
    }
}
