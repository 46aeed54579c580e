package dev.reknit.opentelemetry;

import dev.reknit.Key;
import dev.reknit.Retry;
import dev.reknit.Step;
import dev.reknit.Timeout;
import dev.reknit.TimeoutMode;
import dev.reknit.Workflow;
import dev.reknit.workflow.Workflows;
import io.opentelemetry.api.trace.Span;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** Workflows with retries, compensation, messages, children and continuations. */
final class Travel {
    private static final Duration DAY = Duration.ofDays(1);

    final AtomicInteger outages = new AtomicInteger();

    /** The id of the current span in each call of {@link #book}. */
    final List<String> spansOfBookings = new CopyOnWriteArrayList<>();

    record Vote(String by, List<Integer> marks) {}

    @Workflow(name = "trip", failOn = IOException.class)
    void trip(@Key String id) throws IOException {
        book();
        fly();
    }

    @Workflow(name = "approval", failOn = IOException.class)
    String approval(@Key String id) {
        try {
            fly();
        } catch (IOException noFlight) {
            book();
        }
        Vote vote = Workflows.receive("vote", Vote.class, DAY).orElseThrow();
        Workflows.sleep(DAY);
        return vote.by() + vote.marks();
    }

    @Workflow(name = "tour", failOn = IOException.class)
    void tour(@Key String id) {
        Workflows.startChild(() -> trip(id)).await();
    }

    @Workflow(name = "season", failOn = IOException.class)
    void season(@Key String id, int left) {
        book();
        if (left > 0) {
            Workflows.continueWith(() -> season(id, left - 1));
        }
    }

    @Workflow(name = "bug")
    int bug(@Key String id) {
        return List.<Integer>of().get(id.length());
    }

    @Step(undo = "unbook")
    @Timeout(value = 600_000, mode = TimeoutMode.ABANDON)
    void book() {
        spansOfBookings.add(Span.current().getSpanContext().getSpanId());
    }

    void unbook(boolean returned) {}

    @Step
    @Retry(maxRetries = 1, delay = 10, jitter = 0)
    void fly() throws IOException {
        if (outages.getAndDecrement() > 0) {
            throw new IOException("no flight for ann");
        }
    }
}
