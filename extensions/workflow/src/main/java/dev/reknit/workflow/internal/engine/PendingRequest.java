package dev.reknit.workflow.internal.engine;

import dev.reknit.runtime.time.Simulation;
import dev.reknit.workflow.WorkflowException;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.execution.RunOwner;
import dev.reknit.workflow.internal.history.Replies;
import dev.reknit.workflow.internal.history.WaitRecords;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A message whose sender waits for the reply. An execution in this process {@linkplain #offer offers} its reply at
 * once. The history is read only if the message is a repetition, the run has stopped, or the store is shared.
 */
final class PendingRequest {
    private final Engine engine;
    private final RunHandle handle;
    private final StoredRun run;
    private final String topic;
    private final UUID message;
    private final AtomicReference<byte @Nullable []> offered = new AtomicReference<>();

    PendingRequest(Engine engine, RunHandle handle, StoredRun run, String topic, String id) {
        this.engine = engine;
        this.handle = handle;
        this.run = run;
        this.topic = topic;
        message = WaitRecords.hash(run.name(), run.key(), topic, id);
    }

    /** Takes the payload of a reply if it answers this message, and returns whether it does. */
    boolean offer(StoredRun from, byte[] payload) {
        return from.id().equals(run.id())
                && message.equals(WaitRecords.messageId(payload))
                && offered.compareAndSet(null, payload);
    }

    /**
     * Sends the message unless the run has ended, and waits.
     *
     * @param send sends the message, and returns whether it is new
     * @return the payload of the reply; null if the run has ended or is blocked without one
     */
    byte @Nullable [] ask(BooleanSupplier send, Duration timeout) {
        engine.pendingRequests.add(this);
        try {
            boolean isNew = !run.state().hasEnded() && send.getAsBoolean();
            byte[] earlier = isNew ? null : Replies.find(engine.store, run, message);
            return earlier != null ? earlier : await(timeout);
        } catch (InterruptedException interrupt) {
            Thread.currentThread().interrupt();
            throw unanswered("before the sender was interrupted", interrupt);
        } finally {
            engine.pendingRequests.remove(this);
        }
    }

    private byte @Nullable [] await(Duration timeout) throws InterruptedException {
        long began = System.nanoTime();
        long nanos = Math.max(0, TimeUnit.NANOSECONDS.convert(timeout));
        Simulation simulation = engine.simulation;
        if (simulation != null) {
            BooleanSupplier isOver = () -> offered.get() != null
                    || handle.isStopped()
                    || !handle.current().isActive();
            // The second wait executes what is due exactly at the timeout.
            boolean _ = simulation.await(nanos, isOver) || simulation.await(0, isOver);
            nanos = 0;
        }
        for (boolean isFirst = true; ; isFirst = false) {
            // Watch before reading, so that a reply in between still opens the latch.
            CountDownLatch changed = engine.watch(run);
            try {
                byte[] reply = offered.get();
                if (reply != null) {
                    return reply;
                }
                if (handle.isStopped()) {
                    throw unanswered("before the shutdown", null);
                }
                long leftNanos = nanos - (System.nanoTime() - began);
                boolean isActive = handle.current().isActive();
                if (!isActive || (engine.store.isShared() && (!isFirst || leftNanos <= 0))) {
                    reply = offered.get() != null ? offered.get() : Replies.find(engine.store, run, message);
                }
                if (reply != null || !isActive) {
                    return reply;
                }
                if (leftNanos <= 0) {
                    throw unanswered("within " + timeout, null);
                }
                boolean _ = changed.await(Math.min(leftNanos, RunOwner.POLL_NANOS), TimeUnit.NANOSECONDS);
            } finally {
                engine.unwatch(changed);
            }
        }
    }

    private WorkflowException unanswered(String when, @Nullable Throwable cause) {
        return new WorkflowException(
                "The run " + run.key() + " of " + run.name() + " has not replied to " + topic + " " + when
                        + ", and still gets the message. Ask again with the same id for its reply",
                cause);
    }
}
