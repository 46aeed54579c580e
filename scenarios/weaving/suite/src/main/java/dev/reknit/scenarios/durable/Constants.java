package dev.reknit.scenarios.durable;

import java.util.UUID;
import java.util.function.Supplier;

/** Helpers of journaled methods that are reached through constants, so no call site names them. */
final class Constants {
    static final Supplier<String> LAMBDA = () -> UUID.randomUUID().toString();
    static final Supplier<UUID> REFERENCE = UUID::randomUUID;

    private Constants() {}
}
