package dev.reknit.workflow;

import static dev.reknit.workflow.Family.HOUR;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.Environment;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.IntSupplier;
import java.util.function.ToIntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A retry lets the handler of a parent deal with a failed child, without force and without repeating the child.
 *
 * <p>A <i>handler</i> is the parent's {@code catch} block; a test deploys one by replacing {@code batches.body}.
 * {@code afterOutage} executes the parent while the named calls fail, and its flag selects a parent that a failure
 * blocks instead of failing it.
 */
@Tag("integration")
class ChildHandlerRetryTest extends BatchFixture {
    @TempDir
    Path folder;

    @Override
    protected void configure(Environment empty) {
        empty.configuration().set("reknit.store.default.folder", folder.toString());
    }

    private int convert() {
        return Workflows.startChild(() -> batches.convert("a")).await();
    }

    private static Callable<Object> catching(IntSupplier body, ToIntFunction<RuntimeException> handler) {
        return () -> {
            try {
                return body.getAsInt();
            } catch (UncheckedIOException | Family.SoldOut failure) {
                return handler.applyAsInt(failure);
            }
        };
    }

    @Test
    void deployedHandler_getsTheFailureOfACompensatedChild() {
        IntSupplier body =
                () -> Workflows.startChild(() -> family.quote("s", -1)).await().hours();
        WorkflowRun run = afterOutage(false, body::getAsInt);
        batches.body = catching(body, failure -> 0);
        assertThat(Workflows.runs().inState(RunState.FAILED).retry()).isOne();
        assertThat(run.await(HOUR)).isEqualTo(0);
        assertThat(family.calls).containsExactly("hold s", "release s");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deployedHandler_getsTheFailureOfADeletedChild(boolean blocks) {
        WorkflowRun run = afterOutage(blocks, this::convert, "write a");
        assertThat(Workflows.runs().named("convert").inState(RunState.FAILED).delete())
                .isOne();
        batches.body = catching(this::convert, failure -> 0);
        run.retry();
        assertThat(run.await(HOUR)).isEqualTo(0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deployedHandler_followsTheStepsOfAnEarlierOne(boolean blocks) {
        IntSupplier body = () -> {
            try {
                return convert();
            } finally {
                batches.call("unlock");
            }
        };
        WorkflowRun run = afterOutage(blocks, body::getAsInt, "write a");
        batches.body = catching(body, failure -> 0);
        run.retry();
        assertThat(run.await(HOUR)).isEqualTo(0);
        assertThat(batches.calls).isEmpty();
    }

    @Test
    void deployedHandlerThatWrapsTheFailure_compensatesABlockedParent() {
        IntSupplier body = () -> {
            family.hold("seat");
            return convert();
        };
        WorkflowRun run = afterOutage(true, body::getAsInt, "write a");
        batches.body = catching(body, failure -> {
            throw (Family.SoldOut) new Family.SoldOut("s").initCause(failure);
        });
        run.retry();
        settle();
        assertThat(run.state()).isEqualTo(RunState.FAILED);
        assertThat(family.calls).containsExactly("hold seat", "release seat");
        assertThat(batches.calls).isEmpty();
    }

    @Test
    void handlerWhoseWaitHasTimedOut_waitsAgain() {
        Callable<Object> body = catching(
                this::convert,
                failure -> Workflows.receive("pages", int.class, Duration.ofMinutes(1))
                        .orElseThrow(() -> failure));
        WorkflowRun run = afterOutage(false, body, "write a");
        run.retry();
        settle();
        Workflows.send(run.name(), run.key(), "pages", 7);
        assertThat(run.await(HOUR)).isEqualTo(7);
        assertThat(batches.calls).isEmpty();
    }

    @Test
    void handlerWhoseFallbackHasFailed_repeatsIt() {
        Callable<Object> body = catching(this::convert, failure -> {
            try {
                batches.call("fallback");
                return 7;
            } catch (UncheckedIOException second) {
                failure.addSuppressed(second);
                throw failure;
            }
        });
        WorkflowRun run = afterOutage(false, body, "write a", "fallback");
        run.retry();
        assertThat(run.await(HOUR)).isEqualTo(7);
        assertThat(batches.calls).containsExactly("fallback");
    }
}
