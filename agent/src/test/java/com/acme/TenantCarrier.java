package com.acme;

import dev.reknit.runtime.context.ContextCarrier;

/** Propagates {@link Tenants#TENANT} to other threads. */
public class TenantCarrier implements ContextCarrier {
    @Override
    public Captured capture() {
        String tenant = Tenants.TENANT.get();
        return () -> {
            String before = Tenants.TENANT.get();
            Tenants.TENANT.set(tenant);
            return () -> Tenants.TENANT.set(before);
        };
    }
}
