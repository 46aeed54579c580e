package dev.reknit.runtime;

/** The only policy of a method that just declares its idempotency. Its failures need a {@link Run} to be marked. */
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
