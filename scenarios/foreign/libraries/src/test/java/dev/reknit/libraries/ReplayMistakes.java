package dev.reknit.libraries;

import static dev.reknit.libraries.Mistake.COUNT;
import static dev.reknit.libraries.Mistake.STEP;
import static dev.reknit.libraries.Mistake.caller;
import static dev.reknit.libraries.Mistake.durable;
import static dev.reknit.libraries.Mistake.of;
import static dev.reknit.libraries.Mistake.plain;
import static dev.reknit.libraries.TransactionMistakes.FILES;
import static dev.reknit.libraries.TransactionMistakes.WRITE;
import static dev.reknit.libraries.TransactionMistakes.withOutbox;

import java.util.List;
import java.util.stream.Stream;

/**
 * The mistakes in classes that log calls, with their remedies. The second run of a remedy replays the first step, so an
 * input that is not recorded, or a repeated side effect, changes the data that is shown.
 */
final class ReplayMistakes {
    private static final String LOCKS = Edits.option("-Dreknit.locks.type=folder");
    private static final String CALLS = "@Checkpointed(journal = JournalMode.CALLS)";
    private static final String REPLICATED = "@Replicated @Checkpointed";
    private static final String ADD = COUNT + "@Journaled int add(int more) { return n += more; } ";
    private static final String KINDS = "enum Kind { A, B } String seen = \"\"; Object show() { return seen; } ";
    private static final String OTHER =
            "@Checkpointed class SelfOther { int n; @Journaled int next() { return ++n; } } ";
    private static final String SERVICE = COUNT + "@Ephemeral final List<Integer> sent = new ArrayList<>(); ";

    /** Keeps a drawn number, and shows how many steps have found the number that the previous step had returned. */
    private static final String DRAWN = "long last; int n; Object show() { return n; }"
            + " @Journaled long draw(long expected, long input) { n += last == expected ? 1 : 10; return last = %s; } ";

    static final List<Mistake> OF_BUILD = Stream.of(
                    of(
                            "Hashed",
                            calls(iterating(
                                    "Map<Kind, Integer> all = new HashMap<>(Map.of(Kind.A, 1, Kind.B, 2))",
                                    "all.keySet()")),
                            "WARNING|use a LinkedHashMap, LinkedHashSet or EnumMap",
                            "ABAB",
                            calls(iterating(
                                    "Map<Kind, Integer> all = new LinkedHashMap<>(); { all.put(Kind.A, 1); all.put(Kind.B, 2); } int unused = 0",
                                    "all.keySet()")),
                            calls(iterating("Set<Kind> all = new LinkedHashSet<>(List.of(Kind.A, Kind.B))", "all")),
                            calls(iterating(
                                    "Map<Kind, Integer> all = new EnumMap<>(Map.of(Kind.A, 1, Kind.B, 2))",
                                    "all.keySet()"))),
                    of(
                            "Salted",
                            calls(iterating("int unused = 0", "Set.of(\"A\", \"B\")")),
                            "WARNING|use a List.of, LinkedHashSet or TreeMap",
                            "ABAB",
                            calls(iterating("int unused = 0", "List.of(\"A\", \"B\")")),
                            calls(iterating("int unused = 0", "new LinkedHashSet<>(List.of(\"A\", \"B\"))")),
                            calls(iterating("int unused = 0", "new TreeMap<>(Map.of(\"A\", 1, \"B\", 2)).keySet()"))),
                    of(
                            "SideEffect",
                            calls(COUNT + "@Journaled void step() throws Exception { n++; " + WRITE.formatted("n")
                                    + " }"),
                            "WARNING|let the caller do that, or use an Outbox",
                            "2",
                            as(CALLS, caller("int n = data.add(1); " + WRITE.formatted("n"), ADD))
                                    .replace("return data.show();", FILES),
                            as(CALLS, withOutbox("@Journaled"))),
                    of(
                            "UnsavedField",
                            calls(SERVICE + "@Journaled void step() { sent.add(++n); }"),
                            "WARNING|let the caller do that, or use @Atomic in place of @Journaled",
                            "[2]",
                            as(
                                            CALLS,
                                            caller(
                                                    "data.sent.add(data.add(1));",
                                                    ADD + "@Ephemeral final List<Integer> sent = new ArrayList<>();"))
                                    .replace("data.show()", "data.sent"),
                            calls(SERVICE.replace("return n", "return sent")
                                    + "@Atomic void step() { sent.add(++n); }")),
                    of(
                            "ThreadRandom",
                            drawing(CALLS, "ThreadLocalRandom.current().nextLong()", "0"),
                            "ERROR|use new Random(), which is recorded",
                            "2",
                            drawing(CALLS, "new Random().nextLong()", "0")),
                    of(
                            "Unrecorded",
                            drawing(CALLS, "new GregorianCalendar().getTimeInMillis()", "0"),
                            "WARNING|read the value in the caller, and pass it as an argument",
                            "2",
                            drawing(CALLS, "input", "new GregorianCalendar().getTimeInMillis()")),
                    of(
                            "StaticInput",
                            calls(COUNT + "static int rate = 1; @Journaled void step() { n += rate; }"),
                            "WARNING|make it a field of the object, or pass the value as an argument",
                            "2",
                            calls(COUNT + "int rate = 1; @Journaled void step() { n += rate; }"),
                            as(CALLS, caller("data.add(Data.rate);", ADD + "static int rate = 1;"))),
                    of(
                            "Property",
                            drawing(CALLS, "Long.getLong(\"rate\", 1)", "0"),
                            "WARNING|let the caller read it, and pass the result",
                            "2",
                            drawing(CALLS, "input", "Long.getLong(\"rate\", ProcessHandle.current().pid())")),
                    of(
                            "Forked",
                            drawing(
                                    CALLS,
                                    "CompletableFuture.supplyAsync(() -> System.currentTimeMillis()).join()",
                                    "0"),
                            "WARNING|read the value in this thread",
                            "2",
                            drawing(CALLS, "System.currentTimeMillis()", "0")),
                    of(
                            "LibraryInput",
                            drawing(
                                    CALLS,
                                    "com.google.common.base.Stopwatch.createStarted().elapsed().toNanos() + com.google.common.hash.Hashing.goodFastHash(64).hashInt(1).asLong()",
                                    "0"),
                            "WARNING|Libraries are not recorded|read the value in the caller",
                            "2",
                            drawing(
                                    CALLS,
                                    "input",
                                    "com.google.common.hash.Hashing.goodFastHash(64).hashInt(1).asLong()")),
                    of(
                            "Constructing",
                            OTHER + calls(COUNT + "@Journaled void step() { new SelfOther(); n++; }"),
                            "WARNING|let the caller construct it, or use an @Atomic method",
                            "2",
                            OTHER + as(CALLS, caller("new SelfOther(); data.add(1);", ADD)),
                            OTHER + calls(COUNT + "@Atomic void step() { n = new SelfOther().next(); }")),
                    of(
                            "Calling",
                            OTHER
                                    + calls(
                                            COUNT
                                                    + "@Ephemeral SelfOther other; @Journaled void step() { n += other.next(); }"),
                            "WARNING|pass it as an argument, or change both in an @Atomic method",
                            "3",
                            OTHER + as(CALLS, caller("data.add(new SelfOther().next());", ADD)),
                            OTHER
                                    + calls(
                                            COUNT
                                                    + "@Ephemeral final SelfOther other = new SelfOther(); @Atomic void step() { n += other.next(); }")),
                    of(
                            "Impossible",
                            "@Replicated " + durable("journal = JournalMode.EFFECTS", STEP),
                            "ERROR|is not possible|AUTO, CALLS",
                            "2",
                            replicated(STEP),
                            "@Replicated " + calls(STEP)),
                    of(
                            "Waiting",
                            durable(COUNT + "@Journaled synchronized void step() throws Exception { wait(1); n++; }"),
                            "WARNING|wait before, in a method that is not journaled",
                            "2",
                            caller(
                                    "data.await(); data.step();",
                                    STEP + "synchronized void await() throws Exception { wait(1); }")),
                    of(
                            "Leader",
                            plain("@LeaderOnly(\"Self\") int step() { return 1; }"),
                            "ERROR|make it void",
                            "1",
                            LOCKS + plain(COUNT + "@LeaderOnly(\"Self\") void step() { n++; }"),
                            LOCKS + plain(COUNT + "@Locked(\"Self\") int step() { return ++n; }")),
                    of(
                            "ReplicatedAlone",
                            "@Replicated " + plain(COUNT),
                            "ERROR|annotate it with that, too",
                            "2",
                            replicated(STEP)),
                    of(
                            "ReplicatedOutbox",
                            as(REPLICATED, withOutbox("@Journaled")),
                            "WARNING|let the caller send the messages",
                            "2",
                            as(REPLICATED, caller("int n = data.add(1); " + WRITE.formatted("n"), ADD))
                                    .replace("return data.show();", FILES)),
                    of(
                            "ReplicatedMonitor",
                            replicated(COUNT + "@Journaled synchronized void step() { n++; }"),
                            "ERROR|remove synchronized",
                            "2",
                            replicated(STEP)),
                    of(
                            "ReplicatedFile",
                            replicated(COUNT
                                    + "@Journaled void step() { n += new java.io.File(\".\").exists() ? 1 : 0; }"),
                            "ERROR|let the caller do that, and pass the result",
                            "2",
                            as(REPLICATED, caller("data.add(new java.io.File(\".\").exists() ? 1 : 0);", ADD))),
                    of(
                            "ReplicatedService",
                            replicated(SERVICE + "@Journaled void step() { sent.add(++n); }"),
                            "ERROR|let the caller use it, before or after the call",
                            "[2]",
                            as(
                                            REPLICATED,
                                            caller(
                                                    "data.sent.add(data.add(1));",
                                                    ADD + "@Ephemeral final List<Integer> sent = new ArrayList<>();"))
                                    .replace("data.show()", "data.sent")),
                    of(
                            "ReplicatedWrite",
                            replicated(COUNT + "void step() { n++; }"),
                            "ERROR|cannot be replicated|annotate it with that",
                            "2",
                            replicated(STEP)),
                    of(
                            "ReplicatedCaller",
                            replicated(ADD + "void step() { add(1); }"),
                            "ERROR|annotate it with that, too, so that both are one call",
                            "2",
                            replicated(ADD + "@Journaled void step() { add(1); }")),
                    of(
                            "ReplicatedRandom",
                            drawing(REPLICATED, "java.util.random.RandomGenerator.getDefault().nextLong()", "0"),
                            "ERROR|use new Random(), or a SecureRandom that is declared as one",
                            "2",
                            drawing(REPLICATED, "new Random().nextLong()", "0"),
                            drawing(REPLICATED, "new java.security.SecureRandom().nextLong()", "0")))
            .flatMap(List::stream)
            .toList();

    private ReplayMistakes() {}

    private static String calls(String members) {
        return CALLS + " " + plain(members);
    }

    private static String replicated(String members) {
        return REPLICATED + " " + plain(members);
    }

    /** Replaces the annotation of the durable class in a source. */
    private static String as(String annotations, String source) {
        return source.replace("@Checkpointed", annotations);
    }

    private static String iterating(String field, String elements) {
        return KINDS + "final " + field + "; @Journaled void step() { for (Object each : " + elements
                + ") { seen += each; } }";
    }

    /** Returns a program whose caller keeps each drawn number in a file, and passes it to the next step. */
    private static String drawing(String annotations, String number, String input) {
        return as(
                annotations,
                caller(
                        "var file = java.nio.file.Path.of(\"Self.txt\");"
                                + " long expected = file.toFile().exists() ? Long.parseLong(java.nio.file.Files.readString(file)) : 0;"
                                + " java.nio.file.Files.writeString(file, \"\" + data.draw(expected, " + input + "));",
                        DRAWN.formatted(number)));
    }
}
