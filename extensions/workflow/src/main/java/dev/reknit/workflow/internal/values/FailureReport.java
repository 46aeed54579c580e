package dev.reknit.workflow.internal.values;

import dev.reknit.workflow.internal.StoredRecord;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.zip.DeflaterInputStream;
import java.util.zip.InflaterInputStream;
import org.jspecify.annotations.Nullable;

/**
 * An exception as text, which an operator can read without the exception's classes. The report is stored in a payload,
 * so that it is encrypted with the store. Its format is an array that begins like the arrays of {@link LegacyFailures}.
 * Stack traces are compressed, because a folder store holds its failed runs in the heap. The array may also carry the
 * tree of a {@link FailureWriter}, from which the exception is restored.
 *
 * @param trace the stack trace with its causes; empty if it was not recorded
 */
public record FailureReport(String type, @Nullable String message, String trace) {
    // Indexes in the array. Only LegacyFailures reads 2 and 3. Earlier releases wrote shorter arrays.
    private static final int TYPE = 0;
    private static final int MESSAGE = 1;
    private static final int TRACE = 4;
    private static final int SERIALIZED = 5;
    private static final int TREE = 6;
    private static final int OMITTED = 7;

    /** The index at which the array of a {@code BLOCK} record may describe a step. */
    public static final int BLOCKED_STEP = 8;

    /** An offset beyond every payload, for the kinds of record without a report. */
    private static final int NO_REPORT = Integer.MAX_VALUE;

    private static final int MAX_INFLATED = 1 << 20;
    private static final int MAX_MESSAGE = 16_384;
    private static final int MAX_TRACE = 32_768;
    private static final int MAX_LINE = 1_000;
    private static final int MAX_FRAMES = 60;

    public static FailureReport of(Throwable failure, boolean withTrace) {
        return new FailureReport(failure.getClass().getName(), message(failure), withTrace ? trace(failure) : "");
    }

    /** Returns the report in a record; null if it has none. */
    public static @Nullable FailureReport in(StoredRecord record) {
        // A step's payload begins with the fingerprint of its arguments; that of an attempt also has a due time.
        int from = switch (record.kind()) {
            case FAILURE -> record.valueOffset();
            case ATTEMPT -> record.valueOffset() + Long.BYTES;
            case UNDO, END, BLOCK -> 0;
            default -> NO_REPORT;
        };
        if (record.error().isEmpty() || record.payload().length <= from) {
            return null;
        }
        Object[] parts = Values.PLAIN.decodeArray(record.payload(), from);
        return new FailureReport(
                (String) parts[TYPE],
                (String) parts[MESSAGE],
                parts.length > TRACE ? new String(inflate(parts[TRACE]), StandardCharsets.UTF_8) : "");
    }

    /** Returns the message without the credentials of its URLs. */
    static @Nullable String message(Throwable failure) {
        String message = rawMessage(failure);
        return message == null ? null : Credentials.mask(cut(message, MAX_MESSAGE));
    }

    static @Nullable String rawMessage(Throwable failure) {
        try {
            return failure.getMessage();
        } catch (RuntimeException broken) {
            return "(getMessage() has thrown " + broken.getClass().getName() + ")";
        }
    }

    /** Shortens each exception of the chain, so that the root cause fits. */
    private static String trace(Throwable failure) {
        StringWriter full = new StringWriter();
        try {
            failure.printStackTrace(new PrintWriter(full));
        } catch (RuntimeException broken) {
            full.append("(printStackTrace() has thrown ")
                    .append(broken.getClass().getName())
                    .append(")");
        }
        StringBuilder trace = new StringBuilder();
        int frames = 0;
        for (String line : full.toString().lines().toList()) {
            // Counts consecutive frames. The first one beyond the limit becomes an ellipsis, and the rest is dropped.
            frames = line.stripLeading().startsWith("at ") ? frames + 1 : 0;
            if (frames <= MAX_FRAMES + 1) {
                trace.append(frames > MAX_FRAMES ? "\t..." : cut(Credentials.mask(line), MAX_LINE))
                        .append('\n');
            }
        }
        return cut(trace.toString(), MAX_TRACE);
    }

    public static String cut(String text, int length) {
        return text.length() <= length ? text : text.substring(0, length);
    }

    /** Returns the message, or an empty string. */
    public String text() {
        return Objects.toString(message, "");
    }

    /** Returns a payload that has only the report. */
    public byte[] encode() {
        return encode(null, "");
    }

    /** Returns the payload, with the encoded tree of the exception and the names of the fields that it lacks. */
    public byte[] encode(byte @Nullable [] tree, String omitted) {
        return Values.PLAIN.encode(new @Nullable Object[] {
            type,
            message,
            null, // This part and the next are those of LegacyFailures.
            new LinkedHashMap<>(),
            deflate(trace.getBytes(StandardCharsets.UTF_8)),
            null, // SERIALIZED, which only an earlier release wrote.
            tree == null ? null : deflate(tree),
            omitted
        });
    }

    /** Returns the names of the fields that the recorded exception of a step lacks. */
    public static String omittedIn(StoredRecord failure) {
        Object[] parts = Values.PLAIN.decodeArray(failure.payload(), failure.valueOffset());
        return parts.length > OMITTED ? (String) parts[OMITTED] : "";
    }

    /** Returns the encoded tree of the exception in a decoded payload; null if an earlier release wrote the payload. */
    public static byte @Nullable [] tree(Object[] parts) {
        return parts.length > TREE ? inflate(parts[TREE]) : null;
    }

    /**
     * Returns the exception in Java serialization, as an earlier release (commit 965233e2) stored it; null if the
     * payload is older still.
     */
    static byte @Nullable [] serialized(Object[] parts) {
        return parts.length > SERIALIZED ? inflate(parts[SERIALIZED]) : null;
    }

    private static byte[] deflate(byte[] bytes) {
        try (InputStream in = new DeflaterInputStream(new ByteArrayInputStream(bytes))) {
            return in.readAllBytes();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    private static byte[] inflate(Object bytes) {
        try (InputStream in = new InflaterInputStream(new ByteArrayInputStream((byte[]) bytes))) {
            return in.readNBytes(MAX_INFLATED);
        } catch (IOException damaged) {
            throw new UncheckedIOException(damaged);
        }
    }
}
