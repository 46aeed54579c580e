package dev.reknit.runtime;

import dev.reknit.runtime.internal.TicketTransfer;

/**
 * The only policy of a method that declares its idempotency and nothing else. It gives the method a plan, without which
 * a non-idempotent call could not mark its enclosing calls as unsafe to repeat.
 */
final class IdempotencyCheck implements Policy {
    @Override
    public String name() {
        return "Idempotent";
    }

    @Override
    public TicketTransfer transfer() {
        return TicketTransfer.PLAIN;
    }

    @Override
    public Layer around(Run run, long ticket) {
        return () -> Layer.PASS;
    }
}
