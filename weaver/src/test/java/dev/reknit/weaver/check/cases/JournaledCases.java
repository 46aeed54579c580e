package dev.reknit.weaver.check.cases;

import com.acme.Library;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.reknit.Checkpointed;
import dev.reknit.Ephemeral;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.Timeout;
import dev.reknit.TimeoutMode;
import java.io.File;
import java.net.Socket;
import java.sql.Timestamp;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Right and wrong uses of {@link Journaled}. */
final class JournaledCases {
    private JournaledCases() {}

    static class Undurable {
        @Key
        @Expect("error: @Key: is on a field of a class that is not @Checkpointed at class level; annotate"
                + " the class, or remove this")
        private final String name = "";

        @Journaled
        @Expect("error: @Journaled: is on a method of a class that is not @Checkpointed at class level, so"
                + " its objects are in no store; annotate the class")
        void change() {}
    }

    @Checkpointed
    static class Base<T> {
        @Journaled
        void save(T value) {}

        @Journaled
        void again() {}

        @Journaled
        void meant() {}
    }

    static class Heir extends Base<String> {
        @Override
        @Expect("error: @Journaled: not applied: it is on"
                + " dev.reknit.weaver.check.cases.JournaledCases$Base.save(Object), which this overrides, so"
                + " it does not cover the changes made here; annotate this method, too, or give it"
                + " @Checkpointed if that is intended")
        void save(String value) {}

        @Override
        @Journaled
        void again() {}

        @Override
        @Checkpointed
        void meant() {}
    }

    @Checkpointed
    static class Journal {
        private int count;

        @Journaled
        @Expect("error: @Journaled: is static, so there is no object that it changes; make it an instance method")
        static void ofClass() {}

        @Journaled
        @Expect("warning: @Journaled: calls wait(), and blocks the journaled calls on the object that"
                + " could notify it; wait before, in a method that is not journaled")
        synchronized void locked() throws InterruptedException {
            while (count == 0) {
                wait();
            }
        }

        @Journaled(version = 0)
        @Expect("error: @Journaled.version = 0: is out of range; allowed: 1 or more")
        void versioned() {}

        @Journaled
        @Checkpointed(arguments = true)
        @Expect("error: @Journaled: cannot be combined with @Checkpointed on the method: a call that"
                + " throws is rolled back, whatever it threw; remove @Checkpointed from the method")
        void both(List<String> names) {}

        @Journaled
        @Expect({
            "error: @Journaled: argument 1 is a java.util.function.Supplier, which is code and cannot"
                    + " be saved; pass its data instead",
            "error: @Journaled: argument 2 is a java.lang.Runnable, which is code and cannot be saved;"
                    + " pass its data instead",
            "error: @Journaled: argument 4 is a java.util.concurrent.locks.ReentrantLock, which is not"
                    + " data, so it cannot be saved; change parameter 4",
            "error: @Journaled: argument 3[] is a java.net.Socket, which holds an external resource, so it cannot be"
                    + " saved; change parameter 3"
        })
        void arguments(Supplier<String> code, Runnable more, List<Socket> sockets, ReentrantLock lock) {}

        @Journaled
        @Expect({
            "warning: @Journaled: argument 1 is a java.util.Comparator<java.lang.String>, and a lambda, which is code, cannot"
                    + " be saved; have a class of your own implement it, or change parameter 1",
            "error: @Journaled: argument 2 is a java.util.stream.IntStream, which has a position in data that cannot be read"
                    + " twice, so it cannot be saved; change parameter 2",
            "warning: @Journaled: argument 3[] is a java.lang.Runnable, and a lambda, which is code, cannot be saved; have a"
                    + " class of your own implement it, or change parameter 3"
        })
        void lambdas(Comparator<String> order, IntStream numbers, Runnable[] tasks) {}

        @Journaled
        void twice(int one) {}

        @Journaled
        @Expect(
                "error: @Journaled.name = \"twice\": is also the name of JournaledCases$Journal.twice(int) in the journal, with the same"
                        + " version; give one of them another name")
        void twice(long one) {}

        @Journaled
        @Timeout(mode = TimeoutMode.ABANDON)
        @Expect("error: @Timeout.mode = ABANDON: cannot be combined with @Checkpointed: the abandoned"
                + " attempt would keep changing the state that is being restored; use INTERRUPT")
        void abandoned() {}

        @Expect("warning: @Checkpointed: writes count, and is not @Journaled as others are: its changes"
                + " become durable only with the next journaled call or checkpoint; annotate it, too")
        void unwritten() {
            count++;
        }
    }

    @Checkpointed
    @Expect("warning: @Checkpointed: uses Clock.offset(clock, duration), which returns a different"
            + " value when the call is replayed; read the value in the caller, and pass it as an argument")
    static class Helped {
        private long time;

        @Journaled
        void change() {
            time = time();
        }

        private static long time() {
            return Clock.offset(Clock.systemUTC(), Duration.ofHours(1)).millis();
        }
    }

    @Checkpointed
    static class Customers {
        private final Map<String, Integer> points = new HashMap<>();

        int points(String name) {
            return points.getOrDefault(name, 0);
        }
    }

    @Checkpointed
    static class Served {
        private transient IntSupplier prices = () -> 1;
        private transient Clock clock = Clock.systemUTC();
        private long value;

        @Journaled
        @Expect("warning: @Journaled: uses fields that are not saved (prices), and does so again when the"
                + " call is replayed after a crash, before the object's @AfterRecovery; let the caller do"
                + " that, or use @Atomic in place of @Journaled, which saves values and is never replayed")
        void ask() {
            value = prices.getAsInt();
        }

        @Journaled
        @Expect("warning: @Journaled: reaches files, and does so again when the call is replayed after a"
                + " crash; let the caller do that, or use an Outbox")
        void measure(String file) {
            value = new File(file).length();
        }

        @Journaled
        void stamp() {
            value = clock.millis();
        }

        @Journaled
        void onlyCompute(String file, String day) {
            value = new File(file).getName().length()
                    + Timestamp.valueOf(day + " 00:00:00").getNanos();
        }
    }

    @Checkpointed
    static class Lottery {
        private final Map<Player, String> players = new HashMap<>();
        private final Map<Prize, String> prizes = new HashMap<>();
        private final Map<Prize, String> ranked = new EnumMap<>(Prize.class);
        private final Set<Prize> left = EnumSet.allOf(Prize.class);
        private final Set<Player> waiting = new LinkedHashSet<>();
        private final Map<Lot, String> lots = new HashMap<>();
        private String drawn = "";

        static class Player {}

        enum Prize {
            FIRST
        }

        record Lot(int number) {}

        @Journaled
        @Expect("warning: @Journaled: may iterate over players, whose keys do not override hashCode, so"
                + " that a HashMap or HashSet has another order in each process: the call is saved as"
                + " values, and replicas may differ; use a LinkedHashMap, LinkedHashSet or EnumMap")
        void drawPlayer() {
            drawn = players.values().iterator().next();
        }

        @Journaled
        @Expect("warning: @Journaled: may iterate over prizes, whose keys do not override hashCode, so"
                + " that a HashMap or HashSet has another order in each process: the call is saved as"
                + " values, and replicas may differ; use a LinkedHashMap, LinkedHashSet or EnumMap")
        void drawPrize() {
            prizes.forEach((prize, text) -> drawn = text);
        }

        @Journaled
        void drawInOrder() {
            drawn = ranked.get(left.iterator().next()) + waiting.iterator().next();
        }

        @Journaled
        void drawLot() {
            drawn = lots.values().iterator().next();
        }

        @Journaled
        void lookUp() {
            drawn = prizes.get(Prize.FIRST);
        }
    }

    @Checkpointed
    static class Rota {
        private static final Set<String> DAYS = Set.of("Monday", "Tuesday");

        private final Map<String, Integer> hours = Map.of("early", 6, "late", 14);
        private final Set<String> only = Set.of("one");
        private final Map<String, String> staff = new TreeMap<>();
        private final List<String> turns = new ArrayList<>();

        @Journaled
        @Expect("warning: @Journaled: iterates over DAYS: a Set.of or Map.of has another order in each"
                + " process, so the call is saved as values, and replicas may differ; use a List.of,"
                + " LinkedHashSet or TreeMap")
        void byLoop() {
            for (String each : DAYS) {
                turns.add(each);
            }
        }

        @Journaled
        @Expect("warning: @Journaled: iterates over hours: a Set.of or Map.of has another order in each"
                + " process, so the call is saved as values, and replicas may differ; use a List.of,"
                + " LinkedHashSet or TreeMap")
        void byLambda() {
            hours.forEach((name, from) -> turns.add(name));
        }

        @Journaled
        @Expect("warning: @Journaled: iterates over hours: a Set.of or Map.of has another order in each"
                + " process, so the call is saved as values, and replicas may differ; use a List.of,"
                + " LinkedHashSet or TreeMap")
        void byCopyOfAView() {
            turns.addAll(hours.keySet());
        }

        @Journaled
        @Expect("warning: @Journaled: iterates over Set.of(…): a Set.of or Map.of has another order in"
                + " each process, so the call is saved as values, and replicas may differ; use a List.of,"
                + " LinkedHashSet or TreeMap")
        void madeInPlace(String one, String other) {
            turns.add(Set.of(one, other).iterator().next());
        }

        @Journaled
        void onlyAsked(String day) {
            if (DAYS.contains(day) && hours.get("early") > 0) {
                staff.forEach((name, place) -> turns.add(name));
            }
        }

        @Journaled
        void sorted() {
            turns.addAll(new TreeMap<>(hours).keySet());
        }

        @Journaled
        void ofOneElement() {
            turns.addAll(only);
        }
    }

    static class Numbers {
        static final int STEP = 2;
        static int last;

        static int next() {
            return last += STEP;
        }
    }

    @Checkpointed
    static class Tickets {
        private static final Map<String, String> NAMES = Map.of();
        private static int next;

        private final Map<Integer, String> texts = new TreeMap<>();
        private final @Ephemeral Customers customers = new Customers();
        private int count;

        @Journaled
        @Expect("warning: @Journaled: uses the static field Tickets.next, which is not part of the object"
                + " and may hold something else when the call is replayed; make it a field of the object, or"
                + " pass the value as an argument")
        void open(String text) {
            texts.put(++next, text);
        }

        @Journaled
        @Expect("warning: @Journaled: uses the static field Numbers.last, which is not part of the object"
                + " and may hold something else when the call is replayed; make it a field of the object, or"
                + " pass the value as an argument")
        void openLater(List<String> all) {
            all.forEach(each -> put(Numbers.next(), each));
        }

        @Journaled
        @Expect("warning: @Journaled: calls Customers.points(…), of another durable object, which may"
                + " return a different value, or change twice, when the call is replayed; read the value in"
                + " the caller, and pass it as an argument, or change both in an @Atomic method")
        void note(String name) {
            put(customers.points(name), name);
        }

        @Journaled
        @Expect({
            "warning: @Journaled: constructs a Customers, another durable object, which may already"
                    + " exist, or be deleted, when the call is replayed; let the caller construct it, or use an"
                    + " @Atomic method",
            "warning: @Journaled: uses Customers.points, of another durable object, which may return a"
                    + " different value, or change twice, when the call is replayed; read the value in the"
                    + " caller, and pass it as an argument, or change both in an @Atomic method"
        })
        void welcome(String name) {
            new Customers().points.put(name, 1);
        }

        private void put(int number, String text) {
            texts.put(number, text);
        }

        @Journaled
        void ordinary(String name, Color color) {
            assert name != null;
            switch (color) {
                case RED -> count += Numbers.STEP;
                default -> texts.put(count(), NAMES.getOrDefault(name, String.format("%s", name)));
            }
        }

        int count() {
            return count;
        }
    }

    enum Color {
        RED,
        BLUE
    }

    @Checkpointed
    static class JournalBelow extends Journal {
        @Journaled
        @Expect(
                "error: @Journaled.name = \"twice\": is also the name of JournaledCases$Journal.twice(int) in the journal, with the same"
                        + " version; give one of them another name")
        void twice(String one) {}

        @Journaled(version = 0)
        @Expect("error: @Journaled.version = 0: is out of range; allowed: 1 or more")
        @Override
        void versioned() {}
    }

    @Checkpointed
    static class Hidden<T> {
        @Journaled
        public void add(int one) {}

        @Journaled
        public void take(T one) {}
    }

    /** The compiler gives it a bridge for each public method that it inherits. */
    @Checkpointed
    public static class Shown extends Hidden<String> {
        @Journaled
        @Expect(
                "error: @Journaled.name = \"add\": is also the name of JournaledCases$Hidden.add(int) in the journal, with the same"
                        + " version; give one of them another name")
        public void add(String one) {}

        @Journaled
        @Override
        public void take(String one) {}
    }

    @Checkpointed
    public static class BelowShown extends Shown {
        @Journaled
        @Override
        public void take(String one) {}
    }

    @Checkpointed
    static class WithHelpers {
        private static final Random DICE = new Random();

        private long last;

        @Journaled
        @Expect("warning: @Journaled: uses the static field WithHelpers.DICE, which is not part of the"
                + " object and may hold something else when the call is replayed; make it a field of the"
                + " object, or pass the value as an argument")
        void roll() {
            last = DICE.nextInt();
        }

        @Journaled
        @Expect("warning: @Journaled: uses the static field Counters.IDS, which is not part of the object"
                + " and may hold something else when the call is replayed; make it a field of the object, or"
                + " pass the value as an argument")
        void byFinalCounter() {
            last = Counters.id();
        }

        @Journaled
        @Expect("warning: @Journaled: uses the static field Counters.last, which is not part of the object"
                + " and may hold something else when the call is replayed; make it a field of the object, or"
                + " pass the value as an argument")
        void byCounter() {
            last = Counters.next();
        }

        @Journaled
        @Expect("warning: @Journaled: reads a system property in WithHelpers, which may differ when the"
                + " call is replayed; let the caller read it, and pass the result")
        void byProperty() {
            last = Long.getLong("first", 0);
        }

        @Journaled
        @Expect("warning: @Journaled: reads a system property in Counters, which may differ when the call"
                + " is replayed; let the caller read it, and pass the result")
        void byPropertyOfAHelper() {
            last = Counters.prefix().length();
        }

        @Journaled
        @Expect("warning: @Journaled: uses ThreadLocalRandom.current() in Counters, which returns a"
                + " different value when the call is replayed; read the value in the caller, and pass it as"
                + " an argument")
        void byChance() {
            last = Counters.any();
        }

        @Journaled
        @Expect("warning: @Journaled: uses the static field Counters.USER, which is not part of the object"
                + " and may hold something else when the call is replayed; make it a field of the object, or"
                + " pass the value as an argument")
        void byThread() {
            last = Counters.user().length();
        }

        @Journaled
        @Expect("warning: @Journaled: uses the static field Counters.chosenFormat, which is not part of"
                + " the object and may hold something else when the call is replayed; make it a field of the"
                + " object, or pass the value as an argument")
        void byFormatThatIsNotFinal() {
            last = Counters.chosenFormat.get().format(last).length();
        }

        @Journaled
        void byConstant() {
            last += Counters.name(1).length();
        }
    }

    @Checkpointed
    static class WithLibraries {
        private long last;

        @Journaled
        @Expect("warning: @Journaled: uses Library.token(…), which may read a random source. Libraries are not"
                + " recorded, so it may return a different value when the call is replayed; read the value"
                + " in the caller, and pass it as an argument")
        void byChance() {
            last = Library.token();
        }

        @Journaled
        @Expect("warning: @Journaled: uses Library.now(…), which may read the time. Libraries are not"
                + " recorded, so it may return a different value when the call is replayed; read the value"
                + " in the caller, and pass it as an argument")
        void byClockBehindAnInterface() {
            last = Library.now();
        }

        @Journaled
        @Expect("warning: @Journaled: uses Library.serial(…), which may read the time. Libraries are not"
                + " recorded, so it may return a different value when the call is replayed; read the value"
                + " in the caller, and pass it as an argument")
        void byLambdaOfAConstant() {
            last = Library.serial();
        }

        @Journaled
        @Expect("warning: @Journaled: uses new Stamp(…), which may read the time. Libraries are not"
                + " recorded, so it may return a different value when the call is replayed; read the value"
                + " in the caller, and pass it as an argument")
        void byConstructor() {
            last = new Library.Stamp().millis();
        }

        @Journaled
        @Expect("warning: @Journaled: uses Library.token(…), which may read a random source. Libraries are not"
                + " recorded, so it may return a different value when the call is replayed; read the value"
                + " in the caller, and pass it as an argument")
        void byHelper() {
            last = Tokens.next();
        }

        @Journaled
        void byOwnGenerator() {
            last = Library.token(new Random());
        }

        @Journaled
        void byWhatOnlyLogsTheTime() {
            Library.log();
            last = Library.twice(last);
        }

        @Journaled
        void byMapperWithASeed() {
            last = new ObjectMapper().hashCode();
        }
    }

    @Checkpointed
    static class WithThreads {
        private double sum;

        @Journaled
        @Expect("warning: @Journaled: reads a random source, and hands work to other threads by"
                + " IntStream.parallel(…). Their inputs are not recorded, and differ when the call is"
                + " replayed; read the value in this thread")
        void draw() {
            sum = IntStream.range(0, 9)
                    .parallel()
                    .mapToDouble(any -> Math.random() + Math.random())
                    .sum();
        }

        @Journaled
        void compute() {
            sum = IntStream.range(0, 9).parallel().sum();
        }
    }

    static final class Tokens {
        private Tokens() {}

        static long next() {
            return Library.token();
        }
    }
}
