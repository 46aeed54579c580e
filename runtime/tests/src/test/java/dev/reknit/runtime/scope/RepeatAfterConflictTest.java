package dev.reknit.runtime.scope;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.reknit.Checkpointed;
import dev.reknit.Classify;
import dev.reknit.Fallback;
import dev.reknit.Hedge;
import dev.reknit.Idempotent;
import dev.reknit.Redundant;
import dev.reknit.RefusedCallException;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.TimeoutMode;
import dev.reknit.launcher.ChildJvm;
import dev.reknit.launcher.SlowExcept;
import dev.reknit.runtime.CapturedContext;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.RepeatableAlone;
import dev.reknit.runtime.event.Event.AttemptFailed;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.runtime.event.Site;
import dev.reknit.testkit.RecordedEvents;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * No policy repeats a call around a rollback conflict, unless it is idempotent and has no state annotation. The first
 * conflict of a process meets calls without marks.
 */
@Tag("integration")
class RepeatAfterConflictTest {
    @ParameterizedTest
    @ValueSource(strings = {"nested", "idempotent", "pool", "timeout"})
    @SlowExcept(1)
    void conflict_endsTheEnclosingCalls_butNoLaterOne(String first) throws Exception {
        Process process = ChildJvm.java()
                .main(Calls.class, first)
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }

    static class Cart {
        @Retry(jitter = 0)
        @Idempotent
        @Checkpointed
        void buy(Runnable body) {
            body.run();
        }
    }

    interface Member {
        void run(Runnable body);
    }

    @SuppressWarnings("NullAway.Init") // The weaver assigns the pool.
    static class Calls {
        private final Site site = new Site(Calls.class, "sell()");
        private final RuntimeException reused = new IllegalStateException("declined");
        private final RecordedEvents events = new RecordedEvents();
        final List<Member> members = List.of(Runnable::run, Runnable::run);

        @Redundant(from = "members", ejectAfter = 0)
        @Classify(RepeatableAlone.class)
        Member pool;

        public static void main(String[] arguments) {
            new Calls().checkAll(arguments[0]);
        }

        private void checkAll(String first) {
            Map<String, Consumer<Runnable>> forms = new TreeMap<>();
            forms.put("nested", body -> retried(() -> idempotent(() -> retried(body))));
            forms.put("idempotent", this::idempotent);
            forms.put("pool", pool::run);
            forms.put("timeout", body -> idempotent(() -> timed(body)));
            forms.put("recovery", this::awaiting);
            forms.put("alternate", this::redundant);
            forms.put("result", this::rejected);
            forms.put("stage", body -> staged(body).join());
            forms.put(
                    "guard",
                    body -> Guard.of("sales", Guard.policy(Retry.class)).run(body::run));
            // No listener is registered yet, so these calls begin on the fast path.
            check(first, Objects.requireNonNull(forms.get(first)));
            forms.forEach(this::check);
            assertThat(attempts(this::listener, this::conflict)).isEqualTo(2);
            assertThat(withFallback(this::conflict)).isEqualTo(2);
            assertThat(attempts(body -> hedged(body).join(), this::conflict)).isOne();
            try (Reknit.Registration ignored = Reknit.addListener(events)) {
                forms.forEach((name, form) -> {
                    events.clear();
                    check(name, form);
                    assertThat(events.codes()).as(name).contains("ROLLBACK_CONFLICT", "REPEAT_WITHHELD");
                });
                events.clear();
                conflict();
                assertThat(events.valuesOf(RuntimeCode.ROLLBACK_CONFLICT)).containsEntry("parts", "orders");
            }
            checkLateConflict();
        }

        private void check(String name, Consumer<Runnable> form) {
            assertThat(attempts(form, this::conflict)).as(name).isOne();
            Runnable elsewhere = () -> CompletableFuture.runAsync(
                            () -> Environment.current().reportRollbackConflict(site, "orders", reused),
                            task -> new Thread(task).start())
                    .join();
            if (!name.equals("result")) {
                assertThat(attempts(form, elsewhere))
                        .as(name + " with a thread of the application")
                        .isOne();
            }
            assertThat(attempts(form, () -> {})).as(name + " afterwards").isEqualTo(2);
        }

        /** The first attempt rolls back only after its retry has been permitted. */
        private void checkLateConflict() {
            List<CapturedContext> attempts = new ArrayList<>();
            try (Reknit.Registration ignored = Reknit.addListener(event -> {
                if (event instanceof AttemptFailed) {
                    Throwable unused = catchThrowable(() -> attempts.get(0).run(() -> {
                        conflict();
                        return null;
                    }));
                }
            })) {
                assertThat(catchThrowable(() -> retried(() -> {
                            attempts.add(CapturedContext.of(Environment.current(), Calls.class));
                            throw reused;
                        })))
                        .isInstanceOf(RefusedCallException.class);
            }
            assertThat(attempts).hasSize(1);
        }

        /** Reports a conflict whose exception the policies never see. */
        private void conflict() {
            Environment.current().reportRollbackConflict(site, "orders", null);
        }

        /** Counts the attempts of a call whose first attempt fails after an action. */
        private int attempts(Consumer<Runnable> form, Runnable action) {
            AtomicInteger count = new AtomicInteger();
            Throwable unused = catchThrowable(() -> form.accept(() -> {
                if (count.incrementAndGet() == 1) {
                    action.run();
                    throw reused;
                }
            }));
            return count.get();
        }

        @Retry(jitter = 0)
        void retried(Runnable body) {
            body.run();
        }

        void idempotent(Runnable body) {
            new Cart().buy(body);
        }

        @Retry(jitter = 0)
        @Idempotent
        void listener(Runnable body) {
            body.run();
        }

        @Retry(jitter = 0)
        @Timeout(value = 60_000, mode = TimeoutMode.ABANDON)
        void timed(Runnable body) {
            body.run();
        }

        @Retry(delay = 1, jitter = 0, callTimeout = 60_000, awaitRecovery = true)
        void awaiting(Runnable body) {
            body.run();
        }

        @Redundant(alternates = "alternate")
        void redundant(Runnable body) {
            body.run();
        }

        void alternate(Runnable body) {
            body.run();
        }

        @Retry(jitter = 0, on = "isFailed")
        boolean rejected(Runnable body) {
            return catchThrowable(body::run) == null;
        }

        boolean isFailed(boolean result) {
            return !result;
        }

        @Retry(jitter = 0)
        CompletableFuture<Void> staged(Runnable body) {
            return CompletableFuture.runAsync(body, Runnable::run);
        }

        /** The attempt stays pending until the hedge is either started or withheld. */
        @Hedge(delay = 1)
        CompletableFuture<String> hedged(Runnable body) {
            if (catchThrowable(body::run) == null) {
                return CompletableFuture.completedFuture("hedge");
            }
            CompletableFuture<String> result = new CompletableFuture<>();
            Reknit.Registration listener = Reknit.addListener(event -> {
                if (event.eventCode() == RuntimeCode.REPEAT_WITHHELD) {
                    result.complete("first");
                }
            });
            return result.whenComplete((value, failure) -> listener.close());
        }

        @Retry(jitter = 0)
        @Fallback(fallbackMethod = "attemptsOfAnotherCall")
        int withFallback(Runnable body) {
            body.run();
            throw reused;
        }

        int attemptsOfAnotherCall(Runnable unused) {
            return attempts(this::retried, () -> {});
        }
    }
}
