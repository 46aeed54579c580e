package dev.reknit.benchmarks.startup;

import org.aspectj.lang.ProceedingJoinPoint;
import org.aspectj.lang.annotation.Around;
import org.aspectj.lang.annotation.Aspect;

/** An aspect whose around advice on annotated methods only proceeds. */
@Aspect
public final class NoOpAspect {
    /** Creates the aspect. Called by AspectJ. */
    public NoOpAspect() {}

    /** Makes the call. */
    @Around("execution(@dev.reknit.Retry * generated..*.*(..))")
    public Object around(ProceedingJoinPoint call) throws Throwable {
        return call.proceed();
    }
}
