package dev.reknit.runtime.redundancy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.AllInstancesFailedException;
import dev.reknit.Idempotent;
import dev.reknit.Redundant;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A {@code @Redundant} field fails over when the stage that an instance has returned fails. */
class StageFailoverTest {
    private final World world = new World();
    private final FakeMirror a = new FakeMirror("a");
    private final FakeMirror b = new FakeMirror("b");

    @AfterEach
    void unbind() {
        world.close();
    }

    private static final class Service {
        private static final RedundantField MIRROR = RedundantField.create(MethodHandles.lookup(), "mirror");
        private final List<Mirror> mirrors;

        @Redundant(from = "mirrors", ejectAfter = 2, failOn = IOException.class)
        @Idempotent
        final Mirror mirror = (Mirror) MIRROR.instance(this);

        Service(List<Mirror> mirrors) {
            this.mirrors = mirrors;
        }
    }

    private Mirror mirror() {
        return new Service(List.of(a, b)).mirror;
    }

    @Test
    void successfulStage_isReturnedUnchanged() {
        a.pending = CompletableFuture.completedFuture("x");
        assertThat(mirror().future("x")).isSameAs(a.pending);
        assertThat(world.log()).isEmpty();
    }

    @Test
    void stageFailsLater_theNextIsCalledThen() {
        a.pending = new CompletableFuture<>();
        CompletionStage<String> result = mirror().later("x");
        assertThat(result.toCompletableFuture()).isNotDone();
        assertThat(b.calls).isZero();

        a.pending.completeExceptionally(new CompletionException(new IOException("reset")));
        assertThat(result.toCompletableFuture()).isCompletedWithValue("x from b");
        assertThat(world.log())
                .containsExactly("code=FAILED_OVER at=StageFailoverTest$Service.mirror method=later from=a to=b"
                        + " failure=java.io.IOException: reset");
    }

    @Test
    void failuresAreCountedOnCompletion_andEject() {
        a.failing();
        Mirror mirror = mirror();
        mirror.future("x");
        mirror.future("x");
        assertThat(world.log()).element(1).asString().startsWith("code=INSTANCE_EJECTED");
        mirror.future("x");
        assertThat(a.calls).isEqualTo(2);

        a.failing(null);
        world.time.advanceMillis(30_000);
        assertThat(mirror.future("x")).isCompletedWithValue("x from a");
        assertThat(world.log())
                .containsExactly("code=INSTANCE_RETURNED at=StageFailoverTest$Service.mirror instance=a");
    }

    @Test
    void trialStageFailsUnmatched_trialPassesToTheNextCall() {
        a.failing();
        Mirror mirror = mirror();
        mirror.future("x");
        mirror.future("x");
        world.time.advanceMillis(30_000);
        a.failing(new IllegalStateException("not for us"));
        assertThat(failure(mirror.future("x"))).isSameAs(a.failure);
        assertThat(failure(mirror.future("x"))).isSameAs(a.failure);
        assertThat(a.calls).isEqualTo(4);
    }

    @Test
    void allFail_stageHasEachFailure() {
        a.failing();
        b.failing();
        assertThat(failure(mirror().future("x")))
                .isInstanceOfSatisfying(
                        AllInstancesFailedException.class,
                        all -> assertThat(all.failures()).hasSize(2));
    }

    @Test
    void failureIsNotMatched_failsTheStageWithTheSameException() {
        a.failing(new IllegalStateException("not for us"));
        assertThat(failure(mirror().future("x"))).isSameAs(a.failure);
        assertThat(b.calls).isZero();
    }

    @Test
    void instanceThrowsInsteadOfReturningAStage_countsAsAFailure() {
        Mirror thrower = new Mirror() {
            @Override
            public String fetch(String name) {
                return name;
            }

            @Override
            public CompletableFuture<String> future(String name) {
                throw new java.io.UncheckedIOException(new IOException("at once"));
            }
        };
        Mirror mirror = new Service(List.of(thrower, b)).mirror;
        assertThat(failure(mirror.future("x"))).isInstanceOf(java.io.UncheckedIOException.class);
    }

    @Test
    void nullStage_isPassedThrough() {
        Mirror careless = new Mirror() {
            @Override
            public String fetch(String name) {
                return name;
            }

            @Override
            public CompletableFuture<String> future(String name) {
                return null;
            }
        };
        assertThat(new Service(List.of(careless, b)).mirror.future("x")).isNull();
        assertThat(new Service(List.of(a.failing(), careless)).mirror.future("x"))
                .isNull();
    }

    @Test
    void callerCancels_runningStageIsCancelledAndNothingFurtherStarts() {
        a.pending = new CompletableFuture<>();
        CompletableFuture<String> result = mirror().future("x");
        assertThat(result.cancel(true)).isTrue();
        assertThat(a.pending).isCancelled();
        assertThat(b.calls).isZero();
    }

    @Test
    void manyInstancesFailAtOnce_theStackDoesNotGrow() {
        List<Mirror> many = IntStream.range(0, 1_000)
                .mapToObj(i -> (Mirror) new FakeMirror("m" + i).failing())
                .toList();
        assertThat(failure(new Service(many).mirror.future("x")))
                .isInstanceOfSatisfying(AllInstancesFailedException.class, all -> {
                    assertThat(all.failures()).hasSize(1_000);
                    assertThat(all).hasMessageEndingWith("; and 992 more");
                });
    }

    private static Throwable failure(CompletableFuture<?> stage) {
        assertThat(stage).isCompletedExceptionally();
        return stage.handle((value, failure) -> failure).join();
    }
}
