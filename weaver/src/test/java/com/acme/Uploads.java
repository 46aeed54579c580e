package com.acme;

import dev.reknit.Checkpointed;
import dev.reknit.Ephemeral;
import dev.reknit.FailedCall;
import dev.reknit.Fallback;
import dev.reknit.FallbackHandler;
import dev.reknit.Hedge;
import dev.reknit.Idempotent;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.ReadableByteChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Methods that read their arguments, and fail. */
public class Uploads {
    /** What each attempt has read. */
    public final List<String> found = new ArrayList<>();

    /** How many attempts fail before they read anything, and how many after. */
    public int refused;

    public int broken;

    private void connect() throws IOException {
        if (refused-- > 0) {
            throw new IOException("refused");
        }
    }

    private String upload(String data) throws IOException {
        found.add(data);
        if (broken-- > 0) {
            throw new IOException("broken");
        }
        return data;
    }

    @Retry(jitter = 0)
    public String stream(InputStream data) throws IOException {
        connect();
        return upload(new String(data.readAllBytes()));
    }

    @Retry(jitter = 0)
    public CompletionStage<String> staged(InputStream data) {
        try {
            connect();
            return CompletableFuture.completedFuture(upload(new String(data.readAllBytes())));
        } catch (IOException failure) {
            return CompletableFuture.failedFuture(failure);
        }
    }

    @Retry(jitter = 0)
    public String reader(Reader data) throws IOException {
        connect();
        StringBuilder text = new StringBuilder();
        for (int next = data.read(); next >= 0; next = data.read()) {
            text.append((char) next);
        }
        return upload(text.toString());
    }

    @Retry(jitter = 0)
    public String iterator(Iterator<String> data) throws IOException {
        connect();
        StringBuilder text = new StringBuilder();
        data.forEachRemaining(text::append);
        return upload(text.toString());
    }

    @Retry(jitter = 0)
    public String elements(Stream<String> data) throws IOException {
        connect();
        return upload(data.collect(Collectors.joining()));
    }

    @Retry(jitter = 0)
    public String channel(ReadableByteChannel data) throws IOException {
        connect();
        ByteBuffer into = ByteBuffer.allocate(100);
        while (data.read(into) > 0) {}
        return upload(new String(into.array(), 0, into.position()));
    }

    @Redundant(alternates = "elsewhere")
    public String alternate(InputStream data) throws IOException {
        return stream(data);
    }

    private String elsewhere(InputStream data) throws IOException {
        return upload(new String(data.readAllBytes()));
    }

    @Fallback(fallbackMethod = "keep")
    public String kept(InputStream data) throws IOException {
        return upload(new String(data.readAllBytes()));
    }

    private String keep(InputStream data) throws IOException {
        return "kept " + new String(data.readAllBytes());
    }

    @Retry(jitter = 0)
    @Idempotent
    public String buffer(long before, ByteBuffer data) throws IOException {
        connect();
        return upload(StandardCharsets.UTF_8.decode(data).toString());
    }

    @Retry(jitter = 0)
    @Idempotent
    public CompletionStage<String> stagedBuffer(ByteBuffer data) {
        String text = StandardCharsets.UTF_8.decode(data).toString();
        return CompletableFuture.supplyAsync(() -> {
            try {
                connect();
                return upload(text);
            } catch (IOException failure) {
                throw new CompletionException(failure);
            }
        });
    }

    @Retry(jitter = 0)
    public String random(RandomAccessFile data) throws IOException {
        connect();
        return upload(data.readLine());
    }

    @Retry(jitter = 0)
    public String untyped(Object data) throws IOException {
        connect();
        return upload(new String(((InputStream) data).readAllBytes()));
    }

    /** Sets a mark of its own, after the first byte. */
    @Retry(jitter = 0)
    public String marking(InputStream data) throws IOException {
        connect();
        char first = (char) data.read();
        data.mark(100);
        return upload(first + new String(data.readAllBytes()));
    }

    @Retry(jitter = 0)
    public void download(OutputStream to) throws IOException {
        to.write("abc".getBytes());
        upload("");
        to.write("def".getBytes());
    }

    @Retry(jitter = 0)
    public void append(FileChannel to) throws IOException {
        to.write(ByteBuffer.wrap("abc".getBytes()));
        upload("");
    }

    @Retry
    public Object same(Iterator<String> data) {
        return data;
    }

    @Retry
    public Object sameStream(InputStream data) {
        return data;
    }

    @Fallback(fallbackMethod = "rest")
    public String saved(Iterator<String> rows) throws IOException {
        return upload(rows.next());
    }

    private String rest(Iterator<String> rows) {
        return "rest " + rows.next();
    }

    @Fallback(fallbackMethod = "either")
    public String savedOrNoted(Iterator<String> rows) throws IOException {
        return upload(rows.next());
    }

    private String either(Iterator<String> rows) {
        return "rest " + rows.next();
    }

    private String either(IOException failure) {
        return "noted " + failure.getMessage();
    }

    @Fallback(Curious.class)
    public String handled(Iterator<String> rows) throws IOException {
        return upload(rows.next());
    }

    /** Reads the arguments. */
    public static final class Curious implements FallbackHandler<String> {
        @Override
        public String handle(FailedCall call) {
            return "rest " + ((Iterator<?>) call.arguments().get(0)).next();
        }
    }

    @Hedge
    public void hedged(InputStream data) {}

    @Retry(jitter = 0)
    public String held(List<InputStream> data) throws IOException {
        connect();
        return upload(new String(data.get(0).readAllBytes()));
    }

    @Retry(jitter = 0)
    public String variable(Object... values) throws IOException {
        return upload(String.valueOf(values.length));
    }

    @Retry(jitter = 0)
    public String appended(StringBuilder text) throws IOException {
        return upload(text.append('x').toString());
    }

    /** Appends to its argument, and fails once. */
    public static class Restoring {
        @Ephemeral
        private final AtomicInteger attempts = new AtomicInteger();

        @Retry(jitter = 0)
        @Checkpointed(arguments = true)
        public String restored(StringBuilder text) throws IOException {
            text.append('x');
            if (attempts.incrementAndGet() == 1) {
                throw new IOException("broken");
            }
            return text.toString();
        }
    }

    @Fallback(lastKnownGood = true)
    public InputStream logo() throws IOException {
        connect();
        return InputStream.nullInputStream();
    }
}
