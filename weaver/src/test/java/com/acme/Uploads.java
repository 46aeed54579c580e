package com.acme;

import dev.reknit.Fallback;
import dev.reknit.Hedge;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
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

    @Hedge
    public void hedged(InputStream data) {}

    @Retry
    public void held(List<InputStream> data) {}

    @Fallback(lastKnownGood = true)
    public InputStream logo() throws IOException {
        connect();
        return InputStream.nullInputStream();
    }
}
