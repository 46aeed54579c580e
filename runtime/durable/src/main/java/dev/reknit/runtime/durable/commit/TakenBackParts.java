package dev.reknit.runtime.durable.commit;

import dev.reknit.runtime.durable.lifecycle.DurableObject;

/**
 * Checkpoints do not wait for calls on other objects, so one may have a part as such a call has left it for a moment. If that call fails, the log gets the part as
 * it is again, before the caller hears of the failure. Safe for use by several threads.
 */
public final class TakenBackParts {
    private final DurableObject durable;

    /** Whether a checkpoint was taken since that was done last. */
    private volatile boolean due;

    public TakenBackParts(DurableObject durable) {
        this.durable = durable;
    }

    /** Called with the object's lock, before the state is read. */
    public void checkpointTaken() {
        if (!due) {
            due = true;
        }
    }

    /** Such a call has failed, and its thread has no scope open any more. Does not throw. */
    public void save() {
        if (!due || !durable.saves() || durable.replicas() != null) {
            return;
        }
        try {
            boolean isLogged = durable.betweenCalls(() -> {
                durable.calls().flush();
                durable.referred().save(false);
                due = false;
                return true;
            });
            if (isLogged) {
                durable.store().store().awaitDurable(durable.log().last());
            }
        } catch (RuntimeException | VirtualMachineError unsafe) {
            durable.store().failed(durable, unsafe);
        }
    }
}
