package dev.reknit.runtime.durable.outbox;

import dev.reknit.runtime.durable.Delivery;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.durable.context.ObjectExtension;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import java.util.Objects;

/** Starts the {@link Delivery} of each outbox when its object is recovered, and drains it before a release. */
public final class OutboxExtension implements ObjectExtension {
    private final DurableObject owner;

    private OutboxExtension(DurableObject owner) {
        this.owner = owner;
    }

    /** Adds the extension to an object, if its class has an outbox. */
    public static void install(DurableObject owner) {
        if (!OutboxFields.of(owner.context().type()).isEmpty()) {
            owner.context().extend(new OutboxExtension(owner));
        }
    }

    @Override
    public void recovered(boolean foundAny) {
        ObjectContext context = owner.context();
        if (!context.store().storage().isStandby()) {
            Object self = Objects.requireNonNull(context.object());
            OutboxFields.of(context.type()).forEach(self, (outbox, field) -> outbox.open(owner, self, field));
        }
    }

    /** Restarts the deliveries after a transaction that was in doubt has been resolved. */
    @Override
    public void resumed() {
        Delivery.of(owner).forEach(Delivery::begin);
    }

    @Override
    public void closing(long deadlineNanos) {
        Delivery.of(owner).forEach(each -> each.stop(deadlineNanos));
    }

    @Override
    public void releasing() {
        Delivery.of(owner).forEach(Delivery::await);
    }

    /** Warns about the messages that remain undelivered. */
    @Override
    public void released() {
        Delivery.opened(owner.context()).forEach(Delivery::tellLeft);
    }
}
