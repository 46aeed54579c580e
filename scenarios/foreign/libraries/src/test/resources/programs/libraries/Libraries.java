package com.acme;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.Multimap;
import dev.reknit.Checkpointed;
import dev.reknit.Ephemeral;
import dev.reknit.Journaled;
import dev.reknit.StateCaptureException;
import it.unimi.dsi.fastutil.ints.Int2LongOpenHashMap;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.shelves.Session;
import org.shelves.Watched;

@Checkpointed
public class Libraries extends Holdings {
    private static int charges;

    private final List<Holdings> parts = new ArrayList<>();
    private final Multimap<String, Integer> indexed = ArrayListMultimap.create();

    @Ephemeral
    private final Collection<Integer> view = indexed.get("k");

    private final Int2LongOpenHashMap aliased = new Int2LongOpenHashMap();

    @Ephemeral
    private final Map<Integer, Long> alias = aliased;

    private final Watched watched = new Watched();
    private final Clock clock;
    private final List<Stamped> stamped = new ArrayList<>();
    private final TreeSet<Integer> byRest;

    @Ephemeral
    private transient long lastCall;

    private Object anything;

    Libraries(Clock clock, int divisor) {
        this.clock = clock;
        this.byRest = new TreeSet<>(Comparator.comparing((Integer each) -> each % divisor).thenComparing(each -> each));
    }

    @Journaled
    void step(int i, boolean fails) {
        charges++;
        lastCall = System.nanoTime();
        change(i);
        if (parts.isEmpty()) {
            parts.add(new Holdings());
        }
        parts.get(0).change(i);
        stamped.add(new Stamped(clock));
        byRest.add(i);
        if (fails) {
            throw new ArithmeticException();
        }
    }

    @Journaled
    void stepByAlias(int i, boolean fails) {
        alias.put(0, (long) i);
        Collection<Integer> target = view;
        target.add(i);
        if (fails) {
            throw new ArithmeticException();
        }
    }

    @Journaled
    void keep(Object value) {
        anything = value;
    }

    record Stamped(Clock clock) {}

    /** Rollback alone, without a store. */
    static class Memory {
        @dev.reknit.OwnsState
        private final Holdings holdings = new Holdings();

        @Checkpointed
        void step(int i, boolean fails) {
            holdings.change(i);
            if (fails) {
                throw new ArithmeticException();
            }
        }
    }

    /** Refers to resources, whose infrastructure a rollback must not reach. */
    static class Service {
        private final Session.Lazy lazy;
        private final Session session;

        Service(Session.Lazy lazy, Session session) {
            this.lazy = lazy;
            this.session = session;
        }

        @Checkpointed
        void work() {
            lazy.load();
            session.count();
            throw new ArithmeticException();
        }
    }

    /** The arguments are the first step, the end of the steps, and how to finish. */
    public static void main(String[] arguments) {
        int from = Integer.parseInt(arguments[0]);
        int to = Integer.parseInt(arguments[1]);
        Clock clock = Clock.offset(Clock.systemUTC(), java.time.Duration.ofDays(to));
        Libraries durable = new Libraries(clock, 3);
        expect("replayed calls", charges, 0);
        Memory memory = new Memory();
        Holdings twin = new Holdings();
        for (int i = 0; i < to; i++) {
            int step = i;
            if (i >= from) {
                fail(() -> durable.stepByAlias(step + 9, true));
                durable.compare(twin, i);
                fail(() -> durable.step(step + 9, true));
                durable.compare(twin, i);
                durable.step(i, false);
                durable.stepByAlias(i, false);
            }
            fail(() -> memory.step(step + 9, true));
            memory.step(i, false);
            twin.change(i);
            compare("in memory", memory.holdings, twin);
        }
        durable.compare(twin, to);
        expect("clocks", durable.stamped.stream().allMatch(each -> each.clock() == clock), true);
        System.out.println("checked " + to);
        if (arguments[2].equals("kill")) {
            Runtime.getRuntime().halt(0);
        } else if (arguments[2].equals("more")) {
            durable.checkLimits();
        }
    }

    private void checkLimits() {
        Watched.writes = 0;
        keep("text");
        keep(null);
        System.out.println("an unused library object is written " + Watched.writes + " times");
        reject("a view of a library's internals", indexed.keySet(), "view");
        reject("an undeclared library class", new com.fasterxml.jackson.core.Version(1, 2, 3, "", "", ""), "declare");
        reject("a replaced object", new org.shelves.Replaced(), "collection of the JDK");
        reject("a sentinel", new Object(), "java.lang.Object");
        Session loading = new Session();
        Session counting = new Session();
        fail(new Service(loading.lazy(), counting)::work);
        System.out.println(loading + "; " + counting);
    }

    private void reject(String what, Object value, String reason) {
        try {
            keep(value);
        } catch (StateCaptureException rejected) {
            expect(rejected.getMessage(), rejected.getMessage().contains(reason) && anything == null, true);
            System.out.println(what + " is rejected");
        }
    }

    private void compare(Holdings twin, int steps) {
        compare("root", this, twin);
        if (steps > 0) {
            compare("part", parts.get(0), twin);
        }
        expect("alias", aliased.get(0), Math.max(0L, steps - 1));
        expect("view", indexed.get("k"), Stream.iterate(0, i -> i + 1).limit(steps).toList());
        expect("byRest", List.copyOf(byRest), Stream.of(0, 3, 6, 1, 4, 7, 2, 5).filter(i -> i < steps).toList());
    }

    private static void compare(String place, Holdings actual, Holdings twin) {
        Map<String, String> expected = twin.describe();
        actual.describe().forEach((name, value) -> expect(place + " " + name, value, expected.get(name)));
    }

    private static void expect(String what, Object actual, Object expected) {
        if (!actual.equals(expected)) {
            throw new AssertionError(what + ": " + actual + ", expected " + expected);
        }
    }

    private static void fail(Runnable call) {
        try {
            call.run();
            throw new AssertionError("did not fail");
        } catch (ArithmeticException expected) {
            expect("damage", List.of(expected.getSuppressed()), List.of());
        }
    }
}
