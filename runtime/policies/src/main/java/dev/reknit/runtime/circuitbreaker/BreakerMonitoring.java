package dev.reknit.runtime.circuitbreaker;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.BreakerState;
import dev.reknit.runtime.circuitbreaker.CircuitBreakers.Control;
import dev.reknit.runtime.internal.LazyBean;
import dev.reknit.runtime.metrics.BreakerMeters;
import dev.reknit.runtime.metrics.MeterSet;
import dev.reknit.runtime.time.Clock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Creates the gauges and the management bean of a breaker when they are first read. Thread-safe. */
final class BreakerMonitoring implements LazyBean, Consumer<MeterSet> {
    private final Breaker breaker;
    private final Clock clock;

    @GuardedBy("this")
    private @Nullable BreakerBean bean;

    BreakerMonitoring(Breaker breaker, Clock clock) {
        this.breaker = breaker;
        this.clock = clock;
    }

    @Override
    public synchronized Object bean() {
        if (bean == null) {
            bean = new BreakerBean(new Control(breaker, clock));
        }
        return bean;
    }

    /** Adds the gauges. */
    @Override
    public void accept(MeterSet meters) {
        BreakerMeters.addGauges(
                meters,
                breaker::state,
                () -> nanosIn(BreakerState.CLOSED),
                () -> nanosIn(BreakerState.OPEN),
                () -> nanosIn(BreakerState.HALF_OPEN));
    }

    private long nanosIn(BreakerState state) {
        return breaker.timeIn(state, clock.nanoTime()).toNanos();
    }
}
