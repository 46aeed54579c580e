package dev.reknit.runtime.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.CheckpointDeadlockException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.time.Clock;
import dev.reknit.runtime.time.SystemTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Calls that wait for their object's lock while their thread holds other locks. If the call that holds the object waits
 * for the caller's monitor and has changed nothing yet, it lets the caller go first. Any other cycle is a deadlock,
 * which fails the waiting call.
 */
@Timeout(60)
class LockWaitTest {
    private final Plain account = new Plain();

    /** A checkpointed method. */
    private static void call(Plain object, Runnable body) {
        Scope scope = Plain.GATE.open(object, null);
        try {
            body.run();
        } catch (Throwable failure) {
            scope.failed(failure);
            throw failure;
        }
        scope.succeeded();
    }

    private void add(int amount) {
        synchronized (account) {
            account.number(account.number() + amount);
        }
    }

    /** A second thread with a recognizable name. */
    private static final class Other {
        private final AtomicReference<Thread> thread = new AtomicReference<>();
        private final CompletableFuture<Void> end;

        Other(Runnable task) {
            end = CompletableFuture.runAsync(task, each -> {
                Thread created = new Thread(each, "other thread");
                thread.set(created);
                created.start();
            });
        }

        void awaitState(Thread.State state) {
            while (thread.get().getState() != state) {
                assertThat(end).as("ended before it was " + state).isNotDone();
                Thread.onSpinWait();
            }
        }

        void join() throws Exception {
            end.get(20, TimeUnit.SECONDS);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void callerHoldsTheMonitor_blockedCallWithoutChangesYields(boolean fails) throws Exception {
        Other other;
        synchronized (account) {
            other = new Other(() -> call(account, () -> {
                add(1);
                if (fails) {
                    throw new IllegalStateException("after all");
                }
            }));
            other.awaitState(Thread.State.BLOCKED);
            call(account, () -> call(account, () -> account.number(5)));
            assertThatThrownBy(() -> call(account, () -> {
                        account.number(7);
                        throw new IllegalStateException("rolled back");
                    }))
                    .hasMessage("rolled back");
            assertThat(account.number()).isEqualTo(5);
        }
        if (fails) {
            assertThatThrownBy(other::join).hasMessageContaining("after all");
        } else {
            other.join();
        }
        assertThat(account.number()).isEqualTo(fails ? 5 : 6);
        assertThat(InstanceLock.of(account).isLocked()).isFalse();
    }

    @Test
    void callerHoldsTheMonitor_blockedCallWithChangesIsADeadlock_andTheOuterCallRollsBack() throws Exception {
        Plain outer = new Plain();
        Other other;
        synchronized (account) {
            other = new Other(() -> call(account, () -> {
                account.number(0);
                add(1);
            }));
            other.awaitState(Thread.State.BLOCKED);
            assertThatThrownBy(() -> call(outer, () -> {
                        outer.number(1);
                        call(account, () -> account.number(5));
                    }))
                    .isInstanceOf(CheckpointDeadlockException.class)
                    .hasMessageContaining(
                            "which is held by thread other thread, which waits for " + Plain.class.getName() + "@");
        }
        other.join();
        assertThat(outer.number()).isZero();
        assertThat(account.number()).isEqualTo(1);
    }

    /** An application lock, which runs a task while it is held. */
    private interface Held {
        void hold(Runnable task);

        private static Held by(Lock lock) {
            return task -> {
                lock.lock();
                try {
                    task.run();
                } finally {
                    lock.unlock();
                }
            };
        }
    }

    static Stream<Held> otherLocks() {
        Object monitor = new Object();
        return Stream.of(
                task -> {
                    synchronized (monitor) {
                        task.run();
                    }
                },
                Held.by(new ReentrantLock()),
                Held.by(new ReentrantReadWriteLock().writeLock()));
    }

    @ParameterizedTest
    @MethodSource("otherLocks")
    void cycleThroughAnApplicationLock_isDetectedByTheThreadThatWaitsForTheObject(Held lock) throws Exception {
        CountDownLatch entered = new CountDownLatch(1);
        List<Other> others = new ArrayList<>();
        lock.hold(() -> {
            others.add(new Other(() -> call(account, () -> {
                account.number(3);
                entered.countDown();
                lock.hold(() -> account.number(4));
            })));
            assertThatThrownBy(() -> {
                        entered.await();
                        call(account, () -> account.number(5));
                    })
                    .isInstanceOf(CheckpointDeadlockException.class)
                    .hasMessageContaining("Plain.call() waits for Plain@")
                    .hasMessageContaining("which is held by thread other thread, which waits for ");
        });
        others.get(0).join();
        assertThat(account.number()).isEqualTo(4);
    }

    @Test
    void ownerAwaitsANotification_monitorHolderCanEnterAndNotify() throws Exception {
        Other other = new Other(() -> call(account, () -> {
            synchronized (account) {
                while (account.number() == 0) {
                    try {
                        account.wait();
                    } catch (InterruptedException e) {
                        throw new IllegalStateException(e);
                    }
                }
                account.number(account.number() + 10);
            }
        }));
        other.awaitState(Thread.State.WAITING);
        Plain.GATE.approach(account);
        synchronized (account) {
            call(account, () -> {
                account.number(1);
                account.notifyAll();
            });
        }
        other.join();
        assertThat(account.number()).isEqualTo(11);
    }

    @Test
    void ownerWithChangesAwaitsANotification_notifierGetsADeadlockException() throws Exception {
        CountDownLatch told = new CountDownLatch(1);
        Other other = new Other(() -> call(account, () -> {
            account.number(1);
            synchronized (account) {
                while (told.getCount() > 0) {
                    try {
                        account.wait();
                    } catch (InterruptedException e) {
                        throw new IllegalStateException(e);
                    }
                }
            }
        }));
        other.awaitState(Thread.State.WAITING);
        Plain.GATE.approach(account);
        synchronized (account) {
            assertThatThrownBy(() -> call(account, () -> account.number(2)))
                    .isInstanceOf(CheckpointDeadlockException.class)
                    .hasMessageContaining("which is in wait() on " + Plain.class.getName() + "@");
            told.countDown();
            account.notifyAll();
        }
        other.join();
        assertThat(account.number()).isEqualTo(1);
    }

    /** A thread that holds another lock only briefly makes progress, so there is no deadlock. */
    @Test
    void eightThreadsWithAllKindsOfLocks_reportNoDeadlock() throws Exception {
        int threads = 8;
        int rounds = 2_000;
        Lock lock = new ReentrantLock();
        CyclicBarrier start = new CyclicBarrier(threads);
        List<Other> all = new ArrayList<>();
        for (int i = 0; i < threads; i++) {
            int kind = i % 4;
            all.add(new Other(() -> {
                try {
                    start.await();
                } catch (Exception e) {
                    throw new IllegalStateException(e);
                }
                for (int round = 0; round < rounds; round++) {
                    switch (kind) {
                        case 0 -> call(account, () -> add(1));
                        case 1 -> {
                            synchronized (account) {
                                call(account, () -> add(1));
                            }
                        }
                        case 2 -> {
                            Plain.GATE.approach(account);
                            synchronized (account) {
                                call(account, () -> add(1));
                            }
                        }
                        default ->
                            call(account, () -> {
                                lock.lock();
                                try {
                                    add(1);
                                } finally {
                                    lock.unlock();
                                }
                            });
                    }
                }
            }));
        }
        for (Other each : all) {
            each.join();
        }
        assertThat(account.number()).isEqualTo(threads * rounds);
    }

    private static Clock clock(LongSupplier time) {
        return new Clock() {
            @Override
            public long nanoTime() {
                return time.getAsLong();
            }

            @Override
            public void sleep(long nanos) {
                throw new AssertionError("nobody sleeps");
            }
        };
    }

    /** Each reading advances the clock by one second. */
    @Test
    void blockedVirtualThreadWithChanges_isSuspectedOfDeadlockAfterADelay() throws Exception {
        AtomicReference<Thread> other = new AtomicReference<>();
        CountDownLatch end = new CountDownLatch(1);
        Runnable task = () -> {
            other.set(Thread.currentThread());
            call(account, () -> {
                account.number(1);
                add(1);
            });
            end.countDown();
        };
        AtomicLong seconds = new AtomicLong();
        Environment environment = new Environment(
                clock(() -> TimeUnit.SECONDS.toNanos(seconds.incrementAndGet())), SystemTime.INSTANCE, null);
        synchronized (account) {
            Thread.startVirtualThread(task);
            while (other.get() == null || other.get().getState() != Thread.State.BLOCKED) {
                Thread.onSpinWait();
            }
            try (Environment.Binding ignored = environment.bind()) {
                assertThatThrownBy(() -> call(account, () -> account.number(5)))
                        .isInstanceOf(CheckpointDeadlockException.class)
                        .hasMessageContaining("which has been blocked for 10 s, most likely by this thread");
            }
        }
        end.await();
        assertThat(account.number()).isEqualTo(2);
    }

    @Test
    void longWait_isReportedOnce() throws Exception {
        AtomicLong now = new AtomicLong();
        Environment environment = new Environment(clock(now::get), SystemTime.INSTANCE, null);
        List<Event.CallWaits> told = new ArrayList<>();
        CountDownLatch heard = new CountDownLatch(1);
        environment.add(event -> {
            if (event instanceof Event.CallWaits waits) {
                told.add(waits);
                heard.countDown();
            }
        });
        Other[] other = new Other[1];
        call(account, () -> {
            other[0] = new Other(() -> {
                try (Environment.Binding ignored = environment.bind()) {
                    call(account, () -> account.number(1));
                }
            });
            while (!InstanceLock.of(account).hasQueuedThreads()) {
                Thread.onSpinWait();
            }
            now.set(TimeUnit.SECONDS.toNanos(12));
            try {
                heard.await();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        });
        other[0].join();
        assertThat(told).singleElement().satisfies(waits -> {
            assertThat(waits.object()).startsWith("Plain@");
            assertThat(waits.holder())
                    .startsWith("thread " + Thread.currentThread().getName() + ", WAITING at ");
            assertThat(waits.waitedNanos()).isEqualTo(TimeUnit.SECONDS.toNanos(12));
        });
    }
}
