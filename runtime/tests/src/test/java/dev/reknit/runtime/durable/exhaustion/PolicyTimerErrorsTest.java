package dev.reknit.runtime.durable.exhaustion;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Idempotent;
import dev.reknit.LeaderOnly;
import dev.reknit.Locked;
import dev.reknit.Probe;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.runtime.lock.LeaseRegistry;
import dev.reknit.runtime.lock.LeaseStore;
import dev.reknit.runtime.redundancy.Members;
import dev.reknit.runtime.time.Clock;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.testkit.RecordedEvents;
import dev.reknit.testkit.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An error in a timer of a policy neither leaves a caller waiting nor stops later calls. */
@Timeout(60)
class PolicyTimerErrorsTest {
    private final VirtualTime time = VirtualTime.autoAdvancing();
    private final AtomicBoolean isShutDown = new AtomicBoolean();
    private final RecordedEvents events = new RecordedEvents();
    private final Environment environment = new Environment(
            time,
            (nanos, task) -> {
                if (isShutDown.get()) {
                    throw new RejectedExecutionException("shut down");
                }
                return time.schedule(nanos, task);
            },
            null);
    private final Environment.Binding binding = environment.bind();
    private final BreakableLeases leases = new BreakableLeases();

    PolicyTimerErrorsTest() {
        environment.add(events);
        LeaseRegistry.of(environment).use(leases);
    }

    @AfterEach
    void close() {
        LeaseRegistry.of(environment).close();
        binding.close();
    }

    /** Throws each of its errors once. */
    private static final class BreakableLeases implements LeaseStore {
        final List<Error> takeErrors = new ArrayList<>();
        final List<Error> renewalErrors = new ArrayList<>();

        @Override
        public Duration length() {
            return Duration.ofSeconds(30);
        }

        @Override
        public Answer take(String name) {
            if (!takeErrors.isEmpty()) {
                throw takeErrors.remove(0);
            }
            return new Answer(1, "this process");
        }

        @Override
        public boolean renew(String name, long token) {
            if (!renewalErrors.isEmpty()) {
                throw renewalErrors.remove(0);
            }
            return true;
        }

        @Override
        public void release(String name, long token) {}

        @Override
        public void close() {}
    }

    interface Node {
        @Probe(interval = 10)
        void ping();
    }

    static final class Search {
        final List<Node> nodes;

        @Redundant(from = "nodes")
        @Idempotent
        Node node;

        Search(Node only) {
            nodes = List.of(only);
        }

        void find() {
            node.ping();
        }
    }

    static final class Client {
        @Retry
        Future<String> fetch(Future<String> answer) {
            return answer;
        }

        @dev.reknit.Timeout(50)
        CompletableFuture<String> ask(CompletableFuture<String> answer) {
            return answer;
        }
    }

    private static void lead() {
        Guard.of("clean", policy(LeaderOnly.class).with(LeaderOnly::value, "cleaner"))
                .run(() -> {});
    }

    @Test
    void schedulerThatWasShutDown_getsItsThreadBackWithoutAnEvent() {
        lead();
        isShutDown.set(true);

        time.advance(Duration.ofSeconds(11));

        assertThat(time.failures()).singleElement().isInstanceOf(RejectedExecutionException.class);
        assertThat(events.withCode(RuntimeCode.BACKGROUND_TASK_FAILED)).isEmpty();
    }

    @Test
    void assertionInARenewal_reachesVirtualTime_andTheLeaseIsKept() {
        AssertionError unexpected = new AssertionError("injected");
        leases.renewalErrors.add(unexpected);
        lead();

        time.advance(Duration.ofMinutes(2));

        assertThat(time.failures()).containsExactly(unexpected);
        assertThat(events.withCode(RuntimeCode.LEASE_LOST)).isEmpty();
    }

    @Test
    void lackOfHeapInThePollOfALock_isRetried() {
        leases.takeErrors.addAll(List.of(new OutOfMemoryError("injected"), new OutOfMemoryError("again")));

        assertThat(Guard.of("send", policy(Locked.class).with(Locked::value, "invoice"))
                        .call(() -> "sent"))
                .isEqualTo("sent");
    }

    @Test
    void otherErrorInThePollOfALock_failsOnlyItsCall() {
        Error missing = new NoClassDefFoundError("injected");
        leases.takeErrors.addAll(List.of(new OutOfMemoryError("injected"), missing));
        Guard guard = Guard.of("send", policy(Locked.class).with(Locked::value, "invoice"));

        assertThatThrownBy(() -> guard.run(() -> {})).isSameAs(missing);
        assertThat(guard.call(() -> "sent")).isEqualTo("sent");
    }

    @Test
    void errorInTheTimerOfATimeout_failsTheCall() {
        Error missing = new NoClassDefFoundError("injected");
        CompletableFuture<String> result = new Client().ask(new CompletableFuture<>() {
            @Override
            public boolean cancel(boolean interrupts) {
                throw missing;
            }
        });

        time.advance(Duration.ofSeconds(1));

        assertThat(result).isDone();
        assertThatThrownBy(result::get).cause().isSameAs(missing);
    }

    @Test
    void errorInThePollOfAPlainFuture_failsTheCall() {
        Error missing = new NoClassDefFoundError("injected");
        FutureTask<String> answer = new FutureTask<>(() -> "page") {
            @Override
            public String get() {
                throw missing;
            }
        };
        Future<String> result = new Client().fetch(answer);

        answer.run();
        time.advance(Duration.ofMinutes(1));

        assertThat(result).isDone();
        assertThatThrownBy(result::get).cause().isSameAs(missing);
    }

    @Test
    void errorInTheFirstReadOfMembers_endsTheWaitOfEveryCaller() {
        AtomicInteger reads = new AtomicInteger();
        try (Members<String> members = Members.of(
                "registry",
                () -> {
                    if (reads.incrementAndGet() == 1) {
                        throw new UndescribedError();
                    }
                    return List.of("a");
                },
                name -> name,
                Duration.ofMinutes(1))) {
            assertThatThrownBy(members::current)
                    .isInstanceOf(IllegalStateException.class)
                    .hasCauseInstanceOf(UndescribedError.class);
            assertThat(members.current()).containsExactly("a");
        }
    }

    /** An error that cannot be described at first, as if the heap were still full. */
    private static final class UndescribedError extends OutOfMemoryError {
        private static final long serialVersionUID = 1;

        private final AtomicBoolean isHeapFull = new AtomicBoolean(true);

        @Override
        public String getMessage() {
            if (isHeapFull.getAndSet(false)) {
                throw new OutOfMemoryError("again");
            }
            return "injected";
        }
    }

    /** Only the system scheduler queues the rounds, so the error comes from the clock. */
    @Test
    @Tag("integration")
    void errorsInRoundsOfProbes_doNotEndThem() throws InterruptedException {
        Thread caller = Thread.currentThread();
        AtomicInteger errors = new AtomicInteger(2);
        Clock clock = new Clock() {
            @Override
            public long nanoTime() {
                if (Thread.currentThread() != caller && errors.getAndDecrement() > 0) {
                    throw new OutOfMemoryError("injected");
                }
                return System.nanoTime();
            }

            @Override
            public void sleep(long nanos) throws InterruptedException {
                SystemTime.INSTANCE.sleep(nanos);
            }
        };
        CountDownLatch probes = new CountDownLatch(5);
        try (Environment.Binding here = new Environment(clock, SystemTime.INSTANCE, null).bind()) {
            Search search = new Search(probes::countDown);
            search.find();

            probes.await();

            search.find();
            assertThat(errors).hasValueLessThan(0);
        }
    }
}
