package dev.reknit.libraries;

import static dev.reknit.libraries.Edits.accepted;
import static dev.reknit.libraries.Edits.mistake;
import static dev.reknit.libraries.Edits.replace;
import static dev.reknit.libraries.Mistake.COUNT;
import static dev.reknit.libraries.Mistake.STEP;
import static dev.reknit.libraries.Mistake.caller;
import static dev.reknit.libraries.Mistake.plain;

import dev.reknit.libraries.Edits.Edit;
import java.util.List;
import java.util.stream.Stream;

/** The mistakes in constructing, finding, calling and releasing durable objects, with their remedies. */
final class UsageMistakes {
    private static final String KEY = "@Key final int id; Data(int id) { this.id = id; } ";
    private static final String OWNER = "@Key final int id; Data(int id, String owner) { this.id = id; } ";
    private static final Edit ADD_KEY = replace("class Data { ", "class Data { " + KEY);

    private static final String SUBCLASS = """
            static Data bean(String id) {
                var enhancer = new org.springframework.cglib.proxy.Enhancer();
                enhancer.setSuperclass(Data.class);
                enhancer.setCallback(org.springframework.cglib.proxy.NoOp.INSTANCE);
                return (Data) enhancer.create(new Class<?>[] {String.class}, new Object[] {id});
            }
            @Key final String id;
            Data(String id) { this.id = id; }
            """;

    private static final String OUTBOX = """
            static final BlockingQueue<String> delivered = new LinkedBlockingQueue<>();
            final Outbox<String> mail = new Outbox<>(delivered::add);
            int n;
            Object show() { return n; }
            @Journaled void step() { n++; mail.add("a"); }
            """;

    private static final String REPLICAS = caller("data.step();", "private " + STEP + "%1$s")
            .replace("@Checkpointed static", "@Checkpointed @Redundant static")
            .replace("new Data()", "new Data(%2$s)");

    static final List<Mistake> OF_USAGE = Stream.of(
                    mistake(
                            "Duplicate",
                            using("Data first = new Data(1); data = new Data(1); data.step(); first.show();", KEY),
                            "reuse it, or give the new one another @Key|call Checkpoints.release",
                            "2",
                            replace("data = new Data(1)", "data = first"),
                            replace("data = new Data(1)", "data = new Data(2)"),
                            replace("data = new", "Checkpoints.release(first); data = new")),
                    mistake(
                            "NullKey",
                            using("data = new Data(); data.step();", "@Key final String id; Data() { id = null; }"),
                            "assign a unique, non-null value in the constructor",
                            "2",
                            replace("id = null", "id = \"a\"")),
                    mistake(
                            "BeanWithoutKey",
                            using("data = Data.bean(null); data.step();", SUBCLASS),
                            "CHECKPOINT_IMPOSSIBLE|pass the key to its constructor",
                            "2",
                            replace("bean(null)", "bean(\"a\")")),
                    mistake(
                            "SecondBean",
                            using(
                                    "Data first = new Data(\"a\"); data = Data.bean(\"a\"); data.step(); first.show();",
                                    SUBCLASS),
                            "CHECKPOINT_IMPOSSIBLE|give it another @Key",
                            "2",
                            replace("bean(\"a\")", "bean(\"b\")")),
                    mistake(
                            "Superseded",
                            using(
                                    "data = Data.bean(\"a\"); Data later = new Data(\"a\"); data.step(); later.show();",
                                    SUBCLASS),
                            "Use that object",
                            "2",
                            replace("data.step();", "data = later; data.step();")),
                    mistake(
                            "GetKeyless",
                            using("data = Checkpoints.get(Data.class, 1); data.step();", ""),
                            "Add one, or get its only object with Checkpoints.singleton",
                            "2",
                            ADD_KEY,
                            replace("get(Data.class, 1)", "singleton(Data.class)")),
                    mistake(
                            "KeyedSingleton",
                            using("data = Checkpoints.singleton(Data.class); data.step();", KEY),
                            "Pass a key to Checkpoints.get",
                            "2",
                            replace("singleton(Data.class)", "get(Data.class, 1)")),
                    mistake(
                            "ListKeyless",
                            using("Checkpoints.keys(Data.class); data = new Data(); data.step();", ""),
                            "Add one, or construct its only object with new",
                            "2",
                            source -> ADD_KEY.apply(source).replace("new Data()", "new Data(1)"),
                            replace("Checkpoints.keys(Data.class);", "")),
                    mistake(
                            "DeleteByKey",
                            using("Checkpoints.delete(Data.class, 1); data = new Data(); data.step();", ""),
                            "Call delete without keys",
                            "1",
                            replace("class, 1", "class")),
                    mistake(
                            "DeleteAll",
                            using("Checkpoints.delete(Data.class); data = new Data(1); data.step();", KEY),
                            "Pass at least one key to delete",
                            "1",
                            replace("Data.class", "Data.class, 1")),
                    mistake(
                            "Deleted",
                            using("data = new Data(); Checkpoints.delete(Data.class); data.step();", ""),
                            "construct another object to start from the initial state",
                            "1",
                            replace("data.step();", "data = new Data(); data.step();")),
                    mistake(
                            "KeyOfAnotherType",
                            using("data = Checkpoints.get(Data.class, List.of(1)); data.step();", KEY),
                            "Pass a key of that type, or its text",
                            "2",
                            replace("List.of(1)", "1"),
                            replace("List.of(1)", "\"1\"")),
                    mistake(
                            "Recursive",
                            using(
                                    "data = Checkpoints.get(Data.class, 1, id -> Checkpoints.get(Data.class, id)); data.step();",
                                    KEY),
                            "Use new in the factory",
                            "2",
                            replace("Checkpoints.get(Data.class, id)", "new Data(id)")),
                    mistake(
                            "Shifted",
                            using(
                                    "data = Checkpoints.get(Data.class, 1); data.step();",
                                    KEY.replace("= id", "= id + 1")),
                            "assign the key to its @Key field unchanged",
                            "2",
                            replace("id + 1", "id")),
                    mistake(
                            "NoKeyConstructor",
                            using("data = Checkpoints.get(Data.class, 1); data.step();", OWNER),
                            "Pass a factory, or set one with Checkpoints.register",
                            "2",
                            replace("class, 1", "class, 1, id -> new Data(id, \"ann\")"),
                            replace(
                                    "data = ",
                                    "Checkpoints.register(Data.class, (Integer id) -> new Data(id, \"ann\")); data = ")),
                    mistake(
                            "NoConstructor",
                            using("data = Checkpoints.singleton(Data.class); data.step();", "Data(String owner) { }"),
                            "without parameters. Pass a factory",
                            "2",
                            replace("Data.class", "Data.class, () -> new Data(\"ann\")")),
                    mistake(
                            "Removed",
                            using("Checkpoints.get(Data.class, 1).step(); renew(); data.step();", KEY)
                                    .replace(
                                            "Data data;",
                                            "Data data; @Atomic void renew() { Checkpoints.remove(Data.class, 1); data = Checkpoints.get(Data.class, 1); }"),
                            "Get it again after the commit, or reset its fields",
                            "1",
                            replace(
                                    " data = Checkpoints.get(Data.class, 1);", "",
                                    "renew();", "renew(); data = Checkpoints.get(Data.class, 1);"),
                            replace(
                                    "Checkpoints.remove(Data.class, 1);", "Checkpoints.get(Data.class, 1).reset();",
                                    "int n;", "int n; @Journaled void reset() { n = 0; }")),
                    mistake(
                            "Abandoned",
                            using("try { open(); } catch (ArithmeticException expected) { } data.step();", "")
                                    .replace(
                                            "Data data;",
                                            "@Ephemeral Data data; @Atomic void open() { data = new Data(); throw new ArithmeticException(); }"),
                            "an atomic method that failed; construct it again",
                            "2",
                            replace("data.step();", "data = new Data(); data.step();")),
                    mistake(
                            "Unopened",
                            using("Checkpoints.checkpointAll(\"Self\"); data = new Data(); data.step();", "")
                                    .replace("@Checkpointed static", "@Checkpointed(store = \"Self\") static"),
                            "is not open. Check the name, or construct one of its objects first",
                            "2",
                            replace(
                                    " data = new Data();",
                                    "",
                                    "Checkpoints.check",
                                    "data = new Data(); Checkpoints.check")),
                    mistake(
                            "Misnamed",
                            caller("data.step(); Checkpoints.checkpointAll(\"standard\");", STEP),
                            "is not open. Check the name",
                            "3",
                            replace("standard", "default")),
                    mistake(
                            "CompactUnopened",
                            using("Checkpoints.compact(\"Self\"); data = new Data(); data.step();", "")
                                    .replace("@Checkpointed static", "@Checkpointed(store = \"Self\") static"),
                            "replicated. Check the name, or construct one of its objects first",
                            "2",
                            replace(
                                    " data = new Data();",
                                    "",
                                    "Checkpoints.compact",
                                    "data = new Data(); Checkpoints.compact")),
                    mistake(
                            "CompactMisnamed",
                            caller("data.step(); Checkpoints.compact(\"standard\");", STEP)
                                    .replace("@Checkpointed static", "@Checkpointed(store = \"Self\") static"),
                            "replicated. Check the name",
                            "3",
                            replace("standard", "Self")),
                    mistake(
                            "Ordinary",
                            caller("data.step(); Checkpoints.checkpoint(data);", COUNT + "void step() { n++; }")
                                    .replace("@Checkpointed static", "static"),
                            "Annotate the class with @Checkpointed",
                            "2",
                            replace("static class", "@Checkpointed static class")),
                    mistake(
                            "Unfinished",
                            caller("data.step();", STEP + "Data() { Checkpoints.checkpoint(this); }"),
                            "only after its constructor has returned",
                            "2",
                            replace(
                                    "Checkpoints.checkpoint(this);",
                                    "",
                                    "data.step();",
                                    "Checkpoints.checkpoint(data); data.step();")),
                    mistake(
                            "Within",
                            caller(
                                    "data.step();",
                                    COUNT + "@Journaled void step() { n++; Checkpoints.checkpoint(this); }"),
                            "Do it after the call, or use Checkpoints.request",
                            "2",
                            replace(
                                    "Checkpoints.checkpoint(this);",
                                    "",
                                    "data.step();",
                                    "data.step(); Checkpoints.checkpoint(data);"),
                            replace("checkpoint(this)", "request(this)")),
                    mistake(
                            "Mutual",
                            using(
                                    """
                                    var other = CompletableFuture.runAsync(() -> Checkpoints.get(Data.class, 2));
                                    try { data = Checkpoints.get(Data.class, 1); } finally { other.join(); }
                                    data.step();""",
                                    "static final Phaser both = new Phaser(2); static final AtomicInteger begun = new AtomicInteger(); @Key final int id;"
                                            + " Data(int id) { this.id = id; if (begun.incrementAndGet() <= 2) { both.arriveAndAwaitAdvance(); Checkpoints.get(Data.class, 3 - id); } }"),
                            "do not use other durable objects in its constructor",
                            "2",
                            replace(
                                    "Checkpoints.get(Data.class, 3 - id);",
                                    "",
                                    "data.step();",
                                    "Checkpoints.get(Data.class, 2); data.step();")),
                    mistake(
                            "Separately",
                            plain("""
                                    @Checkpointed static class Audit { int n; @Journaled void note() { n++; } }
                                    @Checkpointed static class Data { int n; @Journaled void step(Runnable then) { n++; then.run(); } }
                                    final Audit audit = new Audit();
                                    final Data data = new Data();
                                    void step() { data.step(audit::note); }
                                    Object show() { return data.n + " " + audit.n; }"""),
                            "Call both from an @Atomic method, or make them one durable object",
                            "2 2",
                            replace(
                                    "void step() { data.step(audit::note); }",
                                    "@Atomic void step() { data.step(() -> { }); audit.note(); }"),
                            replace(
                                    "@Checkpointed static class Audit { int n; @Journaled",
                                            "static class Audit { int n;",
                                    "final Audit audit = new Audit();", "",
                                    "class Data { ", "class Data { final Audit audit = new Audit(); ",
                                    "audit::note", "data.audit::note",
                                    "+ audit.n", "+ data.audit.n")),
                    mistake(
                            "Overlapping",
                            caller(
                                    """
                                    Thread reader = new Thread(data::count);
                                    data.step(() -> { reader.start(); while (EnumSet.of(Thread.State.RUNNABLE, Thread.State.BLOCKED).contains(reader.getState())) { Thread.yield(); } });
                                    reader.join();""",
                                    COUNT
                                            + "public int count() { return n; } @Journaled void step(Runnable then) { n++; then.run(); }"),
                            "READ_UNCOMMITTED|annotate the reading method with @Checkpointed",
                            "3",
                            replace("public int count", "@Checkpointed public int count")),
                    mistake(
                            "CommonList",
                            REPLICAS.formatted(
                                            "private final List<Integer> seen; Data(List<Integer> all) { seen = all; }",
                                            "new ArrayList<>()")
                                    .replace("@Checkpointed", "@Checkpointed(recoverFinals = true)"),
                            "Copy the argument in the constructor, or mark the field @Ephemeral",
                            "2",
                            replace("seen = all", "seen = new ArrayList<>(all)"),
                            replace("final List", "@Ephemeral final List")),
                    mistake(
                            "Numbered",
                            REPLICAS.formatted("int number() { return Replicas.number(); }", "")
                                    .replace("data.step();", "data.number(); data.step();"),
                            "Call Replicas.number() in the constructor|keep it in an @Ephemeral field",
                            "2",
                            replace(
                                    "int number() { return Replicas.number(); }",
                                    "@Ephemeral private final int number = Replicas.number(); int number() { return number; }")),
                    mistake(
                            "Escaped",
                            REPLICAS.formatted("Data(List<Data> all) { all.add(this); }", "ALL")
                                    .replace("data.step();", "ALL.get(ALL.size() - 1).step();")
                                    .replace(
                                            "class Self {",
                                            "class Self { static final List<Data> ALL = new ArrayList<>();"),
                            "Call the object that new has returned",
                            "2",
                            replace("ALL.get(ALL.size() - 1)", "data")),
                    mistake(
                            "Reentering",
                            REPLICAS.formatted("""
                                    @Ephemeral private final int number = Replicas.number();
                                    static Data proxy;
                                    static RuntimeException refused;
                                    void look() { try { if (number == 1) { proxy.show(); } } catch (RuntimeException e) { refused = e; } }""", "")
                                    .replace("@Journaled void step() { n++;", "@Atomic void step() { n++; look();")
                                    .replace(
                                            "data.step();",
                                            "Data.proxy = data; data.step(); if (Data.refused != null) { throw Data.refused; }"),
                            "calls its own primary; let|call this instead",
                            "3",
                            replace("proxy.show()", "this.show()")),
                    mistake(
                            "Outvoted",
                            REPLICAS.formatted(
                                            "@Ephemeral private final int number = Replicas.number(); int check() { return number == 0 ? -1 : n; }",
                                            "")
                                    .replace("@Redundant", "@Redundant(strategy = Strategy.VOTE)")
                                    .replace("data.step();", "both(data);")
                                    .replace(
                                            "class Self {",
                                            "class Self { @Atomic void both(Data it) { it.step(); it.check(); }"),
                            "contradicts the majority|Call the method once outside of that call, and then retry",
                            "2",
                            replace(
                                    "both(data);",
                                    "try { both(data); } catch (ResultRejectedException e) { data.check(); both(data); }"
                                            + accepted("replica 0") + accepted("REPLICA_PROMOTED"))),
                    mistake(
                            "Unprovided",
                            caller(
                                            "var provider = java.security.Security.getProvider(\"SunJCE\"); java.security.Security.removeProvider(\"SunJCE\");"
                                                    + " try { data.step(); } finally { java.security.Security.addProvider(provider); }",
                                            COUNT + "UUID id; @Journaled void step() { id = UUID.randomUUID(); n++; }")
                                    .replace(
                                            "@Checkpointed static", "@Checkpointed(journal = JournalMode.CALLS) static")
                                    .replace("final Data data = new Data();", "Data data;")
                                    .replace("try { data", "try { data = new Data(); data"),
                            "Enable a security provider that has it",
                            "2",
                            replace("try { data", "try { java.security.Security.addProvider(provider); data")),
                    mistake(
                            "NoAttempts",
                            sending(OUTBOX.replace("delivered::add", "delivered::add, 0")),
                            "use 1 or more, or omit it for no limit",
                            "2a",
                            replace("add, 0", "add, 1"),
                            replace("add, 0", "add")),
                    mistake(
                            "Unreplicated",
                            caller("data.step(); Replicas.primary(data);", "private " + STEP),
                            "allowed: objects of woven classes that are annotated with @Redundant",
                            "3",
                            replace("@Checkpointed static", "@Checkpointed @Redundant static")),
                    mistake(
                            "Unjournaled",
                            sending(OUTBOX.replace("@Journaled ", "")
                                    .replace("n++; mail.add(\"a\");", "mail.add(\"a\"); n++;")),
                            "Call add in a method that is @Journaled",
                            "2a",
                            replace("void step() { mail", "@Journaled void step() { mail")),
                    mistake(
                            "LooseOutbox",
                            sending(OUTBOX.replace("final Outbox<String> mail = new Outbox<>(delivered::add);", "")
                                    .replace("mail.add", "new Outbox<String>(delivered::add).add")),
                            "not in a final field of a durable object|Declare it there",
                            "2a",
                            replace(
                                    "new Outbox<String>(delivered::add).add", "mail.add",
                                    "int n;", "int n; final Outbox<String> mail = new Outbox<>(delivered::add);")),
                    mistake(
                            "MutableOutbox",
                            sending(OUTBOX.replace("final Outbox", "Outbox")),
                            "allowed: a final field that the constructor sets",
                            "2a",
                            replace("Outbox<String> mail", "final Outbox<String> mail")),
                    mistake(
                            "HiddenOutbox",
                            sending(OUTBOX).replace("class Data {", "class Data extends SelfBase {")
                                    + "class SelfBase { private final Outbox<String> mail = new Outbox<>(any -> { }); }",
                            "give one of them another name",
                            "2a",
                            replace("private final Outbox<String> mail", "private final Outbox<String> notes")),
                    mistake(
                            "EarlyDrop",
                            sending(OUTBOX + "Data() { mail.drop(\"1\"); }"),
                            "the outbox is not open|call it after that is constructed",
                            "2a",
                            replace("mail.drop(\"1\");", "", "data.step();", "data.mail.drop(\"1\"); data.step();")))
            .flatMap(List::stream)
            .toList();

    private UsageMistakes() {}

    /** Returns a plain class whose step has the given statements, which assign the durable object {@code data}. */
    private static String using(String statements, String membersOfData) {
        return caller(statements, STEP + membersOfData).replace("final Data data = new Data();", "Data data;");
    }

    private static String sending(String membersOfData) {
        return caller("data.step();", membersOfData)
                .replace(
                        "show() { return data.show()",
                        "show() throws Exception { return data.show() + Data.delivered.take()");
    }
}
