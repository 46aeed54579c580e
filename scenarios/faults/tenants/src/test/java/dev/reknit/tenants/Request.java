package dev.reknit.tenants;

import dev.reknit.Tenant;
import java.lang.ScopedValue.CallableOp;

/** The context of a call, in a class without policies. */
final class Request {
    @Tenant
    static final ScopedValue<String> TENANT = ScopedValue.newInstance();

    private Request() {}

    static <T, X extends Throwable> T as(String tenant, CallableOp<T, X> call) throws X {
        return tenant.equals("none")
                ? call.call()
                : ScopedValue.where(TENANT, tenant).call(call);
    }

    static String tenant() {
        return TENANT.orElse("none");
    }
}
