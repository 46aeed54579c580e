package dev.reknit.runtime.circuitbreaker;

import dev.reknit.BreakerScope;
import dev.reknit.CircuitBreaker;
import dev.reknit.runtime.PlanContext;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.metrics.BreakerMeters;
import dev.reknit.runtime.scope.CallScope;
import dev.reknit.runtime.time.Clock;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Selects the breaker of a call, according to the scope. */
sealed interface BreakerSelector permits BreakerSelector.One, BreakerGroup {
    /** Returns the breaker for a receiver and a key. */
    Breaker of(@Nullable Object self, @Nullable Object key);

    /** Returns all existing breakers. */
    List<Breaker> all();

    /** Applies new settings to all breakers. */
    void adopt(BreakerSettings settings, Clock clock);

    /** One breaker for all calls. */
    record One(Breaker breaker) implements BreakerSelector {
        @Override
        public Breaker of(@Nullable Object self, @Nullable Object key) {
            return breaker;
        }

        @Override
        public List<Breaker> all() {
            return List.of(breaker);
        }

        @Override
        public void adopt(BreakerSettings settings, Clock clock) {
            breaker.adopt(settings, clock);
        }
    }

    /** Returns the selector of a method. Breakers of its earlier plans are reused. */
    static BreakerSelector of(
            CircuitBreaker breaker, BreakerSettings settings, BreakerMeters meters, PlanContext context) {
        Site site = context.method().site();
        String name = breaker.name();
        Clock clock = context.environment().clock();
        StateChangePublisher announcer = new StateChangePublisher(context.environment(), site, meters);
        Site shared = breaker.scope() == BreakerScope.CLASS ? new Site(context.bean(), "*") : site;
        String displayName = name.isEmpty() ? shared.toString() : name;
        if (breaker.scope() == BreakerScope.METHOD || breaker.scope() == BreakerScope.CLASS) {
            Breaker initial = new Breaker(displayName, settings, announcer, new AtomicLong(), clock);
            return new One(context.stateOrElse(breaker.scope(), name.strip(), Breaker.class, initial));
        }
        return new CallScope("CircuitBreaker", breaker.scope(), name, context)
                .state(
                        BreakerGroup.class,
                        () -> breaker.scope() == BreakerScope.INSTANCE
                                ? BreakerGroup.byInstance(displayName, settings, announcer, clock)
                                : BreakerGroup.byKey(displayName, settings, announcer, clock));
    }

    /** Records the selector of a method's latest plan. The state is an array, so that a first call loads no class for it. */
    static void register(BreakerSelector selector, PlanContext context) {
        BreakerSelector[] latest =
                context.stateOrElse(BreakerScope.METHOD, "", BreakerSelector[].class, new BreakerSelector[] {selector});
        synchronized (latest) {
            latest[0] = selector;
        }
    }

    /** Returns the selector in a state that {@link #register} has created. */
    static BreakerSelector registered(BreakerSelector[] latest) {
        synchronized (latest) {
            return latest[0];
        }
    }
}
