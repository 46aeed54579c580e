package com.acme;

import com.google.common.collect.*;
import dev.reknit.*;
import dev.reknit.runtime.durable.*;
import java.math.BigDecimal;
import java.time.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.*;
import org.other.Tally;
import org.strange.Strangers;

/** Changes durable objects. Each case returns its state, so a second run shows what was recovered. */
public class Stores {
    public static Object run(String name) throws Exception {
        return switch (name) {
            case "transfer" -> {
                transfer(account("ann"), account("bob"), 30);
                Calls.outcome(() -> transfer(account("ann"), account("bob"), Long.MAX_VALUE / 2));
                yield run("balances");
            }
            case "balances" -> account("ann").cents() + " " + account("bob").cents();
            case "forever" -> {
                while (true) {
                    System.out.println(transfer(account("ann"), account("bob"), 1));
                }
            }
            case "values" -> commitAndRollBack(new Values()::change);
            case "views" -> commitAndRollBack(new Views()::change);
            case "sorted" -> commitAndRollBack(new Sorted()::change);
            case "holders" -> commitAndRollBack(new Holders()::change);
            case "library" -> commitAndRollBack(new Library()::change);
            case "guava" -> commitAndRollBack(new Guava()::change);
            case "commands" -> new Commands().add(new Line("tea", 2, Set.of("hot")));
            case "keptByObject", "keptByLambda", "returnedByLambda" -> Cells.run(new Cells(), name);
            case "outbox" -> Mails.run();
            case "unregistered" -> {
                Holder holder = new Holder();
                yield List.of(holder.isEmpty(), Calls.outcome(() -> holder.set(Strangers.counter())), holder.isEmpty());
            }
            default -> throw new IllegalArgumentException(name);
        };
    }

    static String commitAndRollBack(Function<Boolean, String> change) {
        change.apply(false);
        return Calls.outcome(() -> change.apply(true)) + " " + change.apply(false);
    }

    static String result(boolean fails, Object... values) {
        if (fails) {
            throw new ArithmeticException();
        }
        return Arrays.deepToString(values);
    }

    static Account account(String owner) {
        return Checkpoints.get(Account.class, owner);
    }

    @Atomic
    static long transfer(Account from, Account to, long cents) {
        to.add(cents);
        from.add(-cents);
        return to.cents();
    }
}

@Checkpointed(every = 50)
class Account {
    @Key
    private final String owner;

    private long cents;

    Account(String owner) {
        this.owner = owner;
    }

    @Journaled
    void add(long more) {
        cents += more;
        if (cents < Integer.MIN_VALUE) {
            throw new IllegalStateException("overdrawn");
        }
    }

    long cents() {
        return cents;
    }
}

record Line(String article, int count, Set<String> tags) {
    Line {
        tags = Set.copyOf(tags);
    }
}

class Node {
    int depth;
    Node[] next;
}

@Checkpointed(recoverFinals = true)
class Values {
    private final Map<Line, BigDecimal> prices = new LinkedHashMap<>();
    private final Map<DayOfWeek, LocalDate> days = new EnumMap<>(DayOfWeek.class);
    private final Map<Month, String> unused = new EnumMap<>(Month.class);
    private final Set<List<Integer>> lists = new HashSet<>();
    private final List<UUID> ids = Collections.synchronizedList(new ArrayList<>());
    private final Random random = new Random(1);
    private Node node = new Node();

    @Journaled
    String change(boolean fails) {
        Node top = new Node();
        top.depth = node.depth + 1;
        top.next = new Node[] {node};
        node = top;
        prices.merge(new Line("tea", 1, Set.of("hot")), BigDecimal.TEN, BigDecimal::add);
        days.put(DayOfWeek.of(top.depth), LocalDate.EPOCH);
        lists.add(new ArrayList<>(List.of(top.depth)));
        ids.add(new UUID(0, random.nextInt(100)));
        return Stores.result(fails, top.depth, prices, days, unused, lists, ids);
    }
}

@Checkpointed
class Views {
    private Map<String, Object> map = new TreeMap<>();
    private Set<Integer> keys = ConcurrentHashMap.newKeySet();
    private List<Integer> fixed = Arrays.asList(0, 0);

    @Journaled
    String change(boolean fails) {
        keys.add(keys.size());
        fixed.set(0, keys.size());
        map.putIfAbsent("list", Collections.unmodifiableList(List.of(1)));
        map.putIfAbsent("set", Collections.unmodifiableSet(new HashSet<>(Set.of(Month.MAY))));
        map.putIfAbsent("single", Collections.singletonList(LocalDate.EPOCH));
        return Stores.result(fails, map, keys, fixed);
    }
}

@Checkpointed
class Sorted {
    private static final Comparator<String> BY_LENGTH = Comparator.comparing(String::length);

    private Set<String> nullable = new TreeSet<>(Comparator.nullsFirst(Comparator.<String>reverseOrder()));
    private List<Set<String>> sets = new ArrayList<>();

    @Journaled
    String change(boolean fails) {
        sets.add(new TreeSet<>(BY_LENGTH));
        sets.get(0).add("x".repeat(sets.size()));
        nullable.add("n" + sets.size());
        return Stores.result(fails, nullable, sets);
    }
}

@Checkpointed
class Holders {
    private Queue<Integer> queue = new ArrayBlockingQueue<>(20, true);
    private Properties properties = new Properties();
    private java.sql.Timestamp time = new java.sql.Timestamp(0);
    private StringBuilder text = new StringBuilder();

    @Journaled
    String change(boolean fails) {
        queue.add(queue.size());
        properties.setProperty("a", text.append('x').toString());
        time.setNanos(time.getNanos() + 1);
        return Stores.result(fails, queue, properties, time.getNanos());
    }
}

@Checkpointed
class Library {
    private Tally tally = new Tally();
    private List<Tally> more = new ArrayList<>();

    @Journaled
    String change(boolean fails) {
        tally.add();
        more.add(Tally.doubling());
        more.forEach(Tally::add);
        return Stores.result(fails, tally, more);
    }
}

@Checkpointed
class Guava {
    private Multimap<String, Integer> map = ArrayListMultimap.create();
    private List<Integer> list = List.of();

    @Journaled
    String change(boolean fails) {
        map.put("a", list.size());
        list = ImmutableList.copyOf(map.values());
        return Stores.result(fails, map, list);
    }
}

@Checkpointed(journal = JournalMode.CALLS)
class Commands {
    private int count;

    @Journaled
    int add(Line line) {
        return count += line.count();
    }
}

@Checkpointed(recoverFinals = true)
class Cells {
    private final int[] cells = new int[3];

    @Ephemeral
    private final IntSupplier object = Strangers.objectThatKeeps(cells);

    @Ephemeral
    private final IntSupplier lambda = Strangers.lambdaThatKeeps(cells);

    static String run(Cells self, String writer) {
        self.change(writer, false);
        if (!writer.equals("returnedByLambda")) {
            Calls.outcome(() -> self.change(writer, true));
        }
        return Arrays.toString(self.copy());
    }

    int[] copy() {
        return cells.clone();
    }

    @Journaled
    String change(String writer, boolean fails) {
        switch (writer) {
            case "keptByObject" -> object.getAsInt();
            case "keptByLambda" -> lambda.getAsInt();
            default -> Strangers.increment(() -> cells);
        }
        return Stores.result(fails);
    }
}

@Checkpointed(recoverFinals = true)
class Mails {
    private static final BlockingQueue<Integer> SENT = new LinkedBlockingQueue<>();

    private final Outbox<Integer> outbox = new Outbox<>(SENT::add);
    private int count;

    static int run() throws InterruptedException {
        int number = new Mails().send();
        while (SENT.take() != number) {
            // The message of an earlier run may be delivered again.
        }
        return number;
    }

    @Journaled
    int send() {
        outbox.add(++count);
        return count;
    }
}

@Checkpointed
class Holder {
    private Object value;

    @Journaled
    boolean set(Object other) {
        value = other;
        return true;
    }

    boolean isEmpty() {
        return value == null;
    }
}
