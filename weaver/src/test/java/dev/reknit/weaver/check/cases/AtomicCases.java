package dev.reknit.weaver.check.cases;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.reknit.Atomic;
import dev.reknit.BackedUp;
import dev.reknit.Checkpointed;
import dev.reknit.Hedge;
import dev.reknit.Journaled;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.RandomAccessFile;
import java.io.StringWriter;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;

/** Right and wrong uses of {@link Atomic}. */
final class AtomicCases {
    private AtomicCases() {}

    static class Service {
        private int calls;

        @Atomic
        void right(StringBuilder from, StringBuilder to) {
            calls++;
        }

        @Atomic(lockTimeout = 100, lockTimeoutUnit = ChronoUnit.MILLIS)
        static void withoutAnObject() {}

        @Atomic(lockTimeout = 0)
        @Expect("error: @Atomic.lockTimeout = 0: is out of range; allowed: 1 or more")
        void neverWaits() {}

        @Atomic(lockTimeoutUnit = ChronoUnit.MILLIS)
        @Expect(
                "error: @Atomic.lockTimeoutUnit = MILLIS: is the unit of the default lockTimeout = 10; write lockTimeout as"
                        + " well")
        void unitAlone() {}

        @Atomic
        @Expect("error: @Atomic: returns a stage: other calls could use the objects before it completes,"
                + " and see changes that are later rolled back; annotate a method that returns when the"
                + " change is done")
        CompletionStage<String> later() {
            return CompletableFuture.completedFuture("");
        }

        @Atomic
        @Checkpointed
        @Expect("error: @Atomic: cannot be combined with @Checkpointed on the method: a call that throws"
                + " is rolled back, whatever it threw; remove @Checkpointed from the method")
        void both() {}

        @Atomic
        @Expect("error: @Atomic: changes files by Files.writeString(…), which are outside the transaction"
                + " and would not be rolled back; change them when the call has returned, or by an Outbox,"
                + " or add @BackedUp for their folder to this method")
        void withAFile(Path file) throws IOException {
            write(file);
        }

        @Atomic
        @Expect("error: @Atomic: changes files by File.delete(…), RandomAccessFile.writeInt(…), new"
                + " PrintWriter(…), which are outside the transaction and would not be rolled back; change"
                + " them when the call has returned, or by an Outbox, or add @BackedUp for their folder to"
                + " this method")
        void withOlderFiles(File file) throws IOException {
            new PrintWriter(file, UTF_8).close();
            try (RandomAccessFile open = new RandomAccessFile(file, "rw")) {
                open.writeInt(1);
            }
            boolean unused = file.delete();
        }

        @Atomic
        @BackedUp("reports")
        @Expect("warning: @Atomic: changes files by Files.writeString(…), which @BackedUp restores if the"
                + " call fails, but not if the process crashes during it; where that matters, use an Outbox")
        void withABackedUpFile(Path file) throws IOException {
            write(file);
        }

        @Atomic
        @Expect("warning: @Atomic: may change files by Files.newByteChannel(…), which are outside the"
                + " transaction and are not rolled back; change them when the call has returned")
        void withAChannel(Path file) throws IOException {
            Files.newByteChannel(file).close();
        }

        @Atomic
        void onlyReading(File file) throws IOException {
            try (RandomAccessFile open = new RandomAccessFile(file, "r")) {
                new PrintWriter(new StringWriter()).print(open.readInt());
                long unused = Files.copy(file.toPath(), OutputStream.nullOutputStream());
            }
        }

        private void write(Path file) throws IOException {
            Path unused = Files.writeString(file, Files.readString(file));
        }

        @Atomic
        @Expect("error: @Atomic: changes a database by Statement.executeUpdate(…), which commits"
                + " separately; enlist it with an AtomicDataSource of reknit-jdbc, or change it when the"
                + " call has returned")
        void withADatabase(Statement statement) throws SQLException {
            int unused = statement.executeUpdate("DELETE FROM accounts");
        }

        @Atomic
        @Expect("warning: @Atomic: may change a database by Statement.execute(…), which commits"
                + " separately; enlist it with an AtomicDataSource of reknit-jdbc, or change it when the"
                + " call has returned")
        void withAnyStatement(Statement statement, String sql) throws SQLException {
            boolean unused = statement.execute(sql);
        }

        @Atomic
        void withOthers(ExecutorService threads, List<StringBuilder> all) {
            var unused = threads.submit(() -> all.parallelStream().forEach(each -> each.append('a')));
            all.parallelStream().forEach(each -> each.append('b'));
        }

        @Atomic
        @Hedge
        @Expect("error: @Hedge: cannot be combined with @Atomic: attempts on one object exclude each"
                + " other, so the second would only begin when the first has ended; remove one of the two")
        void twice() {}
    }

    static class Connected {
        private Socket socket = new Socket();

        @Atomic
        @Expect("error: @Atomic: Connected.socket is a java.net.Socket, which holds an external resource, so it cannot"
                + " be captured; make Connected.socket @Ephemeral")
        void send() {}
    }

    @Checkpointed
    static class Ledger {
        private long total;

        @Atomic
        void settle() {
            total++;
        }

        @Atomic
        @Journaled
        @Expect("error: @Atomic: cannot be combined with @Journaled: an atomic call is durable when it"
                + " returns; remove @Journaled")
        void both() {
            total++;
        }
    }
}
