package dev.reknit.runtime;

/** The only policy of a method that just declares its idempotency. It has a plan so that it marks the enclosing calls. */
final class IdempotencyCheck implements Policy {
    @Override
    public String name() {
        return "Idempotent";
    }

    @Override
    public Layer around(Run run, long ticket) {
        return () -> Layer.PASS;
    }
}
