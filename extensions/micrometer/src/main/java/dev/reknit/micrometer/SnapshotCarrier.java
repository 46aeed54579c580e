package dev.reknit.micrometer;

import dev.reknit.runtime.context.ContextCarrier;
import io.micrometer.context.ContextSnapshot;
import io.micrometer.context.ContextSnapshotFactory;

/**
 * Propagates the thread-locals registered with Micrometer Context Propagation, such as the current observation.
 *
 * @hidden Internal; not part of the API.
 */
public final class SnapshotCarrier implements ContextCarrier {
    private final ContextSnapshotFactory snapshots =
            ContextSnapshotFactory.builder().build();

    @Override
    public Captured capture() {
        ContextSnapshot snapshot = snapshots.captureAll();
        return () -> snapshot.setThreadLocals()::close;
    }
}
