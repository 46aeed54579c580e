package dev.reknit.runtime.hedge;

import dev.reknit.runtime.Invoker;
import dev.reknit.runtime.Layer;
import dev.reknit.runtime.Run;
import dev.reknit.runtime.internal.UnfinishedWork;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Hedges each attempt of one blocking call. */
final class HedgeLayer implements Layer {
    private final HedgePolicy policy;
    private final Run run;
    private boolean called;

    HedgeLayer(HedgePolicy policy, Run run) {
        this.policy = policy;
        this.run = run;
    }

    @Override
    public @Nullable CompletionStage<?> before() {
        if (!called) {
            called = true;
            policy.called();
        }
        return null;
    }

    @Override
    public Invoker within(Invoker attempt) {
        UnfinishedWork work = run.unfinishedWork();
        return (self, arguments) -> policy.leavesCallersThread()
                ? new DetachedRace(policy, run, work, () -> attempt.invoke(self, arguments)).run()
                : new Race(policy, run, work, () -> attempt.invoke(self, arguments)).run();
    }

    @Override
    public long after() {
        return PASS;
    }
}
