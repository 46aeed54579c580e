package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.reknit.workflow.internal.FailureCodec;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.sql.BatchUpdateException;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An exception keeps its state, or is replaced. The weaver's warning about a catch that would miss relies on it. */
@SuppressWarnings("serial")
class RebuiltFailuresTest extends FolderFixture {
    private final AtomicInteger keys = new AtomicInteger();

    static final class Opaque extends Exception {
        final Thread thread;

        Opaque(Thread thread) {
            super(thread.getName());
            this.thread = thread;
        }
    }

    static final class Tolerant extends Exception {
        Tolerant(Thread thread) {
            super(thread.getName());
        }
    }

    static final class Saved extends Exception {
        final Desk.Approval approval;
        final Map<String, List<String>> headers = Map.of("Retry-After", List.of("5"));

        Saved(Desk.Approval approval) {
            super(approval.by());
            this.approval = approval;
        }
    }

    static final class Forgetful extends Exception {
        final transient Object text = new StringBuilder("lost");

        @Override
        public String getMessage() {
            return String.valueOf(text);
        }
    }

    static final class Partial extends Exception {
        final transient String user = String.valueOf(1);
        final transient String password = String.valueOf(2);

        @Override
        public String getMessage() {
            return "user " + user;
        }
    }

    static final class SelfReading implements Serializable {
        private void readObject(ObjectInputStream in) {
            throw new AssertionError("stored bytes have run this code");
        }
    }

    static final class Holding extends Exception {
        final Object value;

        Holding(Object value) {
            this.value = value;
        }
    }

    @BeforeEach
    void openStore() {
        open("store");
    }

    /** Returns the exception that a body sees. */
    private Throwable recorded(Exception failure) throws Exception {
        AtomicReference<Throwable> seen = new AtomicReference<>();
        script.code = () -> seen.getAndSet(catchThrowable(() -> script.act(() -> {
            throw failure;
        })));
        script.run("k" + keys.incrementAndGet(), 1);
        assertThat(seen.get() != failure).as("a copy").isTrue();
        return seen.get();
    }

    @Test
    void exception_keepsClassStateAndStackTrace_whateverItsConstructors() throws Exception {
        SQLException batch = new BatchUpdateException("batch", "23505", 7, new int[] {1, -3});
        batch.setNextException(new SQLException("next", "40001"));
        for (Exception each : List.of(
                batch,
                new NoSuchFileException("from", "to", "reason"),
                new URISyntaxException("a b", "space", 1),
                new Tolerant(Thread.currentThread()),
                new Saved(new Desk.Approval("ann", 5)))) {
            Throwable seen = recorded(each);
            assertThat(seen).hasSameClassAs(each).hasMessage(each.getMessage());
            assertThat(seen.getStackTrace()).isEqualTo(each.getStackTrace());
        }
        BatchUpdateException seen = (BatchUpdateException) recorded(batch);
        assertThat(seen.getUpdateCounts()).containsExactly(1, -3);
        assertThat(seen.getNextException().getSQLState()).isEqualTo("40001");
        Saved saved = (Saved) recorded(new Saved(new Desk.Approval("ann", 5)));
        assertThat(saved.approval).isEqualTo(new Desk.Approval("ann", 5));
        assertThat(saved.headers).containsKey("Retry-After");
    }

    @Test
    void transientField_isRestoredOnlyIfTheMessageHasIt() throws Exception {
        Partial seen = (Partial) recorded(new Partial());
        assertThat(seen).hasMessage("user 1");
        assertThat(seen.password).isNull();
    }

    @Test
    void exceptionOfJackson_keepsItsClassAndMessage() throws Exception {
        for (String json : List.of("{x", "{\"cents\": \"many\"}", "{\"other\": 1}")) {
            IOException thrown =
                    (IOException) catchThrowable(() -> new ObjectMapper().readValue(json, Desk.Approval.class));
            assertThat(recorded(thrown)).hasSameClassAs(thrown).hasMessage(thrown.getMessage());
            assertThat(recorded(new UncheckedIOException(thrown)))
                    .isInstanceOf(UncheckedIOException.class)
                    .cause()
                    .hasMessage(thrown.getMessage());
        }
    }

    @Test
    void exceptionThatWouldLoseState_isReplacedByOneThatSaysSo() throws Exception {
        assertThat(recorded(new Opaque(Thread.currentThread())))
                .isInstanceOf(StepFailedException.class)
                .hasMessageContainingAll("Opaque", "cannot be recorded: it holds a java.lang.Thread");
        for (Exception each :
                List.of(new Forgetful(), new Holding(new byte[1 << 20]), new IOException("x".repeat(1 << 20)))) {
            assertThat(recorded(each))
                    .isInstanceOf(StepFailedException.class)
                    .hasMessageContaining("cannot be recorded");
        }
    }

    @Test
    void causeThatWouldLoseState_isReplacedAlone() throws Exception {
        Exception root = new SQLException("root", "08006");
        Exception opaque = new Opaque(Thread.currentThread());
        opaque.initCause(root);
        Throwable seen = recorded(new IOException("outer", opaque));
        assertThat(seen).isInstanceOf(IOException.class).cause().isInstanceOf(StepFailedException.class);
        assertThat(((SQLException) seen.getCause().getCause()).getSQLState()).isEqualTo("08006");
    }

    @Test
    void exceptionWhoseClassWasEdited_isRestored_andOneWhoseClassIsGoneIsNotGuessed() throws Exception {
        try (URLClassLoader before = compile("before", "");
                URLClassLoader after = compile("after", "int added; public void method() {}")) {
            Throwable failure =
                    (Throwable) before.loadClass("Declined").getConstructor().newInstance();
            assertThat(FailureCodec.copy(failure, before, after))
                    .hasMessage("code 7")
                    .extracting(each -> each.getClass().getClassLoader())
                    .isSameAs(after);
            assertThatThrownBy(
                            () -> FailureCodec.copy(failure, before, getClass().getClassLoader()))
                    .hasMessageContaining("ClassNotFoundException: Declined");
        }
    }

    private URLClassLoader compile(String version, String members) throws IOException {
        Path folder = Files.createDirectory(root.resolve(version));
        String source = "public class Declined extends Exception { int code = 7; " + members
                + " public String getMessage() { return \"code \" + code; } }";
        Javac.compile(Files.writeString(folder.resolve("Declined.java"), source), folder.toString());
        return new URLClassLoader(new URL[] {folder.toUri().toURL()});
    }

    @Test
    void exceptionWithABrokenMessage_isRecorded() throws Exception {
        Exception broken = new Exception() {
            @Override
            public String getMessage() {
                throw new IllegalStateException();
            }
        };
        assertThat(recorded(broken))
                .isInstanceOf(StepFailedException.class)
                .hasMessageContaining("getMessage() has thrown");
    }

    @Test
    void classThatReadsItself_isNeverDeserialized() throws Exception {
        assertThat(recorded(new Holding(new SelfReading()))).isInstanceOfAny(StepFailedException.class, Holding.class);
    }
}
