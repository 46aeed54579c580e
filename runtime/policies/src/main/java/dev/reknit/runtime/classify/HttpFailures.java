package dev.reknit.runtime.classify;

import dev.reknit.Classifier;
import dev.reknit.Verdict;
import dev.reknit.Verdict.Repeat;
import dev.reknit.runtime.Environment;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Classifies the responses and exceptions of the JDK's {@code HttpClient}, and of Spring's {@code RestClient}, {@code
 * RestTemplate}, {@code WebClient} and HTTP interfaces.
 *
 * <p>408 and 429 are {@linkplain Verdict#NOT_EXECUTED not executed}, 501 and 505 {@linkplain Verdict#PERMANENT
 * permanent}, and other 5xx {@linkplain Verdict#TRANSIENT transient}. Any other status is an answer. {@code Retry-After}
 * gives the delay.
 *
 * <p>POST and PATCH are not idempotent where the response, the exception, an argument or an exchange annotation shows
 * the method. Timeouts and the status exceptions of {@code RestClient} do not show it, so also declare such a method
 * with {@code @Idempotent(false)}.
 */
public final class HttpFailures implements Classifier {
    private static final String JDK = "java.net.http.";
    private static final String SPRING = "org.springframework.http.";
    private static final String REST = "org.springframework.web.client.";
    private static final String REACTIVE = "org.springframework.web.reactive.function.client.";
    private static final String EXCHANGE = "org.springframework.web.service.annotation.HttpExchange";

    private static final Getter JDK_STATUS = Getter.of("statusCode", JDK + "HttpResponse");
    private static final Getter JDK_HEADERS = Getter.of("headers", JDK + "HttpResponse");
    private static final Getter JDK_HEADER = Getter.byKey("firstValue", JDK + "HttpHeaders");
    private static final Getter JDK_REQUEST = Getter.of("request", JDK + "HttpResponse");
    private static final Getter JDK_PREVIOUS = Getter.of("previousResponse", JDK + "HttpResponse");
    private static final Getter JDK_METHOD = Getter.of("method", JDK + "HttpRequest");
    private static final Getter JDK_BODY = Getter.of("body", JDK + "HttpResponse");

    private static final Getter STATUS = Getter.of(
            "getStatusCode",
            SPRING + "ResponseEntity",
            SPRING + "client.ClientHttpResponse",
            REST + "RestClientResponseException",
            REACTIVE + "WebClientResponseException");
    private static final Getter STATUS_VALUE = Getter.of("value", SPRING + "HttpStatusCode", SPRING + "HttpStatus");
    private static final Getter HEADERS = Getter.of(
            "getHeaders", SPRING + "HttpEntity", SPRING + "HttpMessage", REACTIVE + "WebClientResponseException");
    private static final Getter REST_HEADERS = Getter.of("getResponseHeaders", REST + "RestClientResponseException");
    private static final Getter HEADER = Getter.byKey("getFirst", SPRING + "HttpHeaders");
    private static final Getter REQUEST = Getter.of("getRequest", REACTIVE + "WebClientResponseException");
    private static final Getter METHOD = Getter.of(
            "getMethod", SPRING + "HttpRequest", SPRING + "RequestEntity", REACTIVE + "WebClientRequestException");
    private static final Getter METHOD_NAME = Getter.of("name", SPRING + "HttpMethod");
    private static final Getter EXCHANGE_METHOD = Getter.of("method", EXCHANGE);
    private static final Getter REST_MESSAGE = Getter.of("getMessage", REST + "RestClientException");

    private static final Getter FILTER_STATUS = Getter.of("statusCode", REACTIVE + "ClientResponse");
    private static final Getter FILTER_HEADERS = Getter.of("headers", REACTIVE + "ClientResponse");
    private static final Getter AS_HEADERS = Getter.of("asHttpHeaders", REACTIVE + "ClientResponse$Headers");
    private static final Getter FILTER_REQUEST = Getter.of("request", REACTIVE + "ClientResponse");
    private static final Getter FILTER_METHOD = Getter.of("method", REACTIVE + "ClientRequest");
    private static final Getter RELEASE_BODY = Getter.of("releaseBody", REACTIVE + "ClientResponse");
    private static final Getter TO_FUTURE = Getter.of("toFuture", "reactor.core.publisher.Mono");

    /** Spring's blocking clients name the method only in their messages. */
    private static final Pattern UNSAFE_IN_MESSAGE = Pattern.compile("[^\"]* on (POST|PATCH) request for ");

    /** Creates the classifier. */
    public HttpFailures() {}

    /**
     * Classifies a response, for the classifier of another HTTP client.
     *
     * @param retryAfter the value of the {@code Retry-After} header; null for none
     */
    public static Verdict ofStatus(int status, @Nullable String retryAfter) {
        Verdict verdict = ofStatus(status);
        return verdict.isAnswer() || retryAfter == null ? verdict : verdict.after(delay(retryAfter.strip(), ""));
    }

    private static Verdict ofStatus(int status) {
        return switch (status) {
            case 408, 429 -> Verdict.NOT_EXECUTED;
            case 501, 505 -> Verdict.PERMANENT;
            default -> status >= 500 ? Verdict.TRANSIENT : Verdict.ANSWER;
        };
    }

    @Override
    public @Nullable Verdict classify(Throwable failure) {
        Verdict verdict = classifyResult(failure);
        if (verdict != null && status(failure) < 400 && failure.getCause() != null) {
            verdict = null; // WebClient reports a broken body with the successful status that preceded it.
        }
        return verdict == null && (showsUnsafeMethod(failure) || isUnreadableBody(failure))
                ? Verdict.TRANSIENT.with(Repeat.IF_DECLARED_IDEMPOTENT)
                : verdict;
    }

    @Override
    public @Nullable Verdict classifyResult(Object result) {
        int status = status(result);
        if (status == 0) {
            return null;
        }
        Verdict verdict = ofStatus(status);
        if (verdict.repeat() == Repeat.NEVER) {
            return verdict;
        }
        if (followsUnsafeRequest(result) || (verdict.repeat() == Repeat.IF_IDEMPOTENT && showsUnsafeMethod(result))) {
            verdict = verdict.with(Repeat.IF_DECLARED_IDEMPOTENT);
        }
        return verdict.after(delay(header(result, "Retry-After"), header(result, "Date")));
    }

    @Override
    public boolean inspects(Class<?> resultType) {
        return resultType == Object.class
                || JDK_STATUS.isOf(resultType)
                || HEADERS.isOf(resultType)
                || FILTER_STATUS.isOf(resultType);
    }

    @Override
    public boolean isIdempotent(Method method, List<@Nullable Object> arguments) {
        return arguments.stream().noneMatch(HttpFailures::isUnsafeRequest)
                && Arrays.stream(method.getAnnotations())
                        .flatMap(each -> Stream.concat(
                                Stream.of(each),
                                Arrays.stream(each.annotationType().getAnnotations())))
                        .noneMatch(each -> isUnsafe(EXCHANGE_METHOD.read(each)));
    }

    @Override
    public @Nullable AutoCloseable resource(Object result) {
        if (RELEASE_BODY.isOf(result.getClass())) {
            return () -> TO_FUTURE.read(RELEASE_BODY.read(result));
        }
        Object holder = STATUS.isOf(result.getClass()) ? result : JDK_BODY.read(result);
        return holder instanceof AutoCloseable resource ? resource : null;
    }

    private static int status(Object outcome) {
        int status = JDK_STATUS.readInt(outcome);
        status = status != 0 ? status : STATUS_VALUE.readInt(STATUS.read(outcome));
        return status != 0 ? status : STATUS_VALUE.readInt(FILTER_STATUS.read(outcome));
    }

    /** These exceptions show that the server has executed the request, but not its method. */
    private static boolean isUnreadableBody(Throwable failure) {
        return REST_MESSAGE.read(failure) instanceof String message
                ? message.startsWith("Error while extracting response")
                        || message.startsWith("Could not extract response")
                : failure.getClass().getName().equals("org.springframework.core.codec.DecodingException");
    }

    private static Duration delay(String retryAfter, String date) {
        return RetryAfterHeader.parse(
                retryAfter, date, Environment.current().clock().instant());
    }

    private static String header(Object response, String name) {
        Object spring = HEADERS.read(response);
        spring = spring != null ? spring : AS_HEADERS.read(FILTER_HEADERS.read(response));
        Object value = JDK_HEADER.read(JDK_HEADERS.read(response), name) instanceof Optional<?> jdk
                ? jdk.orElse(null)
                : HEADER.read(spring != null ? spring : REST_HEADERS.read(response), name);
        return value == null ? "" : value.toString().strip();
    }

    /** A POST that was answered with a redirect may have been executed, whatever became of the request after it. */
    private static boolean followsUnsafeRequest(Object response) {
        return JDK_PREVIOUS.read(response) instanceof Optional<?> previous
                && previous.isPresent()
                && (showsUnsafeMethod(previous.get()) || followsUnsafeRequest(previous.get()));
    }

    private static boolean showsUnsafeMethod(Object outcome) {
        return isUnsafeRequest(outcome)
                || isUnsafeRequest(JDK_REQUEST.read(outcome))
                || isUnsafeRequest(REQUEST.read(outcome))
                || isUnsafeRequest(FILTER_REQUEST.read(outcome))
                || (REST_MESSAGE.read(outcome) instanceof String message
                        && UNSAFE_IN_MESSAGE.matcher(message).lookingAt());
    }

    private static boolean isUnsafeRequest(@Nullable Object request) {
        return isUnsafe(JDK_METHOD.read(request))
                || isUnsafe(METHOD_NAME.read(request))
                || isUnsafe(METHOD_NAME.read(FILTER_METHOD.read(request)))
                || isUnsafe(METHOD_NAME.read(METHOD.read(request)));
    }

    private static boolean isUnsafe(@Nullable Object method) {
        return "POST".equals(method) || "PATCH".equals(method);
    }
}
