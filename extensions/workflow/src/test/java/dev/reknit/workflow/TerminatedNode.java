package dev.reknit.workflow;

import dev.reknit.Key;
import dev.reknit.Retry;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.runtime.internal.ExitHook;
import java.util.concurrent.CountDownLatch;

/** A process with two steps that last until it shuts down. One of them then succeeds, and the other fails. */
final class TerminatedNode {
    static final String READY = "both steps are in progress";

    private final CountDownLatch inSteps = new CountDownLatch(2);

    public static void main(String[] args) throws Exception {
        TerminatedNode node = new TerminatedNode();
        Workflows.serve(node);
        Workflows.start(() -> node.order("succeeds"));
        Workflows.start(() -> node.order("fails"));
        node.inSteps.await();
        System.out.println(READY);
        System.in.readAllBytes();
    }

    @Workflow(name = "order", failOn = RuntimeException.class)
    int order(@Key String key) {
        work(key);
        return Script.twice(1);
    }

    @Step(undo = "revert")
    @Retry(maxRetries = 1)
    void work(String key) {
        inSteps.countDown();
        StoreFixture.until(ExitHook::isExiting);
        if (key.equals("fails")) {
            throw new IllegalStateException("the pool is closed");
        }
        Workflows.start(() -> order("late"));
    }

    void revert(String key, boolean returned) {
        System.out.println("reverted " + key);
    }
}
