package dev.reknit.migration;

import dev.reknit.runtime.time.Scheduler.Cancellable;
import dev.reknit.testkit.VirtualTime;
import io.github.resilience4j.common.CompositeCustomizer;
import io.github.resilience4j.common.circuitbreaker.configuration.CircuitBreakerConfigCustomizer;
import io.github.resilience4j.retry.internal.RetryImpl;
import io.github.resilience4j.spring6.retry.configure.RetryAspect;
import io.github.resilience4j.spring6.timelimiter.configure.TimeLimiterAspect;
import java.lang.reflect.Field;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Delayed;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.springframework.aop.interceptor.ExposeInvocationInterceptor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cloud.circuitbreaker.resilience4j.Resilience4JCircuitBreakerFactory;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** Puts Resilience4j, Reactor and Spring Cloud's factory on virtual time, until it is closed. */
public final class PeerTime implements AutoCloseable {
    /** The bean class that an application needs for this. */
    static final String BEAN = "class Clocks extends dev.reknit.migration.PeerTime.Breakers {}\n";

    private static final ThreadLocal<Object> INVOCATION = invocationOfProxy();

    private static volatile VirtualTime time;

    PeerTime(VirtualTime virtual) {
        time = virtual;
        RetryImpl.setSleepFunction(millis -> virtual.sleep(TimeUnit.MILLISECONDS.toNanos(millis)));
        Schedulers.setFactory(new Schedulers.Factory() {
            @Override
            public Scheduler newParallel(int parallelism, ThreadFactory threads) {
                return Schedulers.fromExecutorService(new Tasks());
            }
        });
    }

    /** Replaces the executors of an application. The aspects have no setter for theirs. */
    void applyTo(Example peer) throws ReflectiveOperationException {
        replace(peer.bean(RetryAspect.class), "retryExecutorService");
        replace(peer.bean(TimeLimiterAspect.class), "timeLimiterExecutorService");
        Resilience4JCircuitBreakerFactory factory = peer.bean(Resilience4JCircuitBreakerFactory.class);
        factory.configureExecutorService(new Tasks());
        factory.configureGroupExecutorService(group -> new Tasks());
    }

    private static void replace(Object aspect, String name) throws ReflectiveOperationException {
        Field executor = aspect.getClass().getDeclaredField(name);
        executor.setAccessible(true);
        executor.set(aspect, new Tasks());
    }

    @SuppressWarnings("unchecked")
    private static ThreadLocal<Object> invocationOfProxy() {
        try {
            Field current = ExposeInvocationInterceptor.class.getDeclaredField("invocation");
            current.setAccessible(true);
            return (ThreadLocal<Object>) current.get(null);
        } catch (ReflectiveOperationException changed) {
            throw new AssertionError(changed);
        }
    }

    @Override
    public void close() {
        RetryImpl.setSleepFunction(Thread::sleep);
        Schedulers.resetFactory();
    }

    /** Gives every breaker the virtual clock. */
    public static class Breakers implements BeanPostProcessor {
        @Override
        public Object postProcessAfterInitialization(Object bean, String name) {
            return name.equals("compositeCircuitBreakerCustomizer") ? customizer() : bean;
        }

        private static CompositeCustomizer<CircuitBreakerConfigCustomizer> customizer() {
            Clock clock = new Ticking();
            return new CompositeCustomizer<>(List.of()) {
                @Override
                public Optional<CircuitBreakerConfigCustomizer> getCustomizer(String name) {
                    return Optional.of(CircuitBreakerConfigCustomizer.of(
                            name,
                            builder -> builder.clock(clock)
                                    .currentTimestampFunction(
                                            unused -> time.now().toNanos(), TimeUnit.NANOSECONDS)));
                }
            };
        }
    }

    /** Like a real clock, it never shows the same instant twice. */
    private static final class Ticking extends Clock {
        private final AtomicLong reads = new AtomicLong();

        @Override
        public Instant instant() {
            return time.instant().plusNanos(reads.incrementAndGet());
        }

        @Override
        public ZoneId getZone() {
            return ZoneOffset.UTC;
        }

        @Override
        public Clock withZone(ZoneId zone) {
            return this;
        }
    }

    /** An executor without threads. A scheduled task runs when time advances, a submitted one when it is awaited. */
    private static final class Tasks extends ScheduledThreadPoolExecutor {
        Tasks() {
            super(0);
        }

        @Override
        public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
            return schedule(Executors.callable(task), delay, unit);
        }

        @Override
        public <V> ScheduledFuture<V> schedule(Callable<V> task, long delay, TimeUnit unit) {
            // Resilience4j's retry of a rejected future fails on a thread that lacks the invocation of the proxy.
            Object invocation = INVOCATION.get();
            Task<V> scheduled = new Task<>(() -> {
                INVOCATION.set(invocation);
                try {
                    return task.call();
                } finally {
                    INVOCATION.remove();
                }
            });
            time.schedule(unit.toNanos(delay), scheduled);
            return scheduled;
        }

        @Override
        public <V> Future<V> submit(Callable<V> task) {
            return new Task<>(task);
        }
    }

    private static final class Task<V> extends FutureTask<V> implements ScheduledFuture<V> {
        Task(Callable<V> work) {
            super(work);
        }

        @Override
        public V get() throws InterruptedException, ExecutionException {
            run();
            return super.get();
        }

        @Override
        public V get(long limit, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
            Thread waiting = Thread.currentThread();
            AtomicBoolean late = new AtomicBoolean();
            Cancellable timer = time.schedule(unit.toNanos(limit), () -> {
                late.set(true);
                waiting.interrupt();
            });
            run();
            timer.cancel();
            if (late.get()) {
                throw new TimeoutException();
            }
            return super.get();
        }

        @Override
        public boolean cancel(boolean interrupt) {
            return super.cancel(false); // The thread that runs a task is the test's.
        }

        @Override
        public long getDelay(TimeUnit unit) {
            throw new UnsupportedOperationException();
        }

        @Override
        public int compareTo(Delayed other) {
            throw new UnsupportedOperationException();
        }
    }
}
