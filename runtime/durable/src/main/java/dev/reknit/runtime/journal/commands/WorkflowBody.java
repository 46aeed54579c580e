package dev.reknit.runtime.journal.commands;

import dev.reknit.RefusedCallException;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.journal.records.RecordType;
import dev.reknit.runtime.repeat.AttemptMark;
import dev.reknit.runtime.state.CheckpointGate;
import java.nio.ByteBuffer;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * Tracks whether a thread is running the body of a workflow, outside of its steps. A body is replayed, so it gets
 * recorded time and randomness, and must not make durable calls.
 *
 * @hidden Internal; not part of the API.
 */
public final class WorkflowBody {
    private static final ThreadLocal<Boolean> ACTIVE = ThreadLocal.withInitial(() -> false);

    /**
     * Lets applications without workflows skip the thread-local lookup. Not volatile, since a thread needs to see only
     * its own write.
     */
    private static boolean used;

    private WorkflowBody() {}

    /** Returns the random bytes from which a run derives its randomness. */
    public static byte[] newSeed() {
        ByteBuffer seed = ByteBuffer.allocate(Long.BYTES + RecordType.SECRET_BYTES);
        UuidSecret.generate().write(seed.putLong(new Random().nextLong()));
        return seed.array();
    }

    /**
     * Fixes the time and randomness of this thread, and marks it as being in a workflow body. Returns a task that
     * undoes both.
     */
    public static Runnable enter(long millis, byte[] seed, int position) {
        // Mix the position in the run's history into the seed and the UUID secret, so that each gets other values.
        ByteBuffer bytes = ByteBuffer.wrap(seed.clone());
        long randomSeed = new java.util.SplittableRandom(bytes.getLong() + position).nextLong();
        bytes.putInt(Long.BYTES, bytes.getInt(Long.BYTES) ^ position);
        RecordedInputs inputs = new RecordedInputs(
                millis,
                TimeUnit.MILLISECONDS.toNanos(millis),
                randomSeed,
                UuidSecret.read(bytes),
                /* localeDefaults= */ null);
        SameInputs.Use use = CurrentCall.ofThread().repeat(/* enclosing= */ null, inputs, /* standby= */ null);
        used = true;
        ACTIVE.set(true);
        return () -> {
            ACTIVE.set(false);
            use.close();
        };
    }

    /** Returns whether this thread has read the time since {@link #enter}. */
    public static boolean hasReadTime() {
        RecordedInputs inputs = CurrentCall.inputsOfThread();
        return inputs != null && inputs.wasTimeRead();
    }

    /** Returns whether this thread is in a body, outside of steps. */
    public static boolean isActive() {
        return used && ACTIVE.get();
    }

    /** An {@linkplain AttemptMark#observe observer} that also learns of journaled and atomic calls, before they start. */
    public interface DurableCalls {
        /** May reject the call by throwing. */
        void beforeDurableCall(Site method);
    }

    /**
     * Rejects a durable call from the body of a workflow, since each replay of the body would repeat its changes.
     * Announces one from a step, which a crash could repeat.
     */
    public static void beforeDurableCall(CheckpointGate method) {
        if (isActive()) {
            throw new RefusedCallException(
                    method.describe()
                            + " is called by the body of a workflow, so each replay would repeat it. Annotate it with @Step, or call it from a step");
        }
        if (used && AttemptMark.currentObserver() instanceof DurableCalls step) {
            step.beforeDurableCall(method.site());
        }
    }
}
