package dev.reknit.samples.assistant;

import dev.reknit.Tenant;
import dev.reknit.runtime.durable.Checkpoints;

/** The customer for whom a thread works. */
final class Tenants {

    @Tenant
    static final ScopedValue<String> CURRENT = ScopedValue.newInstance();

    private Tenants() {}

    static Account account() {
        return Checkpoints.get(Account.class, CURRENT.get());
    }
}
