package dev.reknit.tenants;

import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Timeout;
import dev.reknit.TimeoutMode;
import dev.reknit.Workflow;
import dev.reknit.workflow.Workflows;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;

/** Workflows that note each tenant which differs from the one in their arguments. */
final class Orders {
    final Queue<String> wrong = new ConcurrentLinkedQueue<>();
    final Set<String> places = ConcurrentHashMap.newKeySet();

    /** The tenants of the jobs that have begun, in that order. */
    final Queue<String> begun = new ConcurrentLinkedQueue<>();

    final Semaphore mayEnd = new Semaphore(0);

    private void see(String place, String expected) {
        places.add(place);
        if (!Request.tenant().equals(expected)) {
            wrong.add(place + " of " + expected + " has seen " + Request.tenant());
        }
    }

    @Workflow(name = "order", failOn = IllegalStateException.class)
    String order(@Key String key, String tenant, int rounds, boolean fails) {
        see("body", tenant);
        reserve(tenant, 0);
        Workflows.forEach(List.of(1, 2), 2, each -> reserve(tenant, each));
        Workflows.startChild(() -> child(tenant)).await();
        Workflows.receive("go", Boolean.class, Duration.ofMillis(1));
        if (fails) {
            throw new IllegalStateException("declined");
        }
        return rounds == 0 ? tenant : Workflows.continueWith(() -> order(key, tenant, rounds - 1, false));
    }

    @Workflow
    @Step
    void child(String tenant) {
        see("child", tenant);
    }

    @Step(undo = "release")
    @Timeout(value = 60_000, mode = TimeoutMode.ABANDON)
    void reserve(String tenant, int item) {
        see(item == 0 ? "step" : "item", tenant);
    }

    void release(String tenant, int item, boolean returned) {
        see("undo", tenant);
    }

    @Workflow(name = "approval")
    String approval(@Key String key) {
        return Workflows.receive("go", Boolean.class, Duration.ofDays(1)).orElseThrow() + " " + Request.tenant();
    }

    @Workflow(name = "job", concurrency = 4)
    @Step
    void job() throws InterruptedException {
        begun.add(Request.tenant());
        mayEnd.acquire();
    }
}
