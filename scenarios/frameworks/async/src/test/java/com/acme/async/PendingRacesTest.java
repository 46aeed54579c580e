package com.acme.async;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.BulkheadException;
import dev.reknit.runtime.Environment;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The outcome of a pending attempt, the caller's cancellation and the timeout race on threads of their own. The seed
 * selects which of them occur, and which occur while the work is still starting on the caller's thread.
 */
@ReknitTest(manual = true)
class PendingRacesTest {
    private static final long SEED = Long.getLong("reknit.seed", System.nanoTime());
    private static final int ROUNDS =
            Integer.getInteger("reknit.rounds", Boolean.getBoolean("reknit.slow") ? 20_000 : 300);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** Stands for the caller's context, since no other thread has this loader. */
    private static final ClassLoader CALLERS = new ClassLoader(PendingRacesTest.class.getClassLoader()) {};

    private final ExecutorService threads = Executors.newFixedThreadPool(3, task -> {
        Thread thread = new Thread(task);
        thread.setContextClassLoader(PendingRacesTest.class.getClassLoader());
        return thread;
    });

    @AfterEach
    void stopThreads() {
        threads.shutdownNow();
    }

    @ParameterizedTest
    @EnumSource
    void outcomeCancellationAndTimeoutRace_noPermitOrContextIsLost(Pending type, VirtualTime time) {
        System.out.println("reknit.seed=" + SEED);
        Random random = new Random(SEED);
        for (int round = 0; round < ROUNDS; round++) {
            String place = "seed " + SEED + ", round " + round;
            race(type, random, time, place);
            assertOnePermitIsFree(type, place);
            assertThat(time.pending()).as(place).isEmpty();
            assertThat(time.failures()).as(place).isEmpty();
        }
    }

    private void race(Pending type, Random random, VirtualTime time, String place) {
        Call call = new Call();
        Value value = new Value();
        AtomicBoolean isAnswered = new AtomicBoolean();
        boolean fails = random.nextBoolean();
        boolean cancels = random.nextBoolean();
        List<Runnable> events = new ArrayList<>();
        if (random.nextInt(4) > 0) {
            events.add(
                    fails
                            ? () -> call.first.completeExceptionally(new IOException("reset"))
                            : () -> isAnswered.set(call.first.complete(value)));
        }
        if (cancels) {
            events.add(() -> call.cancel.run());
        }
        if (random.nextBoolean()) {
            events.add(() -> time.advance(TIMEOUT));
        }
        Collections.shuffle(events, random);
        int early = type == Pending.STAGE || random.nextBoolean() ? 0 : random.nextInt(events.size() + 1);
        call.whileStarting = () -> {
            call.isStarting = true;
            runTogether(events.subList(0, early), random);
            call.isStarting = false;
        };

        call.make(type);
        runTogether(events.subList(early, events.size()), random);
        // End what the race has left running. The first attempt may cause a retry.
        call.first.complete(new Value());
        time.advance(Duration.ZERO);
        call.attempts.forEach(each -> each.complete(new Value()));
        time.advance(TIMEOUT);

        assertThat(call.faults).as(place).isEmpty();
        assertThat(call.attempts).as(place).hasSizeBetween(1, 2);
        assertThat(call.outcomes).as(place).hasSizeBetween(cancels ? 0 : 1, 1);
        if (!cancels) { // A future's cancel() also runs the dependents that another thread's completion has released.
            assertThat(call.hadContextAtOutcome).as(place).isTrue();
        }
        boolean isDelivered = call.outcomes.contains(value);
        if (isDelivered || (isAnswered.get() && type == Pending.STAGE)) {
            assertThat(value.closes).as(place).hasValue(isDelivered ? 0 : 1);
        }
    }

    /** The first call is admitted, and the second is not. */
    private static void assertOnePermitIsFree(Pending type, String place) {
        Call admitted = new Call();
        Call rejected = new Call();
        Value value = new Value();
        admitted.make(type);
        rejected.make(type);
        admitted.first.complete(value);

        assertThat(admitted.outcomes).as(place).containsExactly(value);
        assertThat(rejected.outcomes).as(place).singleElement().isInstanceOf(BulkheadException.class);
    }

    private void runTogether(List<Runnable> events, Random random) {
        AtomicInteger missing = new AtomicInteger(events.size());
        List<CompletableFuture<Void>> running = new ArrayList<>();
        for (Runnable each : events) {
            int spins = random.nextInt(200);
            running.add(CompletableFuture.runAsync(
                    () -> {
                        missing.decrementAndGet();
                        // The wait is limited, since there may be fewer processors than threads.
                        for (int i = 0; i < 5_000 && missing.get() > 0; i++) {
                            Thread.onSpinWait();
                        }
                        for (int i = 0; i < spins; i++) {
                            Thread.onSpinWait();
                        }
                        each.run();
                    },
                    threads));
        }
        running.forEach(each -> each.orTimeout(1, MINUTES).join());
    }

    private static final class Value implements Closeable {
        final AtomicInteger closes = new AtomicInteger();

        @Override
        public void close() {
            closes.incrementAndGet();
        }
    }

    /** One call, which supplies and records its attempts. */
    private static final class Call implements Supplier<CompletableFuture<Closeable>> {
        final Environment environment = Environment.current();
        final List<CompletableFuture<Closeable>> attempts = new CopyOnWriteArrayList<>();
        final List<Object> outcomes = new CopyOnWriteArrayList<>();
        final List<String> faults = new CopyOnWriteArrayList<>();
        volatile Runnable cancel = () -> {};
        volatile Runnable whileStarting = () -> {};
        volatile boolean isStarting;
        volatile boolean hadContextAtOutcome;

        /** The first attempt, which holds up the subscription once that is registered. */
        final CompletableFuture<Closeable> first = new CompletableFuture<>() {
            @Override
            public <U> CompletableFuture<U> handle(BiFunction<? super Closeable, Throwable, ? extends U> action) {
                return holdUp(super.handle(action));
            }

            @Override
            public CompletableFuture<Closeable> whenComplete(BiConsumer<? super Closeable, ? super Throwable> action) {
                return holdUp(super.whenComplete(action));
            }

            /** Work that ignores its cancellation still has an outcome. */
            @Override
            public boolean cancel(boolean mayInterruptIfRunning) {
                return false;
            }
        };

        private <T> T holdUp(T dependent) {
            Runnable action = whileStarting;
            whileStarting = () -> {};
            action.run();
            return dependent;
        }

        void make(Pending type) {
            ClassLoader before = Thread.currentThread().getContextClassLoader();
            Thread.currentThread().setContextClassLoader(CALLERS);
            try {
                type.call(new RacedClient(this), action -> cancel = action, (value, failure) -> {
                    hadContextAtOutcome = hasContext();
                    outcomes.add(failure == null ? value : failure);
                });
            } finally {
                Thread.currentThread().setContextClassLoader(before);
            }
        }

        @Override
        public CompletableFuture<Closeable> get() {
            if (!hasContext()) {
                faults.add("an attempt lacks the context");
            }
            if (isStarting) {
                faults.add("a retry has begun while the first attempt was starting");
            }
            attempts.add(attempts.isEmpty() ? first : new CompletableFuture<>());
            return attempts.get(attempts.size() - 1);
        }

        private boolean hasContext() {
            return Thread.currentThread().getContextClassLoader() == CALLERS && Environment.current() == environment;
        }
    }
}
