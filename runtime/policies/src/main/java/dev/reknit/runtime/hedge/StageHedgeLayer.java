package dev.reknit.runtime.hedge;

import dev.reknit.runtime.Admission;
import dev.reknit.runtime.CapturedContext;
import dev.reknit.runtime.Layer;
import dev.reknit.runtime.LazyStage;
import dev.reknit.runtime.Run;
import dev.reknit.runtime.Stages;
import dev.reknit.runtime.internal.UnfinishedWork;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Hedges each attempt of one asynchronous call. */
final class StageHedgeLayer implements Layer {
    private final HedgePolicy policy;
    private final Run run;
    private long startNanos;

    StageHedgeLayer(HedgePolicy policy, Run run, long ticket) {
        this.policy = policy;
        this.run = run;
        this.startNanos = ticket == Admission.NOT_ENTERED || ticket == Admission.QUIET ? now() : ticket;
        if (ticket == Admission.NOT_ENTERED) {
            policy.called();
        }
    }

    @Override
    public @Nullable CompletionStage<?> before() {
        startNanos = now();
        return null;
    }

    @Override
    public CompletionStage<?> started(CompletionStage<?> stage) {
        boolean alreadyDone = stage instanceof CompletableFuture<?> future && future.isDone();
        if (alreadyDone) {
            policy.meters().ended();
            return stage;
        }
        UnfinishedWork work = policy.stopsLoser() ? null : run.unfinishedWork();
        if (work != null) {
            work.add(stage);
        }
        return new StageRace(policy, run, stage, new StageAttempts(policy, run, run.carried(), work)).begun();
    }

    private record StageAttempts(
            HedgePolicy policy,
            Run run,
            CapturedContext carried,
            @Nullable UnfinishedWork work) implements StageRace.Attempts {
        @Override
        public @Nullable Executor executor() {
            return carried.executor();
        }

        @Override
        public CompletionStage<?> startRival() throws Throwable {
            Object result = carried.run(run::again);
            if (Stages.isMissing(result, run.method())) {
                throw Stages.missing(run.method());
            }
            CompletionStage<?> rival =
                    result instanceof CompletionStage<?> stage ? stage : CompletableFuture.completedFuture(result);
            if (work != null) {
                work.add(rival);
            }
            return rival;
        }

        @Override
        public void followed(CompletionStage<?> rival) throws Throwable {
            if (rival instanceof LazyStage) {
                carried.run(() -> {
                    LazyStage.start(rival);
                    return null;
                });
            }
        }

        @Override
        public void stop(CompletionStage<?> attempt) {
            if (policy.stopsLoser()) {
                Stages.cancel(attempt, true);
            }
        }
    }

    @Override
    public long after() {
        if (run.verdict().isAnswer()) {
            policy.took(now() - startNanos);
        }
        return PASS;
    }

    private long now() {
        return run.environment().clock().nanoTime();
    }
}
