package io.smallrye.faulttolerance;

import jakarta.annotation.Priority;
import jakarta.interceptor.AroundInvoke;
import jakarta.interceptor.Interceptor;
import jakarta.interceptor.InvocationContext;
import org.eclipse.microprofile.faulttolerance.Retry;

/** Stands for the interceptor of another implementation, which is recognized by its package. */
@Retry
@Interceptor
@Priority(1)
public class OtherInterceptor {
    @AroundInvoke
    Object intercept(InvocationContext invocation) throws Exception {
        return invocation.proceed();
    }
}
