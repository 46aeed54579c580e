package dev.reknit.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.Listener;
import dev.reknit.runtime.time.Scheduler;
import dev.reknit.runtime.time.SystemTime;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The stage that the caller of an asynchronous method receives: how it follows attempts, fails and is cancelled. */
class GuardedStageTest {
    /** Starts each task before the caller has its handle. */
    private static final Scheduler AT_ONCE = (nanos, task) -> {
        task.run();
        return () -> {};
    };

    private final Environment environment = new Environment(SystemTime.INSTANCE, AT_ONCE, null);
    private final GuardedStage stage =
            new GuardedStage(CapturedContext.of(environment, GuardedStageTest.class), new DependentStage.Origin(0));

    @Test
    void waitEndsBeforeItsHandleIsStored_cancellationStillReachesTheAttempt() {
        CompletableFuture<Object> attempt = new CompletableFuture<>();
        stage.after(AT_ONCE, 1, () -> stage.beginStep(attempt, null));
        stage.cancel(true);
        assertThat(attempt).isCancelled();
    }

    @Test
    void continuationThrows_failsTheCallersStage() {
        IllegalStateException broken = new IllegalStateException();
        stage.after(AT_ONCE, 1, () -> {
            throw broken;
        });
        assertThat(stage.handle((value, failure) -> failure).join()).isSameAs(broken);
    }

    @Test
    void resumedCall_continuesInItsEnvironment() {
        Environment[] seen = new Environment[1];
        stage.resume(() -> seen[0] = Environment.current());
        assertThat(seen[0]).isSameAs(environment);
    }

    @Test
    void callerHasCancelled_nothingFurtherIsStarted() {
        CompletableFuture<Object> attempt = new CompletableFuture<>();
        boolean[] wentOn = {false};
        stage.beginStep(attempt, null);
        stage.cancel(true);
        stage.resume(() -> wentOn[0] = true);
        assertThat(attempt).isCancelled();
        assertThat(wentOn[0]).isFalse();
    }

    @Test
    void listenerThrowsWhenQueried_isTreatedAsUninterested() {
        environment.add(new Listener() {
            @Override
            public void on(Event event) {}

            @Override
            public boolean wants(Class<? extends Event> type) {
                throw new IllegalStateException();
            }
        });
        assertThatCode(() -> assertThat(environment.wants(Event.GaveUp.class)).isFalse())
                .doesNotThrowAnyException();
    }
}
