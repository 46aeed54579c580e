package dev.reknit.spring.internal.http;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.springframework.http.StreamingHttpOutputMessage.Body;
import org.springframework.util.FastByteArrayOutputStream;

/**
 * The bytes of a request body that a converter has written once. Spring calls all JSON repeatable, but a second pass
 * over an iterator or a stream yields less or fails. What exceeds the size of a small body goes to a temporary file.
 * Thread-safe, because the client may still read for one attempt when the next one begins.
 */
final class SpooledBody implements Body, AutoCloseable {
    private final FastByteArrayOutputStream head = new FastByteArrayOutputStream();
    private boolean large;
    private @Nullable Path undeleted;

    /** Not a channel, which the interrupt that ends an attempt would close. */
    @GuardedBy("this")
    private @Nullable RandomAccessFile tail;

    /** Takes the content of a body. */
    void fill(Body source) throws IOException {
        source.writeTo(new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                append(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                append(bytes, offset, length);
            }
        });
    }

    private synchronized void append(byte[] bytes, int offset, int length) throws IOException {
        if (!large && length > ServerGuard.MAX_SMALL_BYTES - head.size()) {
            large = true;
            try {
                Path file = Files.createTempFile("reknit-request", null);
                undeleted = file;
                tail = new RandomAccessFile(file.toFile(), "rw");
                undeleted = file.toFile().delete() ? null : file; // Windows deletes no open file.
            } catch (IOException readOnly) {
                // The rest stays in memory.
            }
        }
        if (tail != null) {
            tail.write(bytes, offset, length);
        } else {
            head.write(bytes, offset, length);
        }
    }

    /** Returns whether the content is an upload. */
    boolean isLarge() {
        return large;
    }

    @Override
    public void writeTo(OutputStream target) throws IOException {
        head.writeTo(target);
        if (large) {
            byte[] chunk = new byte[ServerGuard.CHUNK_BYTES];
            long position = 0;
            for (int count = read(position, chunk); count > 0; count = read(position, chunk)) {
                target.write(chunk, 0, count);
                position += count;
            }
        }
    }

    private synchronized int read(long position, byte[] chunk) throws IOException {
        if (tail == null) {
            return -1;
        }
        tail.seek(position);
        return tail.read(chunk);
    }

    @Override
    public boolean repeatable() {
        return true;
    }

    @Override
    public synchronized void close() throws IOException {
        if (tail != null) {
            tail.close();
        }
        if (undeleted != null) {
            Files.deleteIfExists(undeleted);
        }
    }
}
