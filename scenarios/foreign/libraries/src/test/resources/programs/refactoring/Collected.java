package com.acme;

import com.google.common.collect.Ordering;
import com.google.common.collect.Table;
import com.google.common.collect.TreeBasedTable;
import dev.reknit.Checkpointed;
import dev.reknit.Ephemeral;
import dev.reknit.Journaled;
import java.time.DayOfWeek;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Final fields whose initializer creates another kind of collection, a lock, or nothing at all. */
class Collected {
    static void run() {
        Steps.print("kinds", () -> new Kinds().next());
        Steps.print("constructedKinds", () -> new ConstructedKinds().next());
        Steps.print("unchanged", () -> new Unchanged().next());
        Steps.print("exchanged", () -> new Exchanged().next());
        Steps.print("holder", () -> new Swapped().next());
        Steps.print("constants", () -> new Constants().next());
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
    private final Map<Integer, Integer> view =
            Collections.synchronizedMap(first ? new LinkedHashMap<>() : new TreeMap<>());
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

/** The same code in each release. All writes go through listeners that the constructor has bound. */
@Checkpointed(recoverFinals = true)
class Unchanged {
    private final Set<Integer> nested = new TreeSet<>(new Descending());
    private final Set<Integer> ranked = new TreeSet<>(new Ranked(List.of(3, 2, 1)));
    private final Set<Integer> reversed = new TreeSet<>(Ordering.<Integer>natural().reverse());
    private final Set<Integer> explicit = new TreeSet<>(Ordering.explicit(3, 2, 1));
    private final Page page = new Page(Steps.release, new ArrayList<>());
    private final Optional<List<Integer>> optional = Optional.of(new ArrayList<>());
    private final Map<String, List<Integer>> map =
            Collections.unmodifiableMap(Map.of("a", new ArrayList<>(), "b", new ArrayList<>()));
    private final Copying copying = new Copying(new ArrayList<>());
    private final Set<Cell> cells = Set.of(new Cell("a"), new Cell("b"));
    private final List<Integer> fixed = Arrays.asList(0);

    @Ephemeral
    private final List<Collection<Integer>> bound =
            List.of(nested, ranked, reversed, explicit, page.lines, optional.get(), map.get("b"), copying.lines);

    @Ephemeral
    private final List<Integer> boundFixed = fixed;

    @Ephemeral
    private final List<Cell> boundCells = List.copyOf(cells);

    static class Descending implements Comparator<Integer> {
        private boolean isDescending = true;

        @Override
        public int compare(Integer one, Integer other) {
            return isDescending ? other - one : one - other;
        }
    }

    record Ranked(List<Integer> order) implements Comparator<Integer> {
        @Override
        public int compare(Integer one, Integer other) {
            return order.indexOf(one) - order.indexOf(other);
        }
    }

    record Page(int number, List<Integer> lines) {}

    record Copying(List<Integer> lines) {
        Copying {
            lines = new ArrayList<>(lines);
        }
    }

    static class Cell {
        final String name;
        int uses;

        Cell(String name) {
            this.name = name;
        }
    }

    @Journaled
    String next() {
        bound.forEach(each -> each.add(Steps.release));
        boundCells.forEach(each -> each.uses++);
        boundFixed.set(0, boundFixed.get(0) + 1);
        return List.of(nested, ranked, reversed, explicit, page, optional, map.get("b"), fixed) + " "
                + copying.lines + " " + cells.stream().map(each -> each.uses).toList();
    }
}

/** The second release exchanges each collection for one that can take its contents. */
@Checkpointed(recoverFinals = true)
class Exchanged {
    private final boolean first = true; // 1
    private final boolean first = false; // 2 3
    private final List<Integer> list = first ? new LinkedList<>() : new ArrayList<>();
    private final List<Integer> added = Collections.unmodifiableList(list); // 2 3
    private final List<Integer> wrapped = first ? new ArrayList<>() : Collections.synchronizedList(new ArrayList<>());
    private final List<Integer> unwrapped = first ? Collections.synchronizedList(new ArrayList<>()) : new ArrayList<>();
    private final Set<Integer> concurrent = first ? new HashSet<>() : ConcurrentHashMap.newKeySet();
    private final Set<Integer> lambda = first ? new TreeSet<>() : new TreeSet<>((one, other) -> other - one);
    private final Set<Integer> natural = first ? new TreeSet<>((one, other) -> other - one) : new TreeSet<>();
    private final BlockingQueue<Integer> queue = new ArrayBlockingQueue<>(first ? 1 : 9);
    private final List<Integer> thawed = first ? List.of(1) : new ArrayList<>();
    private final Map<Integer, Integer> map = first ? new HashMap<>() : new ConcurrentHashMap<>();

    @Ephemeral
    private final Set<Integer> keys = map.keySet();

    @Ephemeral
    private final List<Consumer<Integer>> listeners =
            List.of(list::add, wrapped::add, unwrapped::add, concurrent::add, lambda::add, natural::add, queue::add);

    @Journaled
    String next() {
        listeners.forEach(each -> each.accept(Steps.release));
        map.put(Steps.release, 0);
        if (!first) {
            thawed.add(Steps.release);
            keys.retainAll(added); // 2 3
        }
        boolean isThreadSafe =
                !(wrapped instanceof ArrayList) && !(concurrent instanceof HashSet) && map instanceof ConcurrentHashMap;
        return List.of(list, wrapped, unwrapped, concurrent, natural, queue, thawed, keys).stream()
                        .map(Object::toString)
                        .distinct()
                        .toList()
                + " " + lambda + " " + isThreadSafe + " " + (unwrapped instanceof ArrayList);
    }
}

/** An object of another class cannot be filled, so its list is discarded. */
@Checkpointed(recoverFinals = true)
class Swapped {
    private final Basket basket = Steps.release == 1 ? new Basket() : new Crate();

    static class Basket {
        final List<Integer> items = new ArrayList<>();
    }

    static class Crate extends Basket {}

    @Journaled
    String next() {
        basket.items.add(Steps.release);
        return basket.items.toString();
    }
}

/** Static fields hold these objects, or a part of them, but recovery changes none of them. */
@Checkpointed
class Constants {
    private static final String[] NAMES = {"x", "y"};
    private static final Map<String, Integer> LIMITS = Collections.unmodifiableMap(new HashMap<>(Map.of("a", 1)));
    private static final Set<DayOfWeek> DAYS = EnumSet.of(DayOfWeek.MONDAY);

    private final String[] names = NAMES;
    private final Map<String, Integer> limits = LIMITS;
    private final Set<DayOfWeek> days = DAYS;
    private final Table<String, Integer, Integer> table = TreeBasedTable.create();

    @Journaled
    String next() {
        table.put(names[0], Steps.release, limits.get("a"));
        return table + " " + days;
    }
}

/** The saved elements move to the constructed collection. */
@Checkpointed(recoverFinals = true)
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
