package dev.reknit.runtime.hedge;

import dev.reknit.BulkheadException;
import dev.reknit.runtime.CapturedContext;
import dev.reknit.runtime.DetachedAttempt;
import dev.reknit.runtime.Run;
import dev.reknit.runtime.internal.Interrupts;
import dev.reknit.runtime.internal.UnfinishedWork;
import dev.reknit.runtime.threads.AttemptThreads;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/** Runs both attempts of a blocking call on other threads, so that its caller waits for the faster one only. */
final class DetachedRace implements StageRace.Attempts {
    private final HedgePolicy policy;
    private final Run run;
    private final @Nullable UnfinishedWork work;
    private final CapturedContext.Task body;
    private final CapturedContext carried;

    DetachedRace(HedgePolicy policy, Run run, @Nullable UnfinishedWork work, CapturedContext.Task body) {
        this.policy = policy;
        this.run = run;
        this.work = work;
        this.body = body;
        this.carried = run.carried();
    }

    @Nullable
    Object run() throws Throwable {
        long startNanos = run.environment().clock().nanoTime();
        DetachedAttempt first = new DetachedAttempt(carried, body);
        // The hedge timer is set before the first attempt starts, because in virtual time the attempt can advance the
        // clock.
        StageRace race = new StageRace(policy, run, first, this).begun();
        try {
            start(first);
        } catch (RuntimeException noThread) {
            race.cancel(true);
            throw noThread;
        }
        try {
            Object value = AttemptThreads.await(race, run.environment());
            if (run.classification().verdict(run.self(), value, null).isAnswer()) {
                policy.took(run.environment().clock().nanoTime() - startNanos);
            }
            return value;
        } catch (ExecutionException failed) {
            throw failed.getCause() == null ? failed : failed.getCause();
        } catch (InterruptedException stop) {
            race.cancel(true);
            Interrupts.restoreUnlessDeclared(run.method().method(), stop);
            throw stop;
        }
    }

    @Override
    public @Nullable CompletionStage<?> startRival() {
        try {
            return start(new DetachedAttempt(carried, body));
        } catch (BulkheadException noThread) {
            return null;
        }
    }

    private DetachedAttempt start(DetachedAttempt attempt) {
        policy.threads().start(attempt);
        if (work != null) {
            work.add(attempt);
        }
        return attempt;
    }

    @Override
    public void stop(CompletionStage<?> attempt) {
        if (attempt instanceof DetachedAttempt detached) {
            policy.threads().abandon(detached, policy.stopsLoser());
        }
    }
}
