package dev.reknit.libraries;

import static dev.reknit.libraries.Mistake.COUNT;
import static dev.reknit.libraries.Mistake.STEP;
import static dev.reknit.libraries.Mistake.caller;
import static dev.reknit.libraries.Mistake.durable;
import static dev.reknit.libraries.Mistake.of;
import static dev.reknit.libraries.Mistake.plain;

import java.util.List;
import java.util.stream.Stream;

/** The mistakes that a build or a call reports, with their remedies. */
final class CodingMistakes {
    private static final String UNDO = COUNT
            + "@Checkpointed void fail() { n += 10; throw new ArithmeticException(); } void step() { try { fail(); } catch (ArithmeticException expected) { n++; } } ";
    private static final String LATER =
            "public CompletableFuture<Integer> later() { return CompletableFuture.completedFuture(n++); }";
    private static final String WRITE = "java.nio.file.Files.writeString(java.nio.file.Path.of(\"note.txt\"), \"a\");";
    private static final String CELLS =
            "static class Cell { int n; } Object show() { return cell.n; } @Journaled void step() { alias.n++; } ";
    private static final String OWNED =
            "static class Cell { int n; } final Cell cell = new Cell(); Cell cell() { return cell; } Object show() { return cell.n; } ";
    private static final String DRAWS = COUNT
            + "final Random random = new Random(1), other = new Random(2); void step() { draw(); add(); } @Checkpointed void add() { n += 1 + random.nextInt(1); } @Checkpointed void draw() { %s for (int i = 0; i < 5_000_000; i++) { random.nextInt(); } }";
    private static final String ALL =
            "final List<Object> all = new ArrayList<>(); Object show() { return all.size(); } ";

    private static final String LAZY = "private java.security.SecureRandom random; " + COUNT
            + "@Journaled void step() { if (random == null) { random = new java.security.SecureRandom(); } n += 1 + random.nextInt(1); }";
    private static final String PART = COUNT
            + "static class Dice { %s private final java.security.SecureRandom random = new java.security.SecureRandom(); } final Dice dice = new Dice(); @Journaled void step() { n += 1 + dice.random.nextInt(1); }";
    private static final String HEIR = plain(
            "%s static class Base { int n; public void add() { n++; } } @Checkpointed static class Data extends Base { %s } final Data data = new Data(); Object show() { return data.n; } void step() { data.add(); Checkpoints.checkpoint(data); }");

    /** The mistakes that the weaver reports. */
    static final List<Mistake> OF_BUILD = Stream.of(
                    of(
                            "Secure",
                            durable(STEP
                                    + "final java.security.SecureRandom random = new java.security.SecureRandom();"),
                            "ERROR|cannot be saved|make Self.random @Ephemeral",
                            "2",
                            durable(
                                    COUNT
                                            + "@Ephemeral final java.security.SecureRandom random = new java.security.SecureRandom(); @Journaled void step() { n += 1 + random.nextInt(1); }")),
                    of(
                            "SecureVariable",
                            durable(STEP
                                    + "private java.security.SecureRandom random = new java.security.SecureRandom();"),
                            "ERROR|keep its data in supported types|make Self.random @Ephemeral",
                            "2",
                            durable(
                                    COUNT
                                            + "private Random random = new Random(); @Journaled void step() { n += 1 + random.nextInt(1); }"),
                            durable(
                                    COUNT
                                            + "@Ephemeral private java.security.SecureRandom random = new java.security.SecureRandom(); @Journaled void step() { n += 1 + random.nextInt(1); }")),
                    of(
                            "SecureLazy",
                            durable(LAZY),
                            "WARNING|cannot be saved|.random @Ephemeral",
                            "2",
                            durable("@Ephemeral " + LAZY)),
                    of(
                            "SecurePart",
                            durable(PART.formatted("")),
                            "WARNING|cannot be saved|.random @Ephemeral",
                            "2",
                            durable(PART.formatted("@Ephemeral"))),
                    of(
                            "Inaccessible",
                            durable(STEP + "javax.xml.namespace.QName name;"),
                            "WARNING|cannot be saved; keep its data in supported types; if it holds no data",
                            "a2",
                            durable(
                                    "int n; String name; Object show() { return name; } @Journaled void step() { name = new javax.xml.namespace.QName(\"a\" + ++n).toString(); }")),
                    of(
                            "InaccessibleInReplay",
                            durable(
                                    "journal = JournalMode.CALLS",
                                    STEP + "javax.xml.namespace.QName name = new javax.xml.namespace.QName(\"a\");"),
                            "ERROR|make Self.name @Ephemeral",
                            "2",
                            durable(
                                    "journal = JournalMode.CALLS",
                                    STEP
                                            + "@Ephemeral javax.xml.namespace.QName name = new javax.xml.namespace.QName(\"a\");")),
                    of(
                            "LateWorker",
                            durable(STEP + "Thread worker;"),
                            "ERROR|make Self.worker @Ephemeral",
                            "2",
                            durable(
                                    COUNT
                                            + "@Ephemeral Thread worker; @Journaled void step() { n++; worker = new Thread(); }")),
                    of(
                            "Component",
                            durable(STEP + "record Job(int id, Thread worker) { } Job job;"),
                            "ERROR|remove worker from the record Job",
                            "2",
                            durable(
                                    "record Job(int id) { } Job job = new Job(0); Object show() { return job.id(); } @Journaled void step() { job = new Job(job.id() + 1); }")),
                    of(
                            "ComponentInMemory",
                            plain(UNDO + "record Job(Thread worker) { } Job job;"),
                            "ERROR|make Job.worker @Ephemeral",
                            "1",
                            plain(UNDO + "record Job(@Ephemeral Thread worker) { } Job job = new Job(new Thread());")),
                    of(
                            "Service",
                            durable(
                                    STEP
                                            + "final com.google.common.eventbus.EventBus bus = new com.google.common.eventbus.EventBus();"),
                            "WARNING|Self.bus.executor|make Self.bus @Ephemeral",
                            "2",
                            durable(
                                    COUNT
                                            + "@Ephemeral final com.google.common.eventbus.EventBus bus = new com.google.common.eventbus.EventBus(); @Journaled void step() { bus.post(n++); }")),
                    of(
                            "Inherited",
                            "@Checkpointed class Self extends Thread { " + STEP + "}",
                            "ERROR|move the state into a class of its own",
                            "2",
                            caller("data.step();", STEP).replace("class Self", "class Self extends Thread")),
                    of(
                            "Parameter",
                            plain(UNDO + "@Checkpointed(arguments = true) void read(java.io.Reader in) { }"),
                            "ERROR|change parameter 1, or leave arguments = false",
                            "1",
                            plain(UNDO + "@Checkpointed(arguments = true) void read(StringBuilder in) { }"),
                            plain(UNDO + "@Checkpointed void read(java.io.Reader in) { }")),
                    of(
                            "Static",
                            plain("@Checkpointed static void fail() { }"),
                            "ERROR|make it an instance method, or remove",
                            "1",
                            plain(UNDO),
                            plain("static int n; Object show() { return n; } static void step() { n++; }")),
                    of(
                            "Stage",
                            plain(COUNT + "@Checkpointed " + LATER),
                            "ERROR|annotate a method that returns when the change is done",
                            "1",
                            plain(
                                    UNDO
                                            + "CompletableFuture<Void> later() { return CompletableFuture.runAsync(this::step); }")),
                    of(
                            "DurableStage",
                            durable(COUNT + LATER),
                            "ERROR|move it to another class",
                            "2",
                            caller("CompletableFuture.runAsync(data::step).join();", STEP)),
                    of(
                            "JournaledStage",
                            durable(COUNT + "@Journaled " + LATER),
                            "ERROR|would not be in the journal|annotate a method that returns",
                            "2",
                            caller("CompletableFuture.runAsync(data::step).join();", STEP)),
                    of(
                            "AtomicStage",
                            durable(COUNT + "@Atomic " + LATER),
                            "ERROR|later rolled back|annotate a method that returns",
                            "2",
                            caller(
                                    "CompletableFuture.runAsync(data::step).join();",
                                    COUNT + "@Atomic void step() { n++; }")),
                    of(
                            "NoParameters",
                            plain(COUNT + "@Checkpointed(arguments = true) void fail() { n++; }"),
                            "WARNING|has no parameters; remove it",
                            "1",
                            plain(UNDO)),
                    of(
                            "ReadOnly",
                            plain(COUNT + "@Checkpointed(readOnly = true) int get() { return n; }"),
                            "ERROR|put @Checkpointed on the class",
                            "2",
                            durable(STEP + "@Checkpointed(readOnly = true) int get() { return n; }")),
                    of(
                            "ReadOnlyMethod",
                            plain(COUNT + "@Checkpointed(readOnly = true) int get() { return n; }"),
                            "ERROR|or remove it",
                            "1",
                            plain(UNDO + "@Checkpointed int get() { return n; }")),
                    of(
                            "ReadOnlyClass",
                            durable("readOnly = true", STEP),
                            "ERROR|move it to those that only read",
                            "2",
                            durable(
                                    "int n; @Checkpointed(readOnly = true) Object show() { return n; } @Journaled void step() { n++; }")),
                    of(
                            "OfObjects",
                            durable(STEP + "@Checkpointed(keep = 3) void other() { }"),
                            "ERROR|move it to the annotation of the class, or remove it",
                            "2",
                            durable("keep = 3", STEP + "@Checkpointed void other() { }"),
                            durable(STEP + "@Checkpointed void other() { }")),
                    of(
                            "Unjournaled",
                            durable(STEP + "public void add() { n++; }"),
                            "WARNING|annotate it, too",
                            "2",
                            caller("data.add();", STEP + "@Journaled public void add() { n++; }")),
                    of(
                            "Delegating",
                            durable(STEP + "Self() { this(0); n = 5; } Self(int unused) { }"),
                            "ERROR|pass it to the constructor that is called",
                            "7",
                            durable(STEP + "Self() { this(5); } Self(int first) { n = first; }")),
                    of(
                            "Recorded",
                            plain("@Checkpointed record Data(int n) { }"),
                            "ERROR|no mutable instances; annotate a class",
                            "2",
                            durable(
                                    "record Data(int n) { } Data data = new Data(0); Object show() { return data.n(); } @Journaled void step() { data = new Data(data.n() + 1); }")),
                    of(
                            "Local",
                            plain("void step() { @Checkpointed class Data { int n; } }"),
                            "ERROR|make it a top-level or static nested class",
                            "2",
                            durable(STEP),
                            caller("data.step();", STEP)),
                    of(
                            "Blank",
                            durable("store = \"\"", STEP),
                            "ERROR|name a store|or leave it out",
                            "2",
                            durable("store = \"orders\"", STEP),
                            durable(STEP)),
                    of(
                            "Range",
                            durable("keep = 0", STEP),
                            "ERROR|is out of range|1 or more",
                            "2",
                            durable("keep = 1, every = 0, interval = 0", STEP)),
                    of(
                            "Version",
                            durable(COUNT + "@Journaled(version = 0) void step() { n++; }"),
                            "ERROR|is out of range|1 or more",
                            "2",
                            durable(COUNT + "@Journaled(version = 1) void step() { n++; }")),
                    of(
                            "Timeout",
                            durable(COUNT + "@Atomic(lockTimeout = 0) void step() { n++; }"),
                            "ERROR|is out of range|1 or more",
                            "2",
                            durable(COUNT + "@Atomic(lockTimeout = 1) void step() { n++; }")),
                    of(
                            "KeyUnused",
                            plain("@Key final String id = \"a\";"),
                            "ERROR|or remove this",
                            "1",
                            plain(UNDO + "final String id = \"a\";")),
                    of(
                            "Claimed",
                            durable(
                                    STEP
                                            + "@FormerNames(\"com.acme.Old\") static class A { } @FormerNames(\"com.acme.Old\") static class B { } A a; B b;"),
                            "ERROR|remove the name from one @FormerNames",
                            "2",
                            durable(
                                    STEP
                                            + "@FormerNames(\"com.acme.Old\") static class A { } static class B { } A a = new A(); B b = new B();")),
                    of(
                            "Twice",
                            durable(STEP + "@FormerNames(\"old\") int a; @FormerNames(\"old\") int b;"),
                            "ERROR|remove it from one of the two",
                            "2",
                            durable(STEP + "@FormerNames(\"old\") int a; int b;")),
                    of(
                            "Invalid",
                            durable(STEP + "@FormerNames(\"a b\") int a;"),
                            "is not a valid name; remove it",
                            "2",
                            durable(STEP + "int a;")),
                    of(
                            "Unsaved",
                            durable(STEP + "@FormerNames(\"old\") static int a;"),
                            "field that is not saved; remove it",
                            "2",
                            durable(STEP + "static int a;")),
                    of(
                            "StaticEphemeral",
                            durable(STEP + "@Ephemeral static int a;"),
                            "on a static field|remove it",
                            "2",
                            durable(STEP + "static int a;")),
                    of("NotDurable", plain(STEP), "ERROR|in no store; annotate the class", "2", durable(STEP)),
                    of(
                            "StaticJournaled",
                            durable("static int n; @Journaled static void step() { n++; }"),
                            "ERROR|make it an instance method",
                            "2",
                            durable(STEP)),
                    of(
                            "Combined",
                            durable(COUNT + "@Checkpointed @Journaled void step() { n++; }"),
                            "ERROR|remove @Checkpointed from the method",
                            "2",
                            durable(STEP)),
                    of(
                            "AtomicCombined",
                            durable(COUNT + "@Checkpointed @Atomic void step() { n++; }"),
                            "ERROR|remove @Checkpointed from the method",
                            "2",
                            durable(COUNT + "@Atomic void step() { n++; }")),
                    of(
                            "AtomicJournaled",
                            durable(COUNT + "@Journaled @Atomic void step() { n++; }"),
                            "ERROR|remove @Journaled",
                            "2",
                            durable(COUNT + "@Atomic void step() { n++; }")),
                    of(
                            "Code",
                            durable(
                                    "journal = JournalMode.CALLS",
                                    COUNT + "@Journaled void add(Runnable task) { n++; }"),
                            "ERROR|pass its data instead",
                            "2",
                            durable(
                                    "journal = JournalMode.CALLS",
                                    COUNT + "@Journaled void add(int more) { n += more; } void step() { add(1); }")),
                    of(
                            "SameName",
                            durable(
                                    "journal = JournalMode.CALLS",
                                    STEP + "@Journaled(name = \"step\") void other() { n--; }"),
                            "ERROR|give one of them another name",
                            "2",
                            durable(
                                    "journal = JournalMode.CALLS",
                                    STEP + "@Journaled(name = \"back\") void other() { n--; }")),
                    of(
                            "KeyOfPlain",
                            plain("@Key final String id = \"a\";"),
                            "ERROR|annotate the class, or remove this",
                            "2",
                            durable(STEP + "@Key final String id = \"a\";")),
                    of(
                            "KeyNotFinal",
                            durable(STEP + "@Key String id = \"a\";"),
                            "ERROR|make it a final instance field",
                            "2",
                            durable(STEP + "@Key final String id = \"a\";")),
                    of(
                            "KeyType",
                            durable(STEP + "@Key final Object id = 1;"),
                            "ERROR|no unique string form; use one of",
                            "2",
                            durable(STEP + "@Key final long id = 1;")),
                    of(
                            "TwoKeys",
                            durable(STEP + "@Key final String a = \"a\"; @Key final String b = \"b\";"),
                            "ERROR|use one key, combining both",
                            "2",
                            durable(
                                    STEP
                                            + "final String a = \"a\"; final String b = \"b\"; @Key final String id = a + \"/\" + b;")),
                    of(
                            "Bound",
                            durable(CELLS + "Cell cell = new Cell(); transient Cell alias = cell;"),
                            "ERROR|make the field final, or bind it in a method with @AfterRecovery that the constructor calls",
                            "2",
                            durable(CELLS + "final Cell cell = new Cell(); transient Cell alias = cell;"),
                            durable(
                                    CELLS
                                            + "Cell cell = new Cell(); transient Cell alias; Self() { bind(); } @AfterRecovery private void bind() { alias = cell; }")),
                    of(
                            "GivenService",
                            durable(
                                    STEP
                                            + "static class Cell { int n; } final Cell cell; Self() { this(new Cell()); } Self(Cell given) { cell = given; }"),
                            "WARNING|@Ephemeral if it is a service",
                            "1",
                            durable(
                                    "static class Cell { int n; } @Ephemeral final Cell cell; int n; Self() { this(new Cell()); } Self(Cell given) { cell = given; } Object show() { return cell.n; } @Journaled void step() { n++; cell.n++; }")),
                    of(
                            "GivenState",
                            durable(
                                    STEP
                                            + "static class Cell { int n; } final Cell cell; Self(Cell given) { cell = given; }"),
                            "WARNING|create the object in the constructor",
                            "2",
                            durable(
                                    "static class Cell { int n; } final Cell cell; Self() { cell = new Cell(); } Object show() { return cell.n; } @Journaled void step() { cell.n++; }")),
                    of(
                            "Constant",
                            durable(
                                    COUNT
                                            + "enum Kind { A; int uses; } Kind kind = Kind.A; @Journaled void step() { n++; kind.uses++; }"),
                            "WARNING|or mark it @Ephemeral",
                            "2",
                            durable(
                                    COUNT
                                            + "enum Kind { A; @Ephemeral int uses; } Kind kind = Kind.A; @Journaled void step() { n++; kind.uses++; }")),
                    of(
                            "Placeholder",
                            durable(
                                    STEP
                                            + "static class Cell { static final Cell NONE = new Cell(); int value; } Cell cell = Cell.NONE;"),
                            "WARNING|a field of the durable object in its place",
                            "2",
                            durable(
                                    COUNT
                                            + "static class Cell { int value; } final Cell none = new Cell(); Cell cell = none; @Journaled void step() { n += cell == none ? 1 : 10; }")),
                    of(
                            "Heir",
                            HEIR.formatted("", ""),
                            "WARNING|annotate the class that it comes from, or override it",
                            "2",
                            HEIR.formatted("@Checkpointed", ""),
                            HEIR.formatted("", "@Override public void add() { super.add(); }")),
                    of(
                            "Scratch",
                            durable(STEP + "java.nio.ByteBuffer buffer;"),
                            "WARNING|if it holds no data, make Self.buffer @Ephemeral",
                            "2",
                            durable(
                                    STEP
                                            + "@Ephemeral final java.nio.ByteBuffer buffer = java.nio.ByteBuffer.allocate(1);")),
                    of(
                            "Callback",
                            durable(STEP + "Runnable task;"),
                            "WARNING|or make Self.task @Ephemeral",
                            "2",
                            durable(
                                    COUNT
                                            + "@Ephemeral Runnable task = () -> { }; @Journaled void step() { n++; task.run(); }")),
                    of(
                            "Reflecting",
                            durable(
                                    "static class Cell { int n; } Cell cell = new Cell(); @Journaled void step() throws Exception { Cell.class.getDeclaredField(\"n\").set(cell, 1); }"),
                            "WARNING|change a copy and put that in its place, or call setters",
                            "2",
                            durable(
                                                    "static class Cell { int n; } Cell cell = new Cell(); Object show() { return cell.n; } @Journaled void put(Cell copy) { cell = copy; }")
                                            .replace("class Self {", "class SelfData {")
                                    + plain(
                                            "final SelfData data = new SelfData(); Object show() { return data.show(); } void step() throws Exception { var copy = new SelfData.Cell(); SelfData.Cell.class.getDeclaredField(\"n\").set(copy, (int) show() + 1); data.put(copy); }"),
                            durable(
                                    "static class Cell { int n; void set(int to) { n = to; } } Cell cell = new Cell(); Object show() { return cell.n; } @Journaled void step() { cell.set(cell.n + 1); }")),
                    of(
                            "Threads",
                            durable(COUNT + "@Atomic void step() { CompletableFuture.runAsync(() -> n++).join(); }"),
                            "ERROR|let the tasks return their results, and make the changes after the wait",
                            "2",
                            durable(COUNT
                                    + "@Atomic void step() { n += CompletableFuture.supplyAsync(() -> 1).join(); }"),
                            caller(
                                    "data.step(); CompletableFuture.runAsync(data::show).join();",
                                    COUNT + "@Atomic void step() { n++; }")),
                    of(
                            "Writing",
                            durable(COUNT + "@Atomic void step() throws Exception { n++; " + WRITE + " }"),
                            "ERROR|change them when the call has returned",
                            "2",
                            caller("data.step(); " + WRITE, COUNT + "@Atomic void step() { n++; }")),
                    ReplayMistakes.OF_BUILD,
                    RedundancyMistakes.OF_BUILD,
                    TransactionMistakes.OF_BUILD)
            .flatMap(List::stream)
            .toList();

    /** The mistakes that a call throws or logs. */
    static final List<Mistake> OF_CALLS = Stream.of(
                    of(
                            "Changing",
                            durable(COUNT + "@Checkpointed(readOnly = true) void step() { n++; }"),
                            "Make the change in another method, or remove readOnly",
                            "2",
                            caller(
                                    "data.look(); data.step();",
                                    STEP + "@Checkpointed(readOnly = true) int look() { return n; }"),
                            caller(
                                    "data.step(); Checkpoints.checkpoint(data);",
                                    COUNT + "@Checkpointed void step() { n++; }")),
                    of(
                            "Enclosed",
                            plain(COUNT + "@Checkpointed void step() { add(); } @Atomic void add() { n++; }"),
                            "Make that method @Atomic, too, or call this one from outside",
                            "1",
                            plain(COUNT + "@Atomic void step() { add(); } @Atomic void add() { n++; }"),
                            plain(
                                    COUNT
                                            + "void step() { look(); add(); } @Checkpointed void look() { } @Atomic void add() { n++; }")),
                    of(
                            "Resource",
                            plain(UNDO + "Object in = new java.io.StringReader(\"\");"),
                            "StringReader|Annotate the field with @Ephemeral if",
                            "1",
                            plain(UNDO + "@Ephemeral Object in = new java.io.StringReader(\"\");")),
                    of(
                            "PrivateResource",
                            plain(UNDO + "private Object in = new java.io.StringReader(\"\");"),
                            "Self.in cannot be captured|@Ephemeral",
                            "1",
                            plain(UNDO + "@Ephemeral private Object in = new java.io.StringReader(\"\");")),
                    of(
                            "SecureAsRandom",
                            durable(STEP + "private Random random = new java.security.SecureRandom();"),
                            "Self.random|@Ephemeral",
                            "2",
                            durable(STEP + "@Ephemeral private Random random = new java.security.SecureRandom();")),
                    of(
                            "Generator",
                            plain(UNDO + "static class Dice extends Random { } Random random = new Dice();"),
                            "allowed: java.util.Random itself",
                            "1",
                            plain(UNDO + "Random random = new Random();")),
                    of(
                            "ListView",
                            plain(
                                    "@Ephemeral final List<Integer> all = new Vector<>(); final List<Integer> view = Collections.unmodifiableList(all); Object show() { return view.size(); } @Checkpointed void fail() { all.add(view.size()); throw new ArithmeticException(); } void step() { try { fail(); } catch (ArithmeticException e) { for (Throwable each : e.getSuppressed()) { throw (RuntimeException) each; } } }"),
                            "StateRestoreException|keep that collection in a field as well",
                            "0",
                            plain(
                                    "final List<Integer> all = new Vector<>(); final List<Integer> view = Collections.unmodifiableList(all); Object show() { return view.size(); } @Checkpointed void fail() { all.add(view.size()); throw new ArithmeticException(); } void step() { try { fail(); } catch (ArithmeticException e) { for (Throwable each : e.getSuppressed()) { throw (RuntimeException) each; } } }")),
                    of(
                            "MapView",
                            plain(
                                    "@Ephemeral final Map<Integer, Integer> all = new Hashtable<>(); final Map<Integer, Integer> view = Collections.unmodifiableMap(all); Object show() { return view.size(); } @Checkpointed void fail() { all.put(view.size(), 0); throw new ArithmeticException(); } void step() { try { fail(); } catch (ArithmeticException e) { for (Throwable each : e.getSuppressed()) { throw (RuntimeException) each; } } }"),
                            "StateRestoreException|keep that map in a field as well",
                            "0",
                            plain(
                                    "final Map<Integer, Integer> all = new Hashtable<>(); final Map<Integer, Integer> view = Collections.unmodifiableMap(all); Object show() { return view.size(); } @Checkpointed void fail() { all.put(view.size(), 0); throw new ArithmeticException(); } void step() { try { fail(); } catch (ArithmeticException e) { for (Throwable each : e.getSuppressed()) { throw (RuntimeException) each; } } }")),
                    of(
                            "Strict",
                            durable(
                                    ALL
                                            + "@Journaled void step() { Calendar day = new GregorianCalendar(2000, 12, 1); day.setLenient(false); all.add(day); }"),
                            "set a valid date",
                            "2",
                            durable(
                                    ALL
                                            + "@Journaled void step() { Calendar day = new GregorianCalendar(2000, 11, 1); day.setLenient(false); all.add(day); }")),
                    of(
                            "Hidden",
                            durable(
                                    ALL
                                            + "@Journaled void step() { Runnable task = () -> { }; all.add(task.getClass()); }"),
                            "use a named class",
                            "2",
                            durable(ALL + "@Journaled void step() { all.add(Runnable.class); }")),
                    of(
                            "Separate",
                            caller(
                                    "data.add(new Data.Other(\"a\", 0));",
                                    ALL
                                            + "@Checkpointed static class Other { @Key final String id; Other(String id, int unused) { this.id = id; } } Other unused; @Journaled void add(Other other) { all.add(other); }"),
                            "mark the field @Ephemeral, or keep its key",
                            "2",
                            caller(
                                    "data.add(new Data.Other(\"a\", 0));",
                                    COUNT
                                            + "@Checkpointed static class Other { @Key final String id; Other(String id, int unused) { this.id = id; } } @Ephemeral Other last; @Journaled void add(Other other) { last = other; n++; }"),
                            caller(
                                    "data.add(new Data.Other(\"a\", 0));",
                                    ALL
                                            + "@Checkpointed static class Other { @Key final String id; Other(String id, int unused) { this.id = id; } } @Journaled void add(Other other) { all.add(other.id); }")),
                    of(
                            "Argument",
                            durable(
                                    "journal = JournalMode.CALLS",
                                    COUNT
                                            + "@Journaled void add(Object more) { n++; } void step() { add((Runnable) () -> { }); }"),
                            "pass data",
                            "2",
                            durable(
                                    "journal = JournalMode.CALLS",
                                    COUNT + "@Journaled void add(Object more) { n++; } void step() { add(1); }")),
                    of(
                            "Unwritable",
                            durable(
                                    COUNT
                                            + "org.parts.Unwritable part; @Journaled void step() { part = new org.parts.Unwritable(); }"),
                            "copy its contents into a supported type, or mark the field @Ephemeral",
                            "2",
                            durable(COUNT + "@Journaled void step() { n += new org.parts.Unwritable().size(); }"),
                            durable(
                                    COUNT
                                            + "@Ephemeral org.parts.Unwritable part; @Journaled void step() { part = new org.parts.Unwritable(); n += part.size(); }")),
                    of(
                            "Closed",
                            caller("var cell = data.cell(); Checkpoints.release(data); cell.n++;", OWNED),
                            "CHANGE_AFTER_CLOSE|let callers finish",
                            "2",
                            caller("var cell = data.cell(); cell.n++; Checkpoints.release(data);", OWNED)),
                    of(
                            "Released",
                            caller("Checkpoints.release(data); data.step();", STEP),
                            "construct another object to continue",
                            "2",
                            plain(
                                    "Object show() { return next.show(); } Data next; void step() { Checkpoints.release(new Data()); next = new Data(); next.step(); } @Checkpointed static class Data { "
                                            + STEP + "}")),
                    of(
                            "Gaussian",
                            plain(DRAWS.formatted("random.nextGaussian();")),
                            "call nextGaussian once more, or use a separate Random",
                            "1",
                            plain(DRAWS.formatted("random.nextGaussian(); random.nextGaussian();")),
                            plain(DRAWS.formatted("other.nextGaussian();"))))
            .flatMap(List::stream)
            .toList();

    private CodingMistakes() {}
}
