package dev.reknit.workflow;

import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.BeforeEach;

/** Also serves {@link Batches}. */
public abstract class BatchFixture extends FamilyFixture {
    final Batches batches = new Batches();

    @BeforeEach
    protected final void serveBatches() {
        Workflows.serve(batches);
    }

    /** Executes a parent, with or without {@code failOn}, while some calls fail. The outage ends after an hour. */
    final WorkflowRun afterOutage(boolean blocks, Callable<Object> body, String... failing) {
        batches.body = body;
        batches.down.addAll(List.of(failing));
        WorkflowRun run = start(blocks ? () -> batches.blocking("k") : () -> batches.failing("k"));
        time.advance(Family.HOUR);
        batches.down.clear();
        batches.calls.clear();
        return run;
    }
}
