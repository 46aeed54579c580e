package dev.reknit.cluster;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import net.bytebuddy.agent.ByteBuddyAgent;
import org.jetbrains.kotlinx.lincheck.Actor;
import org.jetbrains.kotlinx.lincheck.execution.ExecutionResult;
import org.jetbrains.kotlinx.lincheck.execution.ExecutionScenario;
import org.jetbrains.kotlinx.lincheck.execution.HBClock;
import org.jetbrains.kotlinx.lincheck.execution.ResultWithClock;
import org.jetbrains.kotlinx.lincheck.util.LincheckResult;
import org.jetbrains.kotlinx.lincheck.util.ValueResult;
import org.jetbrains.kotlinx.lincheck.util.VoidResult;
import org.jetbrains.lincheck.datastructures.verifier.LinearizabilityVerifier;
import org.jetbrains.lincheck.jvm.agent.InstrumentationStrategy;
import org.jetbrains.lincheck.jvm.agent.LincheckInstrumentation;

/**
 * What clients have asked, what they were answered, and what came before what. Lincheck's verifier says whether one object could have answered so. Safe for use by several threads.
 */
final class History {
    /** Instead of an amount: removes the object, so that the sum starts from zero. */
    static final int REMOVE = -1;

    static {
        beginVerifying();
    }

    private final AtomicLong moments = new AtomicLong();
    private final List<Call> calls = new ArrayList<>();

    /** The verifier counts on what is there where Lincheck runs the calls itself. Nothing is instrumented here. */
    private static void beginVerifying() {
        try {
            LincheckInstrumentation lincheck = LincheckInstrumentation.INSTANCE;
            lincheck.attachJavaAgentDynamically(ByteBuddyAgent.install());
            lincheck.appendBootstrapJarToClassLoaderSearch();
            Field strategy = LincheckInstrumentation.class.getDeclaredField("instrumentationStrategy");
            strategy.setAccessible(true);
            strategy.set(lincheck, InstrumentationStrategy.EAGER);
        } catch (ReflectiveOperationException changed) {
            throw new AssertionError(changed);
        }
    }

    /** What there is one of: the sum of all amounts. */
    public static final class Sum {
        private int sum;

        /** Adds an amount, and returns the sum. */
        public int add(int amount) {
            sum = amount == REMOVE ? 0 : sum + amount;
            return sum;
        }

        /** The same where nobody knows the answer. */
        public void addUnanswered(int amount) {
            add(amount);
        }

        /** The sum. */
        public int get() {
            return sum;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Sum that && that.sum == sum;
        }

        @Override
        public int hashCode() {
            return sum;
        }
    }

    /** {@code end}: none for a call that was never answered, which may be made at any time. */
    private record Call(Actor actor, LincheckResult result, long begin, long end) {}

    /** Notes a call that adds an amount. */
    int add(int amount, Callable<Integer> call) throws Exception {
        long begin = moments.incrementAndGet();
        int sum = call.call();
        note(new Call(actor("add", amount), new ValueResult(sum), begin, moments.incrementAndGet()));
        return sum;
    }

    /** Notes that nobody has answered a call, which began at a {@link #moment}. */
    void unanswered(int amount, long began) {
        note(new Call(actor("addUnanswered", amount), VoidResult.INSTANCE, began, Long.MAX_VALUE));
    }

    long moment() {
        return moments.incrementAndGet();
    }

    /** Notes a call that reads the sum. */
    int get(Callable<Integer> call) throws Exception {
        long begin = moments.incrementAndGet();
        int sum = call.call();
        note(new Call(actor("get"), new ValueResult(sum), begin, moments.incrementAndGet()));
        return sum;
    }

    private synchronized void note(Call call) {
        calls.add(call);
    }

    private static Actor actor(String name, Object... arguments) {
        try {
            Method method = arguments.length == 0 ? Sum.class.getMethod(name) : Sum.class.getMethod(name, int.class);
            return new Actor(method, List.of(arguments));
        } catch (NoSuchMethodException impossible) {
            throw new AssertionError(impossible);
        }
    }

    synchronized int size() {
        return calls.size();
    }

    /** Whether one object could have given all answers. */
    synchronized boolean isLinearizable() {
        List<List<Call>> threads = threads();
        List<List<Actor>> actors = new ArrayList<>();
        List<List<ResultWithClock>> results = new ArrayList<>();
        for (List<Call> each : threads) {
            actors.add(each.stream().map(Call::actor).toList());
            results.add(each.stream()
                    .map(call -> new ResultWithClock(call.result, clock(call, threads)))
                    .toList());
        }
        return new LinearizabilityVerifier(Sum.class)
                .verifyResults(
                        new ExecutionScenario(List.of(), actors, List.of(), null),
                        new ExecutionResult(List.of(), results, List.of()));
    }

    /** Calls that did not overlap, one after the other. */
    private List<List<Call>> threads() {
        List<List<Call>> threads = new ArrayList<>();
        calls.sort(Comparator.comparing(Call::begin));
        for (Call each : calls) {
            List<Call> free = threads.stream()
                    .filter(thread -> thread.get(thread.size() - 1).end < each.begin)
                    .findFirst()
                    .orElse(null);
            if (free == null) {
                free = new ArrayList<>();
                threads.add(free);
            }
            free.add(each);
        }
        return threads;
    }

    /** How many calls of each thread were answered before a call began. */
    private static HBClock clock(Call call, List<List<Call>> threads) {
        return new HBClock(threads.stream()
                .mapToInt(thread -> (int)
                        thread.stream().filter(each -> each.end < call.begin).count())
                .toArray());
    }
}
