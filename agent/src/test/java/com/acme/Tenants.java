package com.acme;

import dev.reknit.Hedge;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.TimeoutMode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.MDC;

/** Prints the tenant of attempts that run on other threads. */
public class Tenants {
    /** Propagated to other threads by {@link TenantCarrier}. */
    static final ThreadLocal<String> TENANT = ThreadLocal.withInitial(() -> "nobody");

    private final AtomicInteger attempts = new AtomicInteger();

    /** Runs the application. */
    public static void main(String[] args) throws Exception {
        TENANT.set("acme");
        MDC.put("request", "17");
        System.out.println("abandoned: " + new Tenants().abandoned());
        System.out.println("hedged: " + new Tenants().hedged());
        System.out.println(
                "retried: " + new Tenants().retried().toCompletableFuture().get());
        System.out.println("exported: " + Exporter.BEGUN.await(30, TimeUnit.SECONDS));
    }

    private static String whose() {
        return TENANT.get() + " " + MDC.get("request") + " "
                + (Thread.currentThread().getContextClassLoader() == Tenants.class.getClassLoader()) + " "
                + Thread.currentThread().getName().replaceAll("\\d", "");
    }

    @Timeout(value = 30_000, mode = TimeoutMode.ABANDON)
    String abandoned() {
        return whose();
    }

    @Hedge(delay = 1)
    String hedged() throws InterruptedException {
        if (attempts.getAndIncrement() == 0) {
            new CountDownLatch(1).await();
        }
        return whose();
    }

    @Retry(delay = 1, jitter = 0)
    CompletionStage<String> retried() {
        return attempts.getAndIncrement() == 0
                ? CompletableFuture.failedFuture(new IllegalStateException())
                : CompletableFuture.completedFuture(whose());
    }
}
