package dev.reknit.runtime.classify;

import dev.reknit.Classifier;
import dev.reknit.Verdict;
import dev.reknit.Verdict.Repeat;
import dev.reknit.runtime.client.Getter;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Classifies the status exceptions of gRPC.
 *
 * <p>{@code UNAVAILABLE}, {@code DEADLINE_EXCEEDED} and {@code RESOURCE_EXHAUSTED} are {@linkplain Verdict#TRANSIENT
 * transient}, and so is {@code CANCELLED} if the server or a proxy has reset the stream, and
 * {@code UNKNOWN} for a closed connection. {@code INTERNAL}, any other {@code UNKNOWN}, {@code DATA_LOSS} and {@code UNIMPLEMENTED} are {@linkplain Verdict#PERMANENT permanent}.
 * {@code ABORTED} is retried without counting as a failure. Any other code is an answer.
 *
 * <p>As in gRPC's own retries (gRFC A6), the trailer {@code grpc-retry-pushback-ms} gives the delay, and forbids the
 * retry if it is negative or malformed; and an expired deadline of the caller ends the retries. A call that was not
 * sent because its deadline had passed, or its context was cancelled, is {@linkplain #isLocal local}. So is a
 * message that exceeds a size limit: gRPC reports it as {@code RESOURCE_EXHAUSTED}, but it is not retried.
 */
public final class GrpcFailures implements Classifier {
    private static final String[] EXCEPTIONS = {"io.grpc.StatusRuntimeException", "io.grpc.StatusException"};
    private static final Getter STATUS = Getter.of("getStatus", EXCEPTIONS);
    private static final Getter TRAILERS = Getter.of("getTrailers", EXCEPTIONS);
    private static final Getter KEYS = Getter.of("keys", "io.grpc.Metadata");
    private static final Getter CODE = Getter.of("getCode", "io.grpc.Status");
    private static final Getter DESCRIPTION = Getter.of("getDescription", "io.grpc.Status");
    private static final Getter DEADLINE = Getter.of("getDeadline", "io.grpc.Context");
    private static final Getter EXPIRED = Getter.of("isExpired", "io.grpc.Deadline");
    private static final Pattern PUSHBACK = Pattern.compile("[(,]grpc-retry-pushback-ms=([^,)]*)");
    private static final Pattern CANCELLED = Pattern.compile("(io\\.grpc\\.)?Context (was )?cancelled.*");

    /** The descriptions with which gRPC for Java, Go and C reports its size limits for messages and metadata. */
    private static final Pattern TOO_LARGE = Pattern.compile(
            "gRPC message exceeds maximum size|^message too large \\d|metadata larger than \\d|larger than max\\b|size exceeds hard limit");

    /** Creates the classifier. */
    public GrpcFailures() {}

    @Override
    public @Nullable Verdict classify(Throwable failure) {
        if (!(CODE.read(STATUS.read(failure)) instanceof Enum<?> code)) {
            return null;
        }
        if (isTooLarge(failure)) {
            return Verdict.PERMANENT;
        }
        Verdict verdict = switch (code.name()) {
            case "UNAVAILABLE", "DEADLINE_EXCEEDED", "RESOURCE_EXHAUSTED" -> Verdict.TRANSIENT;
            // A cause never comes from the server, so it shows that this client has lost its connection.
            case "UNKNOWN" -> failure.getCause() instanceof IOException ? Verdict.TRANSIENT : Verdict.PERMANENT;
            case "INTERNAL", "DATA_LOSS", "UNIMPLEMENTED" -> Verdict.PERMANENT;
            case "ABORTED" -> Verdict.CONFLICT.with(Repeat.IF_IDEMPOTENT);
            case "CANCELLED" -> isReset(failure) ? Verdict.TRANSIENT : Verdict.ANSWER;
            default -> Verdict.ANSWER;
        };
        if (verdict.repeat() == Repeat.NEVER) {
            return verdict;
        }
        int millis = isLocal(failure) || hasContextExpired(code.getDeclaringClass()) ? -1 : pushbackMillis(failure);
        return millis < 0 ? verdict.with(Repeat.NEVER) : verdict.after(Duration.ofMillis(millis));
    }

    /**
     * Returns whether the peer has reset the stream. Only the description tells that from the caller's own
     * cancellation, so any description but those of the Netty and OkHttp transports is an answer.
     */
    private static boolean isReset(Throwable failure) {
        String description = ownDescription(failure);
        return description.startsWith("RST_STREAM closed stream") || description.endsWith("\nRst Stream");
    }

    /** Returns the description of a status that the client has created; empty for one that a server has forwarded. */
    private static String ownDescription(Throwable failure) {
        boolean hasTrailers = KEYS.read(TRAILERS.read(failure)) instanceof Set<?> keys && !keys.isEmpty();
        return !hasTrailers && DESCRIPTION.read(STATUS.read(failure)) instanceof String description ? description : "";
    }

    /** Returns whether a message or its metadata exceeds a fixed limit, which the next attempt would exceed again. */
    private static boolean isTooLarge(Throwable failure) {
        Object status = STATUS.read(failure);
        return "RESOURCE_EXHAUSTED".equals(String.valueOf(CODE.read(status)))
                && DESCRIPTION.read(status) instanceof String description
                && TOO_LARGE.matcher(description).find();
    }

    @Override
    public @Nullable String status(Object outcome) {
        return CODE.read(STATUS.read(outcome)) instanceof Enum<?> code ? "gRPC " + code.name() : null;
    }

    /** Returns 0 if there is no pushback, and -1 if it is not a 32-bit integer. The last value counts. */
    private static int pushbackMillis(Throwable failure) {
        MatchResult last = PUSHBACK.matcher(String.valueOf(TRAILERS.read(failure)))
                .results()
                .reduce((earlier, later) -> later)
                .orElse(null);
        try {
            return last == null ? 0 : Integer.parseInt(last.group(1));
        } catch (NumberFormatException malformed) {
            return -1;
        }
    }

    private static boolean hasContextExpired(Class<?> ofGrpc) {
        try {
            Object context = Class.forName("io.grpc.Context", true, ofGrpc.getClassLoader())
                    .getMethod("current")
                    .invoke(null);
            return Boolean.TRUE.equals(EXPIRED.read(DEADLINE.read(context)));
        } catch (ReflectiveOperationException unsupported) {
            throw new IllegalStateException("io.grpc.Context cannot be read; upgrade gRPC", unsupported);
        }
    }

    @Override
    public boolean isLocal(Throwable failure) {
        if (isTooLarge(failure)) {
            return true;
        }
        String description = ownDescription(failure);
        if (description.isEmpty()) {
            return false;
        }
        return switch (String.valueOf(CODE.read(STATUS.read(failure)))) {
            case "DEADLINE_EXCEEDED" ->
                description.startsWith("ClientCall started after") || failure.getCause() instanceof TimeoutException;
            case "CANCELLED" -> CANCELLED.matcher(description).matches();
            default -> false;
        };
    }
}
