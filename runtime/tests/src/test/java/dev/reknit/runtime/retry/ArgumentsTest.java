package dev.reknit.runtime.retry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.CircuitBreaker;
import dev.reknit.Fallback;
import dev.reknit.Idempotent;
import dev.reknit.RateLimit;
import dev.reknit.Retry;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.testkit.RecordedEvents;
import dev.reknit.testkit.ReknitTest;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.Reader;
import java.io.StringReader;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The events and the cost of calls whose attempts consume their arguments. */
class ArgumentsTest {
    private static final int CALLS = 20_000;

    @Retry(delay = 2_000, jitter = 0)
    @RateLimit(1)
    String limited(Iterator<String> rows) {
        return rows.next();
    }

    @Retry(jitter = 0)
    @Fallback(fallbackMethod = "rest")
    String save(Iterator<String> rows) throws IOException {
        throw new IOException(rows.next());
    }

    String rest(Iterator<String> rows) {
        return rows.next();
    }

    @Retry
    int send(ByteBuffer data, Iterator<String> rows, OutputStream to, InputStream bytes, Reader text) {
        return data.remaining();
    }

    @Retry(jitter = 0)
    @Idempotent
    CompletableFuture<String> mixed(
            InputStream absent,
            InputStream text,
            ByteBuffer data,
            InputStream bytes,
            List<CompletableFuture<String>> sent)
            throws IOException {
        String read = "" + (char) text.read() + (char) data.get() + (char) bytes.read();
        CompletableFuture<String> answer = new CompletableFuture<>();
        sent.add(answer);
        return answer.thenApply(status -> status + read);
    }

    @CircuitBreaker
    int once(InputStream bytes) throws IOException {
        return bytes.read();
    }

    @Test
    @ReknitTest
    void pendingAttemptFails_eachArgumentReturnsToItsOwnPosition() throws IOException {
        InputStream text = new ByteArrayInputStream(new byte[] {'-', 'a'});
        InputStream bytes = new ByteArrayInputStream(new byte[] {'-', '-', 'c', '-', '-'});
        assertThat(text.skip(1) + bytes.skip(2)).isEqualTo(3);
        List<CompletableFuture<String>> sent = new ArrayList<>();

        CompletableFuture<String> call = mixed(null, text, ByteBuffer.wrap(new byte[] {'b'}), bytes, sent);
        sent.get(0).completeExceptionally(new IOException("reset"));
        sent.get(1).complete("sent ");

        assertThat(call).isCompletedWithValue("sent abc");
    }

    @Test
    @ReknitTest
    void noPolicyCallsAgain_callersMarkStays() throws IOException {
        InputStream bytes = new BufferedInputStream(new ByteArrayInputStream(new byte[] {1, 2}));
        bytes.mark(2);

        assertThat(List.of(once(bytes), once(bytes))).containsExactly(1, 2);

        bytes.reset();
        assertThat(bytes.read()).isOne();
    }

    @Test
    @ReknitTest
    void rejectedCall_isRetried(RecordedEvents events) {
        Iterator<String> rows = List.of("a", "b").iterator();

        assertThat(List.of(limited(rows), limited(rows))).containsExactly("a", "b");
        assertThat(events.of(Event.AttemptFailed.class)).hasSize(1);
    }

    @Test
    @ReknitTest
    void consumedArgument_retryAndFallbackSayWhyTheyAreWithheld(RecordedEvents events) {
        assertThatThrownBy(() -> save(List.of("a", "b").iterator())).hasMessage("a");

        assertThat(events.only(Event.GaveUp.class).reason()).contains("argument 1");
        assertThat(events.all()).extracting(Event::eventCode).contains(RuntimeCode.FALLBACK_WITHHELD);
    }

    /** Fails before its first write, and after each. */
    @Retry(jitter = 0)
    void flush(ByteBuffer data, List<Byte> wire, AtomicInteger attempts) throws IOException {
        if (attempts.getAndIncrement() > 0) {
            wire.add(data.get());
        }
        throw new IOException("reset");
    }

    @Test
    @ReknitTest
    void undeclaredMethodHasMovedItsBuffer_sendsNoByteTwice(RecordedEvents events) {
        List<Byte> wire = new ArrayList<>();

        assertThatThrownBy(() -> flush(ByteBuffer.wrap(new byte[] {1, 2}), wire, new AtomicInteger()))
                .hasMessage("reset");

        assertThat(wire).containsExactly((byte) 1);
        assertThat(events.only(Event.GaveUp.class).reason()).contains("argument 1", "@Idempotent");
    }

    @Retry
    int first(InputStream bytes) throws IOException {
        return bytes.read();
    }

    @Test
    void interruptedCaller_fileStaysOpen(@TempDir Path folder) throws IOException {
        try (InputStream file = new FileInputStream(
                Files.write(folder.resolve("a"), new byte[] {7}).toFile())) {
            Thread.currentThread().interrupt();
            try {
                assertThat(first(file)).isEqualTo(7);
            } finally {
                assertThat(Thread.interrupted()).isTrue();
            }
        }
    }

    record Part(String name, Object content) {}

    static class Upload {
        InputStream body;
        OutputStream log = OutputStream.nullOutputStream();
    }

    @Retry(maxRetries = 1, jitter = 0)
    void upload(Object argument, AtomicInteger attempts) throws IOException {
        attempts.incrementAndGet();
        throw new IOException("reset");
    }

    private int attemptsWith(Object argument) {
        AtomicInteger attempts = new AtomicInteger();
        assertThatThrownBy(() -> upload(argument, attempts)).hasMessage("reset");
        return attempts.get();
    }

    @Test
    @ReknitTest
    void streamWithinAnArgument_endsTheRetries() {
        InputStream stream = InputStream.nullInputStream();
        Upload upload = new Upload();
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://localhost/"));

        assertThat(attemptsWith(upload)).isEqualTo(2);
        assertThat(attemptsWith(new Part("a", List.of(upload)))).isEqualTo(2);
        assertThat(attemptsWith(request.PUT(BodyPublishers.ofString("a")).build()))
                .isEqualTo(2);

        upload.body = stream;
        assertThat(attemptsWith(upload)).isOne();
        assertThat(attemptsWith(new Part("a", List.of(upload)))).isOne();
        assertThat(attemptsWith(new Part("a", ByteBuffer.allocate(1)))).isOne();
        assertThat(attemptsWith(
                        request.PUT(BodyPublishers.ofInputStream(() -> stream)).build()))
                .isOne();
    }

    record Row(String name, int count) {}

    record Folder(String name, List<Folder> folders, Map<String, InputStream> files) {}

    @Retry(jitter = 0)
    void store(List<Row> rows, List<Folder> folders, AtomicInteger attempts) throws IOException {
        attempts.incrementAndGet();
        throw new IOException("down");
    }

    @Test
    void declaredTypeOfTheElements_sparesTheSearchOnlyIfItExcludesStreams() {
        Folder empty = new Folder("empty", List.of(), Map.of());
        Folder full = new Folder("full", List.of(), Map.of("file", InputStream.nullInputStream()));
        for (Folder inner : List.of(empty, full)) {
            AtomicInteger attempts = new AtomicInteger();
            List<Folder> folders = List.of(new Folder("outer", List.of(inner), Map.of()));

            assertThatIOException().isThrownBy(() -> store(List.of(new Row("a", 1)), folders, attempts));
            assertThat(attempts).hasValue(inner.files().isEmpty() ? 4 : 1);
        }
    }

    @Fallback(fallbackMethod = "none")
    int store(List<Row> rows, IOException failure) throws IOException {
        throw failure;
    }

    int none(List<Row> rows, IOException failure) {
        return 0;
    }

    @Test
    void failedCall_allocatesNothingForEachElementOfPlainData() throws Exception {
        List<Row> rows =
                IntStream.range(0, CALLS).mapToObj(i -> new Row("a", i)).toList();
        IOException failure = new IOException("reset");
        FutureTask<Long> bytes = new FutureTask<>(() -> {
            var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
            store(rows, failure);
            long before = threads.getCurrentThreadAllocatedBytes();
            store(rows, failure);
            return threads.getCurrentThreadAllocatedBytes() - before;
        });
        new Thread(bytes).start();
        assertThat(bytes.get()).isLessThan(8L * CALLS);
    }

    @Test
    void successfulCalls_allocateNothing() throws Exception {
        FutureTask<Long> bytes = new FutureTask<>(() -> Math.min(bytesOfCalls(), bytesOfCalls()));
        // A platform thread, since virtual ones have no counter.
        new Thread(bytes).start();
        assertThat(bytes.get()).isLessThan(CALLS);
    }

    private long bytesOfCalls() {
        var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        ByteBuffer data = ByteBuffer.allocate(1);
        Iterator<String> rows = List.of("a").iterator();
        OutputStream to = OutputStream.nullOutputStream();
        InputStream bytes = new BufferedInputStream(new ByteArrayInputStream(new byte[1]));
        Reader text = new StringReader("a");
        long before = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < CALLS; i++) {
            send(data, rows, to, bytes, text);
        }
        return threads.getCurrentThreadAllocatedBytes() - before;
    }
}
