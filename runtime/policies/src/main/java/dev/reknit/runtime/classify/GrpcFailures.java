package dev.reknit.runtime.classify;

import dev.reknit.Classifier;
import dev.reknit.Verdict;
import dev.reknit.Verdict.Repeat;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Classifies the status exceptions of gRPC.
 *
 * <p>{@code UNAVAILABLE}, {@code DEADLINE_EXCEEDED} and {@code RESOURCE_EXHAUSTED} are {@linkplain Verdict#TRANSIENT
 * transient}. {@code INTERNAL}, {@code UNKNOWN}, {@code DATA_LOSS} and {@code UNIMPLEMENTED} are {@linkplain
 * Verdict#PERMANENT permanent}. {@code ABORTED} is retried without counting as a failure. Any other code is an answer.
 * The trailer {@code grpc-retry-pushback-ms} gives the delay, or forbids the retry if it is negative.
 */
public final class GrpcFailures implements Classifier {
    private static final String[] EXCEPTIONS = {"io.grpc.StatusRuntimeException", "io.grpc.StatusException"};
    private static final Getter STATUS = Getter.of("getStatus", EXCEPTIONS);
    private static final Getter TRAILERS = Getter.of("getTrailers", EXCEPTIONS);
    private static final Getter CODE = Getter.of("getCode", "io.grpc.Status");
    private static final Pattern PUSHBACK = Pattern.compile("[(,]grpc-retry-pushback-ms=(-?\\d{1,18})[,)]");

    /** Creates the classifier. */
    public GrpcFailures() {}

    @Override
    public @Nullable Verdict classify(Throwable failure) {
        if (!(CODE.read(STATUS.read(failure)) instanceof Enum<?> code)) {
            return null;
        }
        Verdict verdict = switch (code.name()) {
            case "UNAVAILABLE", "DEADLINE_EXCEEDED", "RESOURCE_EXHAUSTED" -> Verdict.TRANSIENT;
            case "INTERNAL", "UNKNOWN", "DATA_LOSS", "UNIMPLEMENTED" -> Verdict.PERMANENT;
            case "ABORTED" -> Verdict.CONFLICT.with(Repeat.IF_IDEMPOTENT);
            default -> Verdict.ANSWER;
        };
        Matcher pushback = PUSHBACK.matcher(String.valueOf(TRAILERS.read(failure)));
        if (!pushback.find()) {
            return verdict;
        }
        long millis = Long.parseLong(pushback.group(1));
        return millis < 0 ? verdict.with(Repeat.NEVER) : verdict.after(Duration.ofMillis(millis));
    }
}
