package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.reknit.workflow.internal.FailureCodec;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.sql.BatchUpdateException;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.web.client.HttpClientErrorException;

/** An exception keeps its class, and all of its state that can be recorded. */
@SuppressWarnings("serial")
@Tag("integration")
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

    static final class Detail {
        final String code = String.valueOf("E7");
        final Thread worker = Thread.currentThread();
    }

    static final class Detailed extends Exception {
        final List<Detail> details = List.of(new Detail());
    }

    static final class Resolving extends Exception {
        static final Resolving ZERO = new Resolving(0);

        final int code;

        Resolving(int code) {
            this.code = code;
        }

        private Object readResolve() {
            return code == 0 ? ZERO : this;
        }
    }

    static final class External extends Exception implements java.io.Externalizable {
        public External() {
            super("outer", new IOException("cause"));
        }

        @Override
        public void writeExternal(java.io.ObjectOutput out) {}

        @Override
        public void readExternal(java.io.ObjectInput in) {}
    }

    static final class SelfWriting extends SQLException {
        int code = 7;

        SelfWriting() {
            super("own", "23505");
        }

        private void writeObject(ObjectOutputStream out) throws IOException {
            out.writeInt(code);
        }

        private void readObject(ObjectInputStream in) throws IOException {
            code = in.readInt();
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
                new java.util.IllegalFormatConversionException('d', String.class),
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
    void exceptionOfJackson3_keepsItsClassAndMessage() throws Exception {
        var mapper = new tools.jackson.databind.ObjectMapper();
        for (String json : List.of("{x", "{\"cents\": \"many\"}")) {
            Exception thrown = (Exception) catchThrowable(() -> mapper.readValue(json, Desk.Approval.class));
            assertThat(recorded(thrown)).hasSameClassAs(thrown).hasMessage(thrown.getMessage());
        }
    }

    @Test
    void valueThatCannotBeRecorded_isLeftOut() throws Exception {
        Opaque opaque = (Opaque) recorded(new Opaque(Thread.currentThread()));
        assertThat(opaque).hasMessage(Thread.currentThread().getName());
        assertThat(opaque.thread).isNull();
        assertThat(((Forgetful) recorded(new Forgetful())).text).isNull();
        assertThat(((Holding) recorded(new Holding(new byte[1 << 20]))).value).isNull();
        assertThat(((Holding) recorded(new Holding(List.of(1, Thread.currentThread())))).value)
                .isEqualTo(Arrays.asList(1, null));
        assertThat(recorded(new IOException("x".repeat(1 << 20))))
                .isInstanceOf(IOException.class)
                .hasMessageStartingWith("xxx");
    }

    @Test
    void causesAndSuppressedExceptions_keepTheirClasses_alsoInACycle() throws Exception {
        Exception root = new SQLException("root", "08006");
        Exception opaque = new Opaque(Thread.currentThread());
        opaque.initCause(root);
        Exception outer = new IOException("outer", opaque);
        root.initCause(outer);
        outer.addSuppressed(new InvocationTargetException(new java.text.ParseException("at", 7)));

        Throwable seen = recorded(outer);

        assertThat(seen).isInstanceOf(IOException.class).cause().isInstanceOf(Opaque.class);
        assertThat(((SQLException) seen.getCause().getCause()).getSQLState()).isEqualTo("08006");
        assertThat(((java.text.ParseException) seen.getSuppressed()[0].getCause()).getErrorOffset())
                .isEqualTo(7);
        assertThat(recorded(new IOException()).initCause(root)).hasCause(root);
    }

    @Test
    void longChainOfCauses_isCut() throws Exception {
        Exception chain = new IOException("root");
        for (int i = 0; i < 500; i++) {
            chain = new SQLException("x".repeat(50_000), chain);
        }
        assertThat(recorded(chain)).isInstanceOf(SQLException.class).hasCauseInstanceOf(SQLException.class);
    }

    @Test
    void exceptionOfSpring_keepsItsStatusHeadersAndBody() throws Exception {
        HttpHeaders headers = new HttpHeaders();
        headers.add("Retry-After", "5");
        headers.add("Set-Cookie", "session=1");

        var seen = (HttpClientErrorException.NotFound) recorded(HttpClientErrorException.create(
                HttpStatus.NOT_FOUND,
                "Not Found",
                headers,
                "gone".getBytes(StandardCharsets.UTF_8),
                StandardCharsets.UTF_8));

        assertThat(seen.getStatusCode()).isSameAs(HttpStatus.NOT_FOUND);
        assertThat(seen.getResponseBodyAsString()).isEqualTo("gone");
        assertThat(seen.getResponseHeaders().getFirst("retry-after")).isEqualTo("5");
        assertThat(seen.getResponseHeaders().getFirst("Set-Cookie")).isEqualTo("session=1");
    }

    @Test
    void plainObjectOfADeclaredType_isCopiedFieldByField() throws Exception {
        Detail detail = ((Detailed) recorded(new Detailed())).details.get(0);
        assertThat(detail.code).isEqualTo("E7");
        assertThat(detail.worker).isNull();
    }

    @Test
    void exceptionWithItsOwnSerializedForm_keepsItsClassAndFields() throws Exception {
        assertThat(recorded(new SelfWriting()))
                .isInstanceOf(SelfWriting.class)
                .hasMessage("own")
                .hasFieldOrPropertyWithValue("code", 7)
                .hasFieldOrPropertyWithValue("SQLState", "23505");
        assertThat(recorded(new Resolving(1))).hasFieldOrPropertyWithValue("code", 1);
        assertThat(Resolving.ZERO.code).isZero();
        assertThat(recorded(new External())).isInstanceOf(External.class).hasRootCauseMessage("cause");
        assertThat(recorded(new java.util.InvalidPropertiesFormatException("bad")))
                .isInstanceOf(java.util.InvalidPropertiesFormatException.class)
                .hasMessage("bad");
    }

    @Test
    void renamedExceptionWithARenamedAndWidenedField_isRestored() throws Exception {
        String old = "public class Bank { static class Declined extends Exception { int code = 7; }"
                + " public static Exception charge() { return new Declined(); } }";
        String renamed =
                "import dev.reknit.FormerNames; public class Bank { @FormerNames(\"Bank$Declined\") static class Refused"
                        + " extends Exception { @FormerNames(\"code\") Long reason; }"
                        + " public static Exception charge() { return new Refused(); } }";
        try (URLClassLoader before = compile("before", "Bank", old);
                URLClassLoader after = compile("after", "Bank", renamed)) {
            Throwable failure =
                    (Throwable) before.loadClass("Bank").getMethod("charge").invoke(null);

            assertThat(FailureCodec.copy(failure, before, after))
                    .isInstanceOf(after.loadClass("Bank$Refused"))
                    .hasFieldOrPropertyWithValue("reason", 7L);
        }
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
        String source = "public class Declined extends Exception { int code = 7; " + members
                + " public String getMessage() { return \"code \" + code; } }";
        return compile(version, "Declined", source);
    }

    private URLClassLoader compile(String version, String name, String source) throws IOException {
        Path folder = Files.createDirectory(root.resolve(version));
        Javac.compile(Files.writeString(folder.resolve(name + ".java"), source), System.getProperty("java.class.path"));
        return new URLClassLoader(new URL[] {folder.toUri().toURL()});
    }

    @Test
    void urlAndAddress_areKept() throws Exception {
        java.net.InetAddress address = java.net.InetAddress.getByAddress("shop", new byte[] {127, 0, 0, 1});
        List<Object> places =
                List.of(java.net.URI.create("http://ann:secret@localhost/a").toURL(), address);

        assertThat(((Holding) recorded(new Holding(places))).value)
                .hasToString("[http://ann:secret@localhost/a, shop/127.0.0.1]");
    }

    @Test
    void anonymousException_keepsItsCapturedVariables() throws Exception {
        String user = String.valueOf(keys.get());
        Exception anonymous = new Exception() {
            @Override
            public String getMessage() {
                return "for " + user;
            }
        };
        assertThat(recorded(anonymous)).hasMessage("for " + user);
    }

    @Test
    void exceptionWithABrokenMessage_isRecorded() throws Exception {
        Exception broken = new Exception() {
            @Override
            public String getMessage() {
                throw new IllegalStateException();
            }
        };
        assertThat(recorded(broken).getClass()).isSameAs(broken.getClass());
    }

    @Test
    void classThatReadsItself_isNeverDeserialized() throws Exception {
        assertThat(((Holding) recorded(new Holding(new SelfReading()))).value).isNull();
    }
}
