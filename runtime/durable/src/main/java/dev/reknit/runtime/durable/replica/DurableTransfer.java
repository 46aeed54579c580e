package dev.reknit.runtime.durable.replica;

import dev.reknit.runtime.durable.checkpoint.CheckpointReason;
import dev.reknit.runtime.durable.context.CheckpointWriter;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.durable.outbox.OutboxFields;
import dev.reknit.runtime.encoding.compare.StateImage;
import dev.reknit.runtime.encoding.types.AfterRecoveryStep;
import dev.reknit.runtime.encoding.types.Saveable;
import dev.reknit.runtime.redundancy.StateTransfer;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Copies the state of a durable object in a pool to another of its class. The target keeps its key, and is checkpointed
 * afterwards.
 */
public final class DurableTransfer implements StateTransfer {
    @Override
    public boolean isFor(Object[] instances) {
        return Arrays.stream(instances)
                .allMatch(each -> each instanceof Saveable
                        && each.getClass() == instances[0].getClass()
                        && mayBeCopied(DurableObject.of(each)));
    }

    /**
     * Returns whether an object's state may be copied. An object with an outbox is not copied, since its messages would
     * be delivered twice.
     */
    private static boolean mayBeCopied(@Nullable DurableObject durable) {
        return durable != null && OutboxFields.of(durable.type()).isEmpty();
    }

    @Override
    public void copy(Object from, Object to) throws InterruptedException {
        StateImage image = image(Objects.requireNonNull(DurableObject.of(from)));
        DurableObject target = Objects.requireNonNull(DurableObject.of(to));
        target.lock().lockInterruptibly();
        try {
            Object self = Objects.requireNonNull(target.object());
            target.unsaved().pending().replaced(); // The whole state has to be saved again.
            image.fill(self);
            AfterRecoveryStep.recovered(self); // Runs the @AfterRecovery methods.
        } finally {
            target.lock().unlock();
        }
        CheckpointWriter.checkOutsideCalls();
        CheckpointWriter.join(Objects.requireNonNull(DurableObject.of(to))
                .checkpointer()
                .request(CheckpointReason.ASKED, /* evenIfUnchanged= */ true));
    }

    private static StateImage image(DurableObject source) throws InterruptedException {
        source.lock().lockInterruptibly();
        try {
            return StateImage.of(
                    Objects.requireNonNull(source.object()), source.context().types());
        } finally {
            source.lock().unlock();
        }
    }
}
