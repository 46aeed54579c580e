package dev.reknit.weaver.check.cases;

import dev.reknit.AfterRecovery;
import dev.reknit.Checkpointed;
import dev.reknit.Ephemeral;
import dev.reknit.FormerNames;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.Recover;
import java.io.FileInputStream;
import java.net.Socket;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.ListIterator;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.Spliterator;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Right and wrong uses of {@link Checkpointed} on classes, {@link Key} and {@link FormerNames}. */
final class DurableCases {
    private DurableCases() {}

    enum Color {
        RED
    }

    @Checkpointed(
            name = "right",
            store = "fast",
            every = 1,
            interval = Checkpointed.AUTO,
            keep = 1,
            recover = Recover.MANUAL)
    static class Right {
        @Key
        private final UUID id = UUID.randomUUID();

        private int count;

        @Journaled
        void change(int by, String why, List<Color> colors) {
            count += by;
        }

        @Journaled(name = "change", version = 2)
        private void changed(long by) {
            count += (int) by;
        }

        int count() {
            return count;
        }
    }

    @Checkpointed(every = -1, interval = -2, keep = 0, store = " ")
    @Expect({
        "error: @Checkpointed.every = -1: is out of range; allowed: 0 or more",
        "error: @Checkpointed.interval = -2: is out of range; allowed: 0 or more, Checkpointed.AUTO",
        "error: @Checkpointed.keep = 0: is out of range; allowed: 1 or more",
        "error: @Checkpointed.store = \" \": is not a valid name; name a store, as"
                + " reknit.store.<name>.folder does, or leave it out; allowed: the name of a store"
    })
    static class Ranges {}

    @SuppressWarnings("ImmutableEnumChecker")
    enum Size {
        SMALL("s");

        private final List<String> buyers = new ArrayList<>();
        private final List<String> names = List.of("small");
        private String label;
        private int sold;
        private transient int asked;

        Size(String label) {
            this.label = label;
        }

        String ask() {
            return label + names + buyers + asked++;
        }
    }

    static final class Group {
        static final Group ALL = new Group();

        final List<String> members = new ArrayList<>();
    }

    static final class Status {
        static final Status OPEN = new Status();

        final List<String> next = List.of("closed");
    }

    static final class Node {
        static final Node NIL = new Node();

        private Node next = NIL;

        Node next() {
            return next;
        }
    }

    static class Locked {
        private final transient ReentrantLock lock = new ReentrantLock(System.nanoTime() > 0);
    }

    static class LockedAccount extends Locked {
        private transient int tries = Runtime.version().feature();
        private transient int initialized = 3;
        private transient int hash;
        private @Ephemeral int reads = 1;
    }

    static class LockedAgain extends Locked {
        @AfterRecovery
        void wake() {}
    }

    static class LockedTill extends Locked {}

    @Checkpointed
    @Expect("warning: @Checkpointed: may refer to a"
            + " dev.reknit.weaver.check.cases.DurableCases$LockedAccount, which is recovered without its"
            + " constructor, and so without lock, tries; set transient fields in a method with"
            + " @AfterRecovery, or make them @Ephemeral if null or 0 will do")
    static class WithTransientFields {
        private final transient ReentrantLock own = new ReentrantLock();
        private final List<LockedAccount> accounts = new ArrayList<>();
        private final List<LockedAgain> others = new ArrayList<>();
        private final LockedAccount first = new LockedAccount();
        private final LockedTill till = new LockedTill();
    }

    @Checkpointed
    @Expect({
        "warning: @Checkpointed: may refer to"
                + " dev.reknit.weaver.check.cases.DurableCases$Group.ALL, of which only the name is saved,"
                + " so that changes of members are neither saved nor rolled back; keep that in the durable"
                + " object, or mark it @Ephemeral",
        "warning: @Checkpointed: may refer to dev.reknit.weaver.check.cases.DurableCases$Node.NIL,"
                + " which is recovered as a copy that does not equal it, since its class has fields that are not final;"
                + " use null or a field of the durable object in its place; or, to save a"
                + " constant that never changes by its name, add to reknit.properties on the class path:"
                + " reknit/constants = dev.reknit.weaver.check.cases.DurableCases$Node.NIL",
        "warning: @Checkpointed: may refer to"
                + " dev.reknit.weaver.check.cases.DurableCases$Size.SMALL, of which only the name is saved,"
                + " so that changes of buyers, sold are neither saved nor rolled back; keep that in the"
                + " durable object, or mark it @Ephemeral"
    })
    static class WithConstants {
        private final List<Size> sizes = new ArrayList<>();
        private final List<Group> groups = new ArrayList<>();
        private final List<Status> states = new ArrayList<>();
        private final List<Node> nodes = new ArrayList<>();

        int sell() {
            return sizes.get(0).sold++ + groups.size() + states.size() + nodes.size();
        }
    }

    @Checkpointed
    @Expect("error: @Checkpointed: has a constructor that writes limit after this(…), when the saved"
            + " state is already recovered; pass it to the constructor that is called, and write it there")
    static class Constructed {
        private final Constructed other;
        private int limit;

        Constructed(Constructed other) {
            this.other = other == null ? null : new Constructed(null);
            this.limit = 1;
        }

        Constructed(int limit) {
            this(new Constructed(null));
            this.limit = limit;
        }
    }

    @Checkpointed(intervalUnit = ChronoUnit.HOURS)
    @Expect(
            "warning: @Checkpointed.intervalUnit = HOURS: is the unit of the default interval = 0; write interval as well")
    static class Unit {}

    @Checkpointed(restoreOn = {})
    @Expect("error: @Checkpointed.restoreOn = {}: is empty, so the policy never applies; list classes"
            + " or remove it; allowed: one or more classes")
    static class Nothing {}

    static class OnMethods {
        @Checkpointed(
                name = "n",
                store = "s",
                every = 1,
                interval = 2,
                intervalUnit = ChronoUnit.HOURS,
                keep = 3,
                recover = Recover.AUTO)
        @Expect({
            "error: @Checkpointed.name = \"n\": applies to objects, not to calls; move it to the"
                    + " annotation of the class, or remove it; allowed: restoreOn, skipOn, arguments",
            "error: @Checkpointed.store = \"s\": applies to objects, not to calls; move it to the"
                    + " annotation of the class, or remove it; allowed: restoreOn, skipOn, arguments",
            "error: @Checkpointed.every = 1: applies to objects, not to calls; move it to the"
                    + " annotation of the class, or remove it; allowed: restoreOn, skipOn, arguments",
            "error: @Checkpointed.interval = 2: applies to objects, not to calls; move it to the"
                    + " annotation of the class, or remove it; allowed: restoreOn, skipOn, arguments",
            "error: @Checkpointed.intervalUnit = HOURS: applies to objects, not to calls; move it to"
                    + " the annotation of the class, or remove it; allowed: restoreOn, skipOn, arguments",
            "error: @Checkpointed.keep = 3: applies to objects, not to calls; move it to the"
                    + " annotation of the class, or remove it; allowed: restoreOn, skipOn, arguments",
            "error: @Checkpointed.recover = AUTO: applies to objects, not to calls; move it to the"
                    + " annotation of the class, or remove it; allowed: restoreOn, skipOn, arguments"
        })
        void change() {}
    }

    @Checkpointed(readOnly = true)
    @Expect("error: @Checkpointed.readOnly = true: applies to single methods; move it to those that only read;"
            + " allowed: false")
    static class ReadOnlyClass {
        private int count;
    }

    @Checkpointed
    static class ReadOnlyMethods {
        private int count;

        @Checkpointed(readOnly = true)
        int right() {
            return count;
        }
    }

    static class ReadOnlyButNotDurable {
        private int count;

        @Checkpointed(readOnly = true)
        @Expect("error: @Checkpointed.readOnly = true: applies only to the methods of a durable class; put"
                + " @Checkpointed on the class, or remove it; allowed: false")
        int count() {
            return count;
        }
    }

    @Checkpointed
    @Expect("error: @Checkpointed: is on an interface, which has no mutable instances; annotate a class that has")
    interface Face {}

    @Checkpointed
    @Expect("error: @Checkpointed: is on an enum, which has no mutable instances; annotate a class that has")
    enum Kind {}

    @Checkpointed
    @Expect("error: @Checkpointed: is on a record, which has no mutable instances; annotate a class that has")
    record Pair(int one, int other) {}

    @Checkpointed
    static class Asynchronous {
        @Expect(
                "error: @Checkpointed: returns a stage: others could change the state before it completes, and restoring"
                        + " would undo their changes; move it to another class, which calls this one when the change is due")
        CompletableFuture<Void> later() {
            return new CompletableFuture<>();
        }

        @Journaled
        @Expect(
                "error: @Journaled: returns a stage: changes that it makes after the call has returned would not be in the"
                        + " journal; annotate a method that returns when the change is done")
        CompletableFuture<Void> written() {
            return new CompletableFuture<>();
        }
    }

    /** A class with the state of another. */
    static class Listed extends java.util.Vector<String> {
        private static final long serialVersionUID = 1;
    }

    @Checkpointed
    @Expect({
        "error: @Checkpointed: Holder.listed is a"
                + " dev.reknit.weaver.check.cases.DurableCases$Listed, which extends java.util.Vector and"
                + " inherits its state, so it cannot be saved; keep the data in fields of a class that does not"
                + " extend it; if it holds no data, make Holder.listed @Ephemeral",
        "error: @Checkpointed: Holder.lock is a java.util.concurrent.locks.ReentrantLock, which is"
                + " not data, so it cannot be saved; make Holder.lock @Ephemeral",
        "error: @Checkpointed: Holder.service is a java.util.concurrent.ExecutorService, which is"
                + " not data, so it cannot be saved; make Holder.service @Ephemeral",
        "error: @Checkpointed: Holder.sockets[] is a java.net.Socket, which holds an external resource, so it cannot"
                + " be saved; if the field holds no data, make Holder.sockets @Ephemeral"
    })
    static class Holder {
        private Listed listed;
        private final ReentrantLock lock = new ReentrantLock();
        private ExecutorService service;
        private Map<Color, Socket> sockets;

        @Ephemeral
        private Socket marked;
    }

    @Checkpointed
    @Expect({
        "error: @Checkpointed: Unsaved.file is a java.io.FileInputStream, which has a position in data that cannot be read"
                + " twice, so it cannot be saved; make Unsaved.file @Ephemeral",
        "error: @Checkpointed: Unsaved.future is a java.util.concurrent.ScheduledFuture<?>, whose progress other threads"
                + " have seen, so it cannot be saved; make Unsaved.future @Ephemeral",
        "error: @Checkpointed: Unsaved.iterator is a java.util.ListIterator<java.lang.String>, which has a position that"
                + " cannot be set, so it cannot be saved; make Unsaved.iterator @Ephemeral",
        "warning: @Checkpointed: Unsaved.order is a java.util.Comparator<java.lang.String>, and a lambda, which is code,"
                + " cannot be saved; have a class of your own implement it, or make Unsaved.order @Ephemeral"
                + " if it holds no data",
        "error: @Checkpointed: Unsaved.part is a java.util.Spliterator$OfInt, which has a position that cannot be set, so it"
                + " cannot be saved; make Unsaved.part @Ephemeral",
        "error: @Checkpointed: Unsaved.stream is a java.util.stream.Stream<java.lang.String>, which has a position in data"
                + " that cannot be read twice, so it cannot be saved; make Unsaved.stream @Ephemeral",
        "warning: @Checkpointed: Unsaved.owned.task is a java.lang.Runnable, and a lambda, which is code, cannot be saved;"
                + " have a class of your own implement it, or make Owned.task @Ephemeral if it holds no data",
        "warning: @Checkpointed: Unsaved.tasks[] is a java.util.function.Supplier<java.lang.String>, and a lambda, which is"
                + " code, cannot be saved; have a class of your own implement it, or make Unsaved.tasks @Ephemeral"
                + " if it holds no data"
    })
    static class Unsaved {
        private FileInputStream file;
        private ScheduledFuture<?> future;
        private ListIterator<String> iterator;
        private Comparator<String> order;
        private Owned owned;
        private Spliterator.OfInt part;
        private Stream<String> stream;
        private List<Supplier<String>> tasks;

        @Ephemeral
        private Runnable marked;
    }

    static class Owned {
        private Runnable task;
        private Comparable<String> data;
        private CharSequence text;
    }

    @FormerNames("com.acme.Old")
    static class One {}

    @FormerNames("com.acme.Old")
    static class Other {}

    @Checkpointed
    @Expect("error: @Checkpointed: objects of com.acme.Old in the store could be of"
            + " dev.reknit.weaver.check.cases.DurableCases$One or of"
            + " dev.reknit.weaver.check.cases.DurableCases$Other; remove the name from one @FormerNames")
    static class Both {
        private One one;
        private Other other;
    }

    static class Names {
        @FormerNames({"was", "old"})
        @Expect({
            "error: @FormerNames.value = {\"was\", \"old\"}: has was, which is a name of second, too;"
                    + " remove it from one of the two",
            "error: @FormerNames.value = {\"was\", \"old\"}: has old, which is a name of old, too;"
                    + " remove it from one of the two"
        })
        private int first;

        @FormerNames("was")
        @Expect("error: @FormerNames.value = {\"was\"}: has was, which is a name of first, too; remove it"
                + " from one of the two")
        private int second;

        private int old;

        @FormerNames("x y")
        @Expect("error: @FormerNames.value = \"x y\": is not a valid name; remove it; allowed: names as"
                + " they were in the source")
        private int blank;

        @FormerNames("z")
        @Expect("warning: @FormerNames: has no effect on a field that is not saved; remove it")
        private transient int passing;
    }

    @Checkpointed
    static class Keys {
        @Key
        private final String name = "";

        @Key
        @Expect("error: @Key: is on a second field, beside DurableCases$Keys.name; use one key, combining"
                + " both if necessary")
        private final Color color = Color.RED;

        @Key
        @Expect({
            "error: @Key: is on a field that is not final, but a key must identify one object and"
                    + " never change; make it a final instance field",
            "error: @Key: is on a double, which has no unique string form; use one of String, UUID,"
                    + " whole numbers, char, enums",
            "error: @Key: is on a second field, beside DurableCases$Keys.name; use one key, combining"
                    + " both if necessary"
        })
        private double number;
    }

    @Checkpointed
    static class KeyBelow extends Keys {
        @Key
        @Expect("error: @Key: is on a second field, beside DurableCases$Keys.name; use one key, combining"
                + " both if necessary")
        private final long id = 1;
    }

    /** A service. */
    static class Mailer {
        private String host = "";
    }

    static final class Symbol {
        private final java.time.DayOfWeek expiry = java.time.DayOfWeek.FRIDAY;
    }

    @Checkpointed(recoverFinals = true)
    static class WithValue {
        private final Symbol symbol;

        WithValue(Symbol symbol) {
            this.symbol = symbol;
        }
    }

    @Checkpointed(recoverFinals = true)
    @Expect("warning: @Checkpointed: keeps in mailer a constructor argument, which recovery overwrites"
            + " with the saved state; mark the field @Ephemeral if it is a service, or create the object"
            + " in the constructor if it is state")
    static class WithServices {
        private final Mailer mailer;

        @Ephemeral
        private final Mailer marked;

        private final Mailer own;
        private final Color color;
        private final Keys durable;
        private final String text;

        WithServices(Mailer mailer, Mailer marked, Color color, Keys durable, String text) {
            this.mailer = Objects.requireNonNull(mailer);
            this.marked = marked;
            this.own = new Mailer();
            this.color = color;
            this.durable = durable;
            this.text = text;
        }
    }

    static class Held {
        private final String owner;

        Held(String owner) {
            this.owner = owner;
        }
    }

    @Checkpointed
    @Expect(
            "error: @Checkpointed: sets the final field fee, timeout, rules, mailer, url, limit, owner from a constructor"
                    + " argument, a property or a static variable, and recovery would replace that value by the saved one; mark a"
                    + " setting or a service @Ephemeral, and declare that the others are data with"
                    + " @Checkpointed(recoverFinals = true)")
    static class WithSettings extends Held {
        private static int configuredLimit;
        private static long next;

        @Key
        private final String id;

        private final int fee;
        private final Duration timeout;
        private final List<String> rules;
        private final Mailer mailer;
        private final String url = System.getProperty("url");
        private final int limit = limit();

        // None of these needs a declaration.
        private final String label;
        private final List<String> lines;
        private final int[] counts;
        private final long number = ++next;
        private final UUID token = UUID.randomUUID();

        @Ephemeral
        private final int marked;

        WithSettings(String id, int fee, long seconds, List<String> rules, Mailer mailer) {
            super(id);
            if (fee < 0) {
                throw new IllegalArgumentException("fee " + fee);
            }
            this.id = id;
            this.label = "shop " + id;
            this.fee = fee;
            long millis = 1000 * seconds;
            this.timeout = Duration.ofMillis(millis);
            this.rules = List.copyOf(rules);
            this.mailer = mailer;
            this.lines = new ArrayList<>(rules);
            this.counts = new int[fee];
            this.marked = fee;
        }

        private static int limit() {
            return configuredLimit;
        }
    }

    abstract static class Abstract {
        @Key
        private final String name = "";
    }

    @Checkpointed
    @Expect({
        "error: @Checkpointed: has a constructor that binds something to the object in viewed,"
                + " which recovery replaces, so writes to the original are lost; make the field final, or"
                + " bind it in a method with @AfterRecovery that the constructor calls, too",
        "error: @Checkpointed: has a constructor that binds something to the object in wrapped,"
                + " which recovery replaces, so writes to the original are lost; make the field final, or"
                + " bind it in a method with @AfterRecovery that the constructor calls, too",
        "error: @Checkpointed: has a constructor that binds something to the object in heard,"
                + " which recovery replaces, so writes to the original are lost; make the field final, or"
                + " bind it in a method with @AfterRecovery that the constructor calls, too",
        "error: @Checkpointed: has a constructor that binds something to the object in counted,"
                + " which recovery replaces, so writes to the original are lost; make the field final, or"
                + " bind it in a method with @AfterRecovery that the constructor calls, too"
    })
    @SuppressWarnings({"FieldCanBeFinal", "UnusedVariable", "FutureReturnValueIgnored"})
    static class Bound {
        private List<String> heard = new ArrayList<>();
        private Map<String, Integer> viewed = new TreeMap<>();
        private AtomicLong counted = new AtomicLong();
        private List<String> wrapped = new ArrayList<>();
        private final transient Set<String> names = viewed.keySet();
        private final transient Wrapper wrapper = new Wrapper(wrapped, 5);

        private final List<String> fixed = new ArrayList<>();
        private List<String> filled = new ArrayList<>();
        private String text = "";
        private final List<String> savedView = Collections.unmodifiableList(filled);
        private final transient List<String> copy = new ArrayList<>(filled);
        private final transient String label = text;
        private final transient int size = filled.size();

        record Wrapper(List<String> all, int most) {}

        Bound(List<Consumer<String>> bus, ScheduledExecutorService timer, List<String> defaults) {
            bus.add(heard::add);
            timer.scheduleAtFixedRate(counted::incrementAndGet, 1, 1, TimeUnit.SECONDS);

            bus.add(fixed::add);
            bus.add(each -> filled.add(each));
            defaults.forEach(filled::add);
            filled.add("first");
            fixed.addAll(filled);
        }
    }
}
