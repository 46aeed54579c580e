package com.acme;

import dev.reknit.Checkpointed;
import dev.reknit.Ephemeral;
import dev.reknit.Journaled;
import java.time.DayOfWeek;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.IntStream;

/** Final fields whose initializer creates another kind of collection, a lock, or nothing at all. */
class Collected {
    static void run() {
        Steps.print("kinds", () -> new Kinds().next());
        Steps.print("constructedKinds", () -> new ConstructedKinds().next());
        Steps.print("retyped", () -> new Retyped().next());
        Steps.print("narrowed", () -> new Narrowed().next());
        Steps.print("locks", () -> new Locks().next());
        Steps.print("singletons", () -> new Client().next());
    }
}

@Checkpointed(recoverFinals = true)
class Kinds {
    private final boolean first = true; // 1
    private final boolean first = false; // 2 3
    private final Collection<Integer> list = first ? new ArrayList<>() : new TreeSet<>();
    private final Map<Integer, Integer> view = Collections.synchronizedMap(first ? new LinkedHashMap<>() : new HashMap<>());
    private final BlockingQueue<Integer> linked = new LinkedBlockingQueue<>(first ? 9 : 1);
    private final BlockingQueue<Integer> array = new ArrayBlockingQueue<>(first ? 9 : 20);
    private final Set<Integer> reversed = first ? new TreeSet<>() : new TreeSet<>(Comparator.reverseOrder());
    private final Nearest order = new Nearest(first ? 9 : 0);
    private final Set<Integer> nearest = new TreeSet<>(order);
    private final Map<Integer, Integer> used = new LinkedHashMap<>(16, 0.75f, first);
    private final AtomicIntegerArray counts = new AtomicIntegerArray(first ? 1 : 2);

    private final BlockingQueue<Integer> sameQueue = new ArrayBlockingQueue<>(9);
    private final Set<Integer> sameOrder = new TreeSet<>(Collections.reverseOrder(new Nearest(9)));
    private final Map<String, Integer> sameConstant = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    private final BitSet bits = new BitSet();
    private final Set<DayOfWeek> days = EnumSet.noneOf(DayOfWeek.class);

    @Ephemeral
    private final List<Object> bound = List.of(sameQueue, sameOrder, sameConstant, bits, days);

    @Journaled
    String next() {
        for (int value : new int[] {10 - Steps.release, Steps.release}) {
            List.of(list, linked, array, reversed, nearest, sameQueue, sameOrder).forEach(each -> each.add(value));
            view.put(value, 0);
            used.put(value, 0);
        }
        used.get(9);
        counts.incrementAndGet(0);
        bits.set(Steps.release * 100);
        days.add(DayOfWeek.FRIDAY);
        List<Object> now = List.of(sameQueue, sameOrder, sameConstant, bits, days);
        boolean isBound = IntStream.range(0, now.size()).allMatch(i -> now.get(i) == bound.get(i));
        return List.of(
                        list,
                        view.keySet(),
                        linked.remainingCapacity(),
                        array.remainingCapacity(),
                        reversed,
                        nearest,
                        used.keySet(),
                        counts,
                        isBound)
                .toString();
    }
}

class Nearest implements Comparator<Integer> {
    private final int origin;

    Nearest(int origin) {
        this.origin = origin;
    }

    @Override
    public int compare(Integer one, Integer other) {
        return Math.abs(one - origin) - Math.abs(other - origin);
    }
}

/** Without the attribute, the saved elements move to the constructed collection. */
@Checkpointed
class ConstructedKinds {
    private final Collection<Integer> list = Steps.release == 1 ? new ArrayList<>() : new TreeSet<>();

    @Journaled
    String next() {
        list.addAll(List.of(10 - Steps.release, Steps.release));
        return list.toString();
    }
}

@Checkpointed(recoverFinals = true)
class Retyped {
    private final List<Integer> plain = new ArrayList<>(); // 1
    private final Set<Integer> plain = new TreeSet<>(); // 2 3
    private final List<Integer> view = Collections.synchronizedList(new ArrayList<>()); // 1
    private final Set<Integer> view = Collections.synchronizedSet(new LinkedHashSet<>()); // 2 3

    @Journaled
    String next() {
        plain.add(10 - Steps.release);
        view.add(10 - Steps.release);
        return plain + " " + view;
    }
}

@Checkpointed(recoverFinals = true)
class Narrowed {
    private final Object code = "A"; // 1 3
    private final Number code = 0; // 2
    private int uses;

    @Journaled
    String next() {
        return code + " " + ++uses;
    }
}

@Checkpointed(recoverFinals = true)
class Locks {
    private static final Object NONE = new Object();

    private final Object lock = NONE; // 1
    private final Object lock = new Object(); // 2 3
    private final Object shared = new Object(); // 1
    private final Object shared = NONE; // 2 3
    private final Object value = Steps.release == 1 ? "saved" : NONE;
    private int uses;

    @Journaled
    String next() {
        return (lock != null) + " " + (shared == NONE) + " " + value + " " + ++uses;
    }
}

@Checkpointed(recoverFinals = true)
class Client {
    private static final List<String> NAMES = new ArrayList<>();
    private static final int[] NONE = {};

    @Ephemeral // 3
    private final Repo repo = Repo.get();

    private final List<String> names = NAMES; // 1 2
    private final List<String> names = new ArrayList<>(); // 3
    private final Repo.Page page = new Repo.Page();
    private final int[] none = NONE;

    static {
        for (int i = 0; i < Steps.release; i++) {
            Repo.get().rows.put(i, "row");
        }
    }

    @Journaled
    String next() {
        names.add("n" + Steps.release);
        return Repo.get().rows.size() + " " + names + " " + Repo.Page.instances;
    }
}

class Repo {
    final Map<Integer, String> rows = new HashMap<>();

    static Repo get() {
        return repo;
    }

    static Repo repo = new Repo();

    static class Page {
        static int instances;
        int number = ++instances;

        /** The search for static fields must not initialize this class. */
        static class Unused {
            static final Page BLANK = new Page();
        }
    }
}
