package dev.reknit.workflow;

import dev.reknit.workflow.internal.Engines;
import dev.reknit.workflow.internal.operator.Operations;
import java.util.stream.IntStream;

/** Keeps the internal types of this build out of {@link CollectorNode}, which an earlier release weaves too. */
final class IdleRuns {
    private IdleRuns() {}

    /** Waits until all runs of the default store are done, and no message is left for the keys from 0 on. */
    static void await(String workflow, int keys) {
        Operations runs = new Operations(Engines.stores().get("default"));
        StoreFixture.until(() -> areAllReceived(runs, workflow, keys)
                && runs.counts().stream().allMatch(each -> each.state() == RunState.DONE));
    }

    private static boolean areAllReceived(Operations runs, String workflow, int keys) {
        return IntStream.range(0, keys)
                .allMatch(key -> runs.unread(workflow, Integer.toString(key)).isEmpty());
    }
}
