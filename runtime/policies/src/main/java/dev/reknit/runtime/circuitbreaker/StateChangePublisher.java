package dev.reknit.runtime.circuitbreaker;

import dev.reknit.BreakerState;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.Event.CircuitBreakerChanged;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.internal.LoggedFailure;
import dev.reknit.runtime.metrics.BreakerMeters;

/** Publishes the transitions of a breaker as events, and counts those from closed to open. */
record StateChangePublisher(Environment environment, Site site, BreakerMeters meters) implements BreakerListener {
    @Override
    public void changed(Breaker breaker, BreakerState from, BreakerState to, String reason) {
        if (from == BreakerState.CLOSED && to == BreakerState.OPEN) {
            meters.opened();
        }
        if (environment.wants(CircuitBreakerChanged.class)) {
            CircuitBreakerChanged event = new CircuitBreakerChanged(site, breaker.name(), from, to, reason);
            new LoggedFailure(event, to == BreakerState.OPEN ? breaker.lastFailure() : null, false)
                    .during(() -> environment.publish(event));
        }
    }
}
