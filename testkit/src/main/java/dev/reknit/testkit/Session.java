package dev.reknit.testkit;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.FaultInjection;
import dev.reknit.runtime.PermitSource;
import dev.reknit.runtime.PlanContext;
import dev.reknit.runtime.Policy;
import dev.reknit.runtime.PooledMethod;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.States;
import dev.reknit.runtime.config.Setting;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.event.StoreEvent;
import dev.reknit.runtime.state.VerificationMode;
import dev.reknit.runtime.time.Watch;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The state of one test: its environment, bound to its thread from {@link #begin} to {@link #end}. */
final class Session {
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final List<Class<?>> GIVEN = List.of(
            VirtualTime.class,
            RecordedEvents.class,
            RandomGenerator.class,
            Environment.class,
            Chaos.class,
            Breakers.class);

    private final VirtualTime time;
    private final long seed;
    private final RandomGenerator random;
    private final RecordedEvents events = new RecordedEvents();
    private final Queue<String> brokenListeners = new ConcurrentLinkedQueue<>();
    private final Environment environment;
    private final Chaos chaos;
    private final Breakers breakers;
    private final Environment.Binding binding;
    private final TemporaryStores stores;
    private Environment.@Nullable Binding verification;

    private Session(VirtualTime time, long seed) {
        this.time = time;
        this.seed = seed;
        // Unlike the newer generators, Random may be shared by threads.
        random = new Random(seed);
        environment = new Environment(
                time,
                time,
                random,
                (listener, failure) -> brokenListeners.add(listener.getClass().getName() + ": " + failure));
        environment.add(events);
        chaos = new Chaos(environment, seed);
        breakers = new Breakers(environment);
        environment.inject(new FaultInjection() {
            @Override
            public @Nullable Policy around(PlanContext context) {
                breakers.planned(context);
                return chaos.around(context);
            }

            @Override
            public @Nullable MemberFaults ofMembers(PooledMethod method, Class<?> type) {
                return chaos.ofMembers(method, type);
            }
        });
        stores = new TemporaryStores(environment, Setting::isOfJvm);
        binding = environment.bind();
    }

    static Session begin(VirtualTime time, long seed) {
        return new Session(time, seed);
    }

    /**
     * Stops probes, releases hanging attempts, closes the resources, and restores the thread's previous environment.
     */
    void end() {
        time.discardBackgroundTasks();
        chaos.end();
        try (binding;
                Environment.Binding verifying = verification;
                stores) {
            Reknit.shutdown(environment);
        }
    }

    void verify(boolean withFallbacks) {
        verification = VerificationMode.enable(
                environment, withFallbacks ? VerificationMode.Level.ON : VerificationMode.Level.STRICT);
    }

    /**
     * Fails the test if a verification has failed, since the code under test may have caught the verification error.
     */
    void checkVerified() {
        for (StoreEvent.Noticed each : events.of(StoreEvent.Noticed.class)) {
            if (each.eventCode() == StoreCode.VERIFICATION_FAILED) {
                throw new AssertionError("a call of the test failed its verification", each.failure());
            }
        }
    }

    long seed() {
        return seed;
    }

    /** Returns whether {@link #give} can supply a parameter of this type. */
    static boolean gives(Class<?> type) {
        return GIVEN.contains(type);
    }

    /** Returns the parameter value for a type that {@link #gives} accepts. */
    Object give(Class<?> type) {
        if (type == VirtualTime.class) {
            return time;
        }
        if (type == RecordedEvents.class) {
            return events;
        }
        if (type == Chaos.class) {
            return chaos;
        }
        if (type == Breakers.class) {
            return breakers;
        }
        return type == RandomGenerator.class ? random : environment;
    }

    /** Fails the test if it has leaked anything, such as a scheduled task. */
    void checkNothingLeft() {
        awaitWorkers();
        List<String> left = new ArrayList<>();
        if (!time.pending().isEmpty()) {
            left.add("scheduled tasks, due in " + time.pending() + ": move time, or cancel the calls they belong to");
        }
        if (time.sleepers() > 0) {
            left.add(time.sleepers() + " sleeping threads: move time, or interrupt them");
        }
        if (environment.watch().nearestNanos() != Watch.NEVER) {
            left.add("a call of this thread that was entered and never left");
        }
        if (!time.failures().isEmpty()) {
            left.add("scheduled tasks that threw: " + time.failures());
        }
        if (!brokenListeners.isEmpty()) {
            left.add("listeners that threw: " + brokenListeners);
        }
        int attempts = environment.attemptsOnOwnThreads();
        if (attempts > 0) {
            left.add(attempts + " attempts that still run on worker threads: let them finish");
        }
        for (States.Entry<PermitSource> each : environment.states().leasing()) {
            left.add(each.state().leased() + " permits of " + each
                    + " that were not released: finish the calls that hold them");
        }
        if (!chaos.unmatched().isEmpty()) {
            left.add("faults that matched no call: " + chaos.unmatched());
        }
        if (!breakers.unmatched().isEmpty()) {
            left.add("breakers that matched no call: " + breakers.unmatched());
        }
        if (!left.isEmpty()) {
            throw new AssertionError("the test left behind " + String.join("; ", left)
                    + ". If that is intended: @ReknitTest(leakCheck = false)");
        }
    }

    /**
     * Gives attempts on worker threads a moment to end, such as interrupted ones and late votes. An attempt cancels its
     * timers only after it has ended.
     */
    private void awaitWorkers() {
        long began = System.nanoTime();
        while ((environment.attemptsOnOwnThreads() > 0 || !time.pending().isEmpty())
                && System.nanoTime() - began < TIMEOUT_NANOS) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
    }
}
