package dev.reknit.weaver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.acme.Uploads;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.model.ClassIndex;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FileInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.RandomAccessFile;
import java.io.StringReader;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.zip.ZipInputStream;
import javax.sql.rowset.RowSetProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Arguments that can be read only once. A retry sees the same data as the first attempt, or is not made. */
class ReadOnceTest {
    private static final String DATA = "data";

    private Object uploads = make(false);

    @TempDir
    private static Path folder;

    /** An argument, and whether it can be rewound. */
    enum Given {
        BYTES("stream", true),
        BUFFERED("stream", false),
        FILE("stream", true),
        SOCKET("stream", false),
        STAGED_BYTES("staged", true),
        STAGED_SOCKET("staged", false),
        TEXT("reader", false),
        DECODED("reader", false),
        ITERATOR("iterator", false),
        ELEMENTS("elements", false),
        FILE_CHANNEL("channel", true),
        CHANNEL("channel", false),
        BUFFER("buffer", true),
        STAGED_BUFFER("stagedBuffer", true),
        RANDOM_ACCESS("random", true),
        UNTYPED("untyped", false),
        HELD("held", false),
        ALTERNATE("alternate", true),
        ALTERNATE_SOCKET("alternate", false);

        private final String method;
        private final boolean rewinds;

        Given(String method, boolean rewinds) {
            this.method = method;
            this.rewinds = rewinds;
        }

        Object make() throws IOException {
            byte[] bytes = DATA.getBytes();
            Path file = Files.write(folder.resolve("data"), bytes);
            return switch (this) {
                case BYTES, STAGED_BYTES, ALTERNATE, UNTYPED -> new ByteArrayInputStream(bytes);
                case BUFFERED -> new BufferedInputStream(socket(bytes));
                case FILE -> new FileInputStream(file.toFile());
                case SOCKET, STAGED_SOCKET, ALTERNATE_SOCKET -> socket(bytes);
                case TEXT -> new StringReader(DATA);
                case DECODED -> new InputStreamReader(socket(bytes));
                case ITERATOR -> List.of("da", "ta").iterator();
                case ELEMENTS -> Stream.of("da", "ta");
                case BUFFER, STAGED_BUFFER -> ByteBuffer.wrap(("<" + DATA + ">").getBytes(), 1, bytes.length);
                case RANDOM_ACCESS -> new RandomAccessFile(file.toFile(), "r");
                case HELD -> List.of(new ByteArrayInputStream(bytes));
                case FILE_CHANNEL -> FileChannel.open(file);
                case CHANNEL -> Channels.newChannel(socket(bytes));
            };
        }

        private static InputStream socket(byte[] bytes) {
            return new FilterInputStream(new ByteArrayInputStream(bytes)) {
                @Override
                public boolean markSupported() {
                    return false;
                }
            };
        }
    }

    private static Object make(boolean asLoaded) {
        try {
            return new WovenLoader(Weaver.standard(), asLoaded, Uploads.class)
                    .loadClass(Uploads.class.getName())
                    .getConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException impossible) {
            throw new AssertionError(impossible);
        }
    }

    private Object call(String name, Object argument) throws Throwable {
        Method method = Arrays.stream(uploads.getClass().getMethods())
                .filter(each -> each.getName().equals(name))
                .findFirst()
                .orElseThrow();
        try {
            Object result = method.getParameterCount() == 1
                    ? method.invoke(uploads, argument)
                    : method.invoke(uploads, 1L, argument);
            return result instanceof CompletionStage<?> stage
                    ? stage.toCompletableFuture().get(10, TimeUnit.SECONDS)
                    : result;
        } catch (InvocationTargetException | ExecutionException thrown) {
            throw thrown.getCause();
        }
    }

    /** Sets how many attempts fail before they read, in {@code refused}, or after they have read, in {@code broken}. */
    private void set(String field, int value) throws ReflectiveOperationException {
        uploads.getClass().getField(field).setInt(uploads, value);
    }

    private List<?> found() throws ReflectiveOperationException {
        return (List<?>) uploads.getClass().getField("found").get(uploads);
    }

    @ParameterizedTest
    @EnumSource
    void attemptFailsBeforeReading_nextFindsAllOrIsNotMade(Given given) throws Throwable {
        set("refused", 2);
        Object argument = given.make();

        if (given.rewinds || given == Given.ELEMENTS) {
            assertThat(call(given.method, argument)).isEqualTo(DATA);
        } else {
            assertThat(catchThrowable(() -> call(given.method, argument))).hasMessageContaining("refused");
        }
    }

    @ParameterizedTest
    @EnumSource
    void attemptFailsAfterItHasRead_nextFindsAllOrIsNotMade(Given given) throws Throwable {
        set("broken", 1);
        Object argument = given.make();

        Throwable failure =
                catchThrowable(() -> assertThat(call(given.method, argument)).isEqualTo(DATA));

        assertThat(found()).allMatch(DATA::equals).hasSize(given.rewinds ? 2 : 1);
        if (given.rewinds) {
            assertThat(failure).isNull();
        } else {
            assertThat(failure).hasMessageContaining("broken");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"BYTES", "BUFFERED", "FILE", "SOCKET", "TEXT", "BUFFER", "ITERATOR"})
    void alreadyLoadedClass_readsEverythingOrIsNotRetried(Given given) throws Throwable {
        uploads = make(true);

        attemptFailsAfterItHasRead_nextFindsAllOrIsNotMade(given);
    }

    @Test
    void callersMarkOfAStream_staysAfterASuccess() throws Throwable {
        for (Given each : List.of(Given.BYTES, Given.BUFFERED)) {
            InputStream stream = (InputStream) each.make();
            stream.mark(DATA.length() + 1);
            assertThat(stream.skip(2)).isEqualTo(2);

            assertThat(call("stream", stream)).isEqualTo("ta");

            stream.reset();
            assertThat(stream).hasContent(DATA);
        }
    }

    @Test
    void callersMarkOfAReader_staysAfterASuccess() throws Throwable {
        StringReader reader = new StringReader(DATA);
        assertThat(reader.skip(2)).isEqualTo(2);

        assertThat(call("reader", reader)).isEqualTo("ta");

        reader.reset();
        assertThat(reader.readAllAsString()).isEqualTo(DATA);
    }

    @Test
    void attemptHasMovedTheMark_isNotRetried() throws Throwable {
        for (Given each : List.of(Given.BYTES, Given.BUFFERED)) {
            set("broken", 1);
            assertThat(catchThrowable(() -> call("marking", each.make()))).hasMessage("broken");
        }
        assertThat(found()).hasSize(2);
    }

    @Test
    void attemptHasWritten_isNotRetried() throws Throwable {
        set("broken", 1);
        ByteArrayOutputStream written = new ByteArrayOutputStream();
        assertThat(catchThrowable(() -> call("download", written))).hasMessage("broken");
        assertThat(written).hasToString("abc");

        set("broken", 1);
        Path file = folder.resolve("appended");
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            assertThat(catchThrowable(() -> call("append", channel))).hasMessage("broken");
        }
        assertThat(file).hasContent("abc");
    }

    @Test
    void argumentContainsAStreamOrCursor_isNotRetried() throws Throwable {
        Object stream = Given.BYTES.make();
        Object rows = RowSetProvider.newFactory().createCachedRowSet();
        for (Object each : List.of(stream, rows, Map.of("file", List.of(Optional.of(stream))))) {
            set("broken", 1);
            assertThat(catchThrowable(() -> call("variable", new Object[] {1, null, each})))
                    .hasMessage("broken");
        }
    }

    @Test
    void argumentContainsOnlyValues_isRetried() throws Throwable {
        List<Object> cycle = new ArrayList<>();
        cycle.add(cycle);
        List<Object> lazy = new AbstractList<>() {
            @Override
            public Object get(int index) {
                throw new AssertionError("loaded");
            }

            @Override
            public int size() {
                throw new AssertionError("loaded");
            }
        };
        set("broken", 1);

        assertThat(call("variable", new Object[] {null, new StringBuilder(), cycle, lazy}))
                .isEqualTo("4");
    }

    @Test
    void attemptHasAppended_isRetriedOnlyAfterARollback() throws Throwable {
        StringBuilder text = new StringBuilder();
        set("broken", 1);
        assertThat(catchThrowable(() -> call("appended", text))).hasMessage("broken");
        assertThat(text).hasToString("x");

        uploads = uploads.getClass()
                .getClassLoader()
                .loadClass(Uploads.Restoring.class.getName())
                .getConstructor()
                .newInstance();
        assertThat(call("restored", new StringBuilder("a"))).isEqualTo("ax");
    }

    @Test
    void method_receivesTheCallersObjects() throws Throwable {
        Object iterator = Given.ITERATOR.make();
        Object zip = new ZipInputStream(InputStream.nullInputStream());

        assertThat(call("same", iterator)).isSameAs(iterator);
        assertThat(call("sameStream", zip)).isSameAs(zip);
    }

    @Test
    void consumedArgument_reachesNoFallback() throws Throwable {
        set("broken", 4);
        assertThat(catchThrowable(() -> call("kept", Given.SOCKET.make()))).hasMessage("broken");
        assertThat(catchThrowable(() -> call("saved", Given.ITERATOR.make()))).hasMessage("broken");
        assertThat(call("savedOrNoted", Given.ITERATOR.make())).isEqualTo("noted broken");
        assertThat(catchThrowable(() -> call("handled", Given.ITERATOR.make())))
                .hasMessageContaining("argument 1 can be used once only");
        set("broken", 1);
        assertThat(call("kept", Given.BYTES.make())).isEqualTo("kept data");
    }

    @Test
    void resultThatCanBeReadOnce_isNotCached() throws Throwable {
        assertThat(uploads.getClass().getMethod("logo").invoke(uploads)).isNotNull();
        set("refused", 1);
        assertThat(catchThrowable(() -> uploads.getClass().getMethod("logo").invoke(uploads)))
                .hasRootCauseMessage("refused");
    }

    @Test
    void readOnceArgument_causesABuildWarning() throws IOException {
        List<Problem> problems = Weaver.standard()
                .weave(
                        RefusalsTest.classFile(Uploads.class),
                        ClassIndex.of(getClass().getClassLoader()))
                .report()
                .problems();

        assertThat(problems).allMatch(each -> each.severity() == Problem.Severity.WARNING);
        assertThat(problems)
                .filteredOn(each -> each.message().contains(" once only"))
                .extracting(Problem::member)
                .containsExactlyInAnyOrder(
                        "stream(InputStream)",
                        "staged(InputStream)",
                        "reader(Reader)",
                        "iterator(Iterator)",
                        "elements(Stream)",
                        "channel(ReadableByteChannel)",
                        "alternate(InputStream)",
                        "marking(InputStream)",
                        "download(OutputStream)",
                        "same(Iterator)",
                        "sameStream(InputStream)",
                        "hedged(InputStream)",
                        "held(List)",
                        "logo()");
        assertThat(problems)
                .extracting(Problem::line)
                .contains(
                        "com.acme.Uploads.held(List): @Retry: argument 1 is or holds a java.io.InputStream, which"
                                + " can be used once only, so that an attempt that has begun is the last, unless the argument"
                                + " can be rewound; take a file, an array of bytes or a collection, or a Supplier that opens it");
    }
}
