package dev.reknit.libraries;

import static dev.reknit.libraries.Mistake.COUNT;
import static dev.reknit.libraries.Mistake.caller;
import static dev.reknit.libraries.Mistake.durable;
import static dev.reknit.libraries.Mistake.of;
import static dev.reknit.libraries.Mistake.plain;

import java.util.List;
import java.util.stream.Stream;

/** The mistakes with files and databases in a transaction, with their remedies. */
final class TransactionMistakes {
    /** Writes the file with a given number. */
    static final String WRITE = "java.nio.file.Files.writeString(java.nio.file.Path.of(\"Self-\" + %s), \"\");";

    /** Returns the number of files that were written. */
    static final String FILES =
            "return new java.io.File(\".\").list((folder, name) -> name.startsWith(\"Self-\")).length;";

    private static final String NEXT = COUNT + "@Atomic int next() { return ++n; } ";
    private static final String CHANNEL =
            "java.nio.file.Files.newByteChannel(java.nio.file.Path.of(\"Self-\" + n), java.nio.file.StandardOpenOption.CREATE, java.nio.file.StandardOpenOption.WRITE).close();";
    private static final String HEDGE = "@Idempotent @Hedge(delay = 60_000) ";
    private static final String BACKED_UP = "@BackedUp(\"Self.txt\") ";
    private static final String STAGE =
            "CompletableFuture<Integer> add() { return CompletableFuture.completedFuture(++n); } void step() { add().join(); }";

    static final List<Mistake> OF_BUILD = Stream.of(
                    of(
                            "AtomicFile",
                            durable(COUNT + "@Atomic void step() throws Exception { n++; " + WRITE.formatted("n")
                                    + " }"),
                            "ERROR|or by an Outbox",
                            "2",
                            withOutbox("@Atomic")),
                    of(
                            "AtomicBackedUp",
                            durable(COUNT + BACKED_UP + "@Atomic void step() throws Exception { n++; "
                                    + WRITE.formatted("n") + " }"),
                            "WARNING|where that matters, use an Outbox",
                            "2",
                            withOutbox("@Atomic")),
                    of(
                            "AtomicChannel",
                            durable(COUNT + "@Atomic void step() throws Exception { n++; " + CHANNEL + " }"),
                            "WARNING|may change files|change them when the call has returned",
                            "2",
                            caller("int n = data.next(); " + CHANNEL, NEXT).replace("return data.show();", FILES)),
                    of(
                            "AtomicDatabase",
                            durable(
                                    COUNT
                                            + "@Atomic void add(java.sql.Statement sql) throws Exception { n++; sql.executeUpdate(\"delete from t\"); }"),
                            "ERROR|enlist it with an AtomicDataSource|or change it when the call has returned",
                            "2",
                            caller(
                                    "data.next(); ((java.sql.Statement) java.lang.reflect.Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {java.sql.Statement.class}, (proxy, method, arguments) -> 1)).executeUpdate(\"delete from t\");",
                                    NEXT)),
                    of(
                            "AtomicParameter",
                            durable(COUNT + "@Atomic(arguments = true) void read(java.io.Reader in) { }"),
                            "ERROR|change parameter 1, or leave arguments = false",
                            "2",
                            caller(
                                    "data.read(new StringBuilder());",
                                    COUNT + "@Atomic(arguments = true) void read(StringBuilder in) { n++; }"),
                            caller(
                                    "data.read(new java.io.StringReader(\"\"));",
                                    COUNT + "@Atomic void read(java.io.Reader in) { n++; }")),
                    of(
                            "Hedged",
                            plain(COUNT + HEDGE + BACKED_UP + STAGE),
                            "ERROR|remove one of the two",
                            "1",
                            plain(COUNT + HEDGE + STAGE),
                            plain(COUNT + BACKED_UP + STAGE)),
                    of(
                            "Variable",
                            plain(COUNT + "@BackedUp(value = \"Self.txt\", to = \"${backups}\") void step() { n++; }"),
                            "ERROR|a local path, without variables",
                            "1",
                            plain(COUNT + "@BackedUp(value = \"Self.txt\", to = \"backups\") void step() { n++; }")))
            .flatMap(List::stream)
            .toList();

    private TransactionMistakes() {}

    /** Returns a program that writes one file for each step through an outbox, and shows the number of files. */
    static String withOutbox(String annotation) {
        return caller(
                        "data.step(); while (data.outbox.size() > 0) { Thread.yield(); }",
                        COUNT
                                + "final dev.reknit.runtime.durable.Outbox<Integer> outbox = new dev.reknit.runtime.durable.Outbox<>(number -> { "
                                + WRITE.formatted("number") + " }); " + annotation
                                + " void step() { outbox.add(++n); }")
                .replace("return data.show();", FILES);
    }
}
