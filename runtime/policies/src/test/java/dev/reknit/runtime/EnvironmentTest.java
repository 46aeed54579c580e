package dev.reknit.runtime;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Retry;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.Listener;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.metrics.Metrics.Subscription;
import dev.reknit.runtime.time.SystemTime;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;

/** How an {@link Environment} is bound to threads, and how it isolates listeners that throw or publish events. */
class EnvironmentTest {
    private static final Event EVENT = new Event.CallRecovered(new Site(EnvironmentTest.class, "m()"), 2);

    private final List<String> broken = new ArrayList<>();
    private final Environment environment = new Environment(
            SystemTime.INSTANCE,
            SystemTime.INSTANCE,
            null,
            (listener, failure) -> broken.add(String.valueOf(failure.getMessage())));

    @Test
    void nothingBound_usesTheSystemEnvironment() {
        assertThat(Environment.current()).isSameAs(Environment.system());
    }

    @Test
    void boundEnvironment_appliesUntilClosed() {
        Environment other = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        try (Environment.Binding outer = environment.bind()) {
            try (Environment.Binding inner = other.bind()) {
                assertThat(Environment.current()).isSameAs(other);
            }
            assertThat(Environment.current()).isSameAs(environment);
        }
        assertThat(Environment.current()).isSameAs(Environment.system());
    }

    @Test
    void poolThread_dropsItsInheritedEnvironmentOnceThatIsUnbound() throws Exception {
        ExecutorService pool = Executors.newSingleThreadExecutor();
        try {
            try (Environment.Binding ignored = environment.bind()) {
                assertThat(pool.submit(Environment::current).get()).isSameAs(environment);
            }
            Environment later = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
            try (Environment.Binding ignored = later.bind()) {
                assertThat(pool.submit(Environment::current).get()).isSameAs(Environment.system());
            }
        } finally {
            pool.shutdownNow();
        }
    }

    @Test
    void listenerThrows_othersAreNotified_andTheFailureIsReported() {
        List<Event> told = new ArrayList<>();
        environment.add(event -> {
            throw new IllegalStateException("on");
        });
        environment.add(told::add);
        environment.publish(EVENT);
        assertThat(told).containsExactly(EVENT);
        assertThat(broken).containsExactly("on");
    }

    @Test
    void listenerThrowsWhenQueried_othersAreStillQueried() {
        environment.add(new Listener() {
            @Override
            public void on(Event event) {}

            @Override
            public boolean wants(Class<? extends Event> type) {
                throw new IllegalStateException("wants");
            }
        });
        assertThat(environment.wants(Event.GaveUp.class)).isFalse();
        environment.add(event -> {});
        assertThat(environment.wants(Event.GaveUp.class)).isTrue();
        assertThat(broken).containsExactly("wants", "wants");
    }

    @Test
    void eventCausedByAListener_isDeliveredToTheOthers() {
        List<String> told = new ArrayList<>();
        environment.add(event -> {
            told.add("alarm");
            environment.publish(event);
        });
        environment.add(event -> told.add("log"));
        environment.publish(EVENT);
        environment.publish(EVENT);
        assertThat(told).containsExactly("alarm", "log", "log", "alarm", "log", "log");
    }

    @Test
    void meterOrPlanListenerThrows_failureIsReported() throws Exception {
        environment.onPlans(method -> {
            throw new IllegalStateException("plan");
        });
        try (Subscription ignored = environment.metrics().subscribe(meter -> {
            throw new IllegalStateException("meter");
        })) {
            Guard guard = Guard.of("listened", policy(Retry.class).with(Retry::jitter, 0L));
            int[] attempts = {0};
            assertThat(environment.<Integer>call(() -> guard.call(() -> {
                        if (++attempts[0] == 1) {
                            throw new IOException("no route");
                        }
                        return attempts[0];
                    })))
                    .as("the guard has its policies all the same")
                    .isEqualTo(2);
        }
        assertThat(broken).contains("plan", "meter");
    }
}
