package dev.reknit.runtime.durable;

import dev.reknit.RefusedCallException;
import dev.reknit.runtime.context.Tenants;
import dev.reknit.runtime.journal.commands.JournalOwner;
import dev.reknit.runtime.state.UndoLog;

/**
 * The stored form of a message that was added to an {@link Outbox} for a tenant.
 *
 * @param declaringClass has the field of the tenant
 * @hidden Internal; not part of the API.
 */
public record TenantMessage(Object message, String tenant, String declaringClass) {
    static TenantMessage of(Object message, String tenant, UndoLog log) {
        if (JournalOwner.isInCommand() && log.transaction() == null) {
            throw new RefusedCallException(
                    "An outbox was given " + message.getClass().getName()
                            + " for a tenant, which the replay of a logged call would lack. Annotate the method with @Atomic,"
                            + " or remove journal = CALLS from its class");
        }
        return new TenantMessage(message, tenant, Tenants.declaringClass());
    }
}
