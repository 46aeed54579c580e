package dev.reknit.runtime.classify;

import dev.reknit.Classifier;
import dev.reknit.Verdict;
import dev.reknit.Verdict.Repeat;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.client.Getter;
import dev.reknit.runtime.client.HttpMessages;
import dev.reknit.runtime.client.Idempotency;
import dev.reknit.runtime.client.ReadsHttp;
import dev.reknit.runtime.client.RequestMethods;
import java.io.Closeable;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Classifies the responses and exceptions of the JDK's {@code HttpClient}; Spring's {@code RestClient},
 * {@code RestTemplate}, {@code WebClient} and HTTP interfaces; OkHttp, Retrofit, Feign, Apache HttpClient 5, Jakarta
 * REST, Vert.x and the AWS SDK 2.
 *
 * <p>408 and 429 are {@linkplain Verdict#NOT_EXECUTED not executed}, as is 413 with {@code Retry-After}. 501 and 505
 * are {@linkplain Verdict#PERMANENT permanent}, and other 5xx {@linkplain Verdict#TRANSIENT transient}. Any other
 * status is an answer. {@code Retry-After} gives the delay.
 *
 * <p>A call that may have been executed is repeated only if it is declared {@link dev.reknit.Idempotent}, or its request
 * has an idempotent HTTP method, such as GET or PUT. The request is read from the arguments, or from the annotation of
 * a client interface. The build rejects a repeated method that has none of these.
 *
 * <p>{@code @Resilient} and pools use this classifier without naming it.
 */
public final class HttpFailures implements Classifier, ReadsHttp {
    private static final String AWS = "software.amazon.awssdk.core.exception.";
    private static final Getter THROTTLED = Getter.of("isThrottlingException", AWS + "SdkServiceException");

    /** The message prefix with which the AWS SDK attaches the failures of its own earlier attempts. */
    private static final String AWS_ATTEMPT = "Request attempt ";

    private static final int CONTENT_TOO_LARGE = 413;

    /** Creates the classifier. */
    public HttpFailures() {}

    /**
     * Classifies a response, for the classifier of another HTTP client.
     *
     * @param retryAfter the value of the {@code Retry-After} header; null for none
     */
    public static Verdict ofStatus(int status, @Nullable String retryAfter) {
        return ofStatusAndHeaders(status, retryAfter == null ? "" : retryAfter.strip(), "");
    }

    /** Classifies a status with the headers {@code Retry-After} and {@code Date}, which are empty if absent. */
    private static Verdict ofStatusAndHeaders(int status, String retryAfter, String date) {
        Verdict verdict =
                status == CONTENT_TOO_LARGE && !retryAfter.isEmpty() ? Verdict.NOT_EXECUTED : ofStatusAlone(status);
        return verdict.repeat() == Repeat.NEVER ? verdict : verdict.after(delay(retryAfter, date));
    }

    private static Verdict ofStatusAlone(int status) {
        return switch (status) {
            case 408, 429 -> Verdict.NOT_EXECUTED;
            case 501, 505 -> Verdict.PERMANENT;
            default -> status >= 500 ? Verdict.TRANSIENT : Verdict.ANSWER;
        };
    }

    @Override
    public @Nullable Verdict classify(Throwable failure) {
        int status = HttpMessages.status(failure);
        // Ignore a successful status if the failure has a cause: WebClient and Feign report a broken body with the
        // successful status that preceded it.
        if (status >= 400 || (status > 0 && failure.getCause() == null)) {
            return ofResponse(failure, isThrottled(failure) ? 429 : HttpMessages.isAwsTimeout(failure) ? 504 : status);
        }
        // There is no status to judge. A request that is not idempotent, or that was answered with a body that cannot
        // be converted, is repeated only if a declaration permits it.
        boolean needsDeclaration = HttpMessages.idempotency(failure) == Idempotency.NOT_IDEMPOTENT
                || HttpMessages.isUnconvertibleBody(failure);
        return needsDeclaration ? Verdict.TRANSIENT.with(Repeat.IF_DECLARED_IDEMPOTENT) : null;
    }

    @Override
    public @Nullable Verdict classifyResult(Object result) {
        int status = HttpMessages.status(result);
        return status == 0 ? null : ofResponse(result, status);
    }

    /**
     * Returns whether a response or an exception says that the caller has sent too many requests.
     *
     * @hidden Internal; not part of the API.
     */
    public static boolean isThrottled(Object outcome) {
        int status = HttpMessages.status(outcome);
        // Many services of AWS throttle with 400.
        return status == 429 || (status > 0 && status < 500 && Boolean.TRUE.equals(THROTTLED.read(outcome)));
    }

    /** Classifies a response, or an exception that reports one. */
    private static Verdict ofResponse(Object response, int status) {
        // The headers matter only if the request may be repeated, which for 413 depends on Retry-After.
        if (ofStatusAlone(status).repeat() == Repeat.NEVER && status != CONTENT_TOO_LARGE) {
            return ofStatusAlone(status);
        }
        Verdict verdict = ofStatusAndHeaders(status, header(response, "Retry-After"), header(response, "Date"));
        // The next body would be written over the error page, or after it, and the file would be a mixture of both.
        if (HttpMessages.isInFile(response)) {
            return verdict.with(Repeat.NEVER);
        }
        // ALWAYS claims that the call was not executed, which the status cannot prove for an earlier request.
        if (verdict.repeat() == Repeat.ALWAYS && followsOtherRequest(response)) {
            verdict = verdict.with(Repeat.IF_IDEMPOTENT);
        }
        // The response shows a request that is not idempotent, so only a declaration can permit another attempt.
        if (verdict.repeat() == Repeat.IF_IDEMPOTENT
                && HttpMessages.idempotency(response) == Idempotency.NOT_IDEMPOTENT) {
            return verdict.with(Repeat.IF_DECLARED_IDEMPOTENT);
        }
        return verdict;
    }

    /**
     * Returns whether a response follows a redirected non-idempotent request, or a request that the client has already
     * repeated. The status then says nothing about the earlier request.
     */
    private static boolean followsOtherRequest(Object response) {
        if (response instanceof Throwable failure) {
            for (Throwable each : failure.getSuppressed()) {
                if (String.valueOf(each.getMessage()).startsWith(AWS_ATTEMPT)) {
                    return true;
                }
            }
        }
        return HttpMessages.ofPrevious(response) == Idempotency.NOT_IDEMPOTENT;
    }

    /**
     * Returns a header of a response or exception. Also looks in the exception's cause, where older versions of Feign
     * keep the headers.
     */
    private static String header(Object response, String name) {
        String value = HttpMessages.header(response, name);
        return value.isEmpty() && response instanceof Throwable failure && failure.getCause() != null
                ? HttpMessages.header(failure.getCause(), name)
                : value;
    }

    @Override
    public @Nullable String status(Object outcome) {
        int status = HttpMessages.status(outcome);
        return status == 0 ? null : "HTTP " + status;
    }

    @Override
    public boolean inspects(Class<?> resultType) {
        // A general type, such as Object, Closeable or Spring's HttpEntity, may hold a response. A response type whose
        // status cannot be read is inspected too, so that this is reported.
        return resultType.isAssignableFrom(Closeable.class)
                || resultType.getName().equals("org.springframework.http.HttpEntity")
                || HttpMessages.isReadable(resultType)
                || HttpMessages.isUnreadable(resultType);
    }

    @Override
    public boolean isIdempotent(Method method, List<@Nullable Object> arguments) {
        return RequestMethods.ofCall(method, arguments) != Idempotency.NOT_IDEMPOTENT;
    }

    @Override
    public @Nullable AutoCloseable resource(Object result) {
        return HttpMessages.connection(result);
    }

    private static Duration delay(String retryAfter, String date) {
        return RetryAfterHeader.parse(
                retryAfter, date, Environment.current().clock().instant());
    }
}
