package dev.reknit.runtime.client;

import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Flow;
import java.util.function.BiFunction;
import java.util.function.ToIntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the status, headers and request method of the responses, exceptions and requests of HTTP clients. Each library
 * has one entry in {@link #FORMATS}. Reading a status allocates nothing. Thread-safe.
 *
 * <p>The libraries are optional, so their types are named by strings. A {@link Getter} reads null from an object of any
 * other type, which lets a chain of getters skip the steps that do not apply.
 */
public final class HttpMessages {
    private static final String JDK = "java.net.http.";
    private static final String SPRING = "org.springframework.http.";
    private static final String REST = "org.springframework.web.client.";
    private static final String REACTIVE = "org.springframework.web.reactive.function.client.";
    private static final String APACHE = "org.apache.hc.core5.http.";
    private static final String AWS = "software.amazon.awssdk.";
    private static final String[] FEIGN = {"feign.Response", "feign.TypedResponse", "feign.FeignException"};

    private static final Getter SPRING_STATUS = Getter.of("value", SPRING + "HttpStatusCode", SPRING + "HttpStatus");
    private static final Getter SPRING_HEADER = Getter.byKey("getFirst", SPRING + "HttpHeaders");
    private static final Getter AWS_DETAILS =
            Getter.of("awsErrorDetails", AWS + "awscore.exception.AwsServiceException");
    private static final Getter AWS_CODE = Getter.of("errorCode", AWS + "awscore.exception.AwsErrorDetails");
    private static final Getter AWS_STATUS = Getter.of("statusCode", AWS + "core.exception.SdkServiceException");

    /** The wrappers of responses, outermost first. */
    private static final Getter[] WRAPPERS = {
        Getter.of("response", "retrofit2.HttpException"),
        Getter.of("raw", "retrofit2.Response"),
        Getter.of("getHead", APACHE + "Message"),
        Getter.of("getResponse", "jakarta.ws.rs.WebApplicationException")
    };

    private static final List<Format> FORMATS = List.of(
            jdk(),
            spring(),
            webClientFilter(),
            plain("code", "header", "okhttp3.Response"),
            feign(),
            apache(),
            apacheException(),
            aws(),
            plain("getStatus", "getHeaderString", "jakarta.ws.rs.core.Response"),
            plain(
                    "statusCode",
                    "getHeader",
                    "io.vertx.core.http.HttpResponseHead",
                    "io.vertx.mutiny.core.http.HttpClientResponse",
                    "io.vertx.mutiny.ext.web.client.HttpResponse"));

    /**
     * The index of each class in {@link #FORMATS}; or else {@link #WRAPPED} or {@link #NO_FORMAT}, which are negative.
     * The value is of a JDK class, so it does not retain this class loader.
     */
    private static final ClassValue<Integer> FORMAT_INDEX = new ClassValue<>() {
        @Override
        protected Integer computeValue(Class<?> type) {
            for (int i = 0; i < FORMATS.size(); i++) {
                if (FORMATS.get(i).key.isOf(type)) {
                    return i;
                }
            }
            return Stream.of(WRAPPERS).anyMatch(each -> each.isOf(type)) ? WRAPPED : NO_FORMAT;
        }
    };

    /** The value of {@link #FORMAT_INDEX} for a class that has no status that can be read. */
    private static final int NO_FORMAT = -1;

    /** The value of {@link #FORMAT_INDEX} for one of the {@link #WRAPPERS}. */
    private static final int WRAPPED = -2;

    /**
     * The getters that lead from a response or exception to its request, and from there to the HTTP method and its
     * name.
     */
    private static final List<Getter> TO_METHOD = List.of(
            Getter.of("request", JDK + "HttpResponse", REACTIVE + "ClientResponse", "okhttp3.Response", "okhttp3.Call"),
            Getter.of("request", FEIGN),
            Getter.of("getRequest", REACTIVE + "WebClientResponseException"),
            Getter.of("request", "okhttp3.Interceptor$Chain", "retrofit2.Call"),
            Getter.of("method", JDK + "HttpRequest", REACTIVE + "ClientRequest", "okhttp3.Request"),
            Getter.of("httpMethod", "feign.Request"),
            Getter.of("getMethod", SPRING + "HttpRequest", SPRING + "RequestEntity", APACHE + "HttpRequest"),
            Getter.of("getMethod", REACTIVE + "WebClientRequestException"),
            Getter.of("name", SPRING + "HttpMethod", "feign.Request$HttpMethod", APACHE + "Method"));

    private static final Getter JDK_PREVIOUS = Getter.of("previousResponse", JDK + "HttpResponse");
    private static final Getter OKHTTP_PREVIOUS = Getter.of("priorResponse", "okhttp3.Response");
    private static final Getter REST_MESSAGE = Getter.of("getMessage", REST + "RestClientException");
    private static final Getter BODY = Getter.of("body", JDK + "HttpResponse", "retrofit2.Response");
    private static final Getter ERROR_BODY = Getter.of("errorBody", "retrofit2.Response");
    private static final Getter RELEASE_BODY = Getter.of("releaseBody", REACTIVE + "ClientResponse");
    private static final Getter TO_FUTURE = Getter.of("toFuture", "reactor.core.publisher.Mono");

    /** Identifies the types of requests that are yet to be executed, and so have no status. */
    private static final Getter UNSENT_CALL = Getter.of("request", "retrofit2.Call", "okhttp3.Call");

    /**
     * Extracts the HTTP method from an exception message. Spring's blocking clients name the method only there, before
     * the quoted body.
     */
    private static final Pattern METHOD_IN_MESSAGE = Pattern.compile("[^\"]* on ([A-Z]+) request for ");

    private static final Set<String> STATUS_GETTERS =
            Set.of("status", "getStatus", "statusCode", "getStatusCode", "code", "getCode", "getStatusLine");

    private static final ClassValue<Boolean> UNREADABLE = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return !isReadable(type) && (UNSENT_CALL.isOf(type) || resemblesResponse(type));
        }
    };

    /**
     * How to read the status and the headers of one library's responses.
     *
     * @param key a getter that only the types of this library have
     */
    private record Format(
            Getter key, ToIntFunction<Object> status, BiFunction<Object, String, @Nullable Object> header) {}

    private HttpMessages() {}

    // ---- the formats of the libraries

    private static Format jdk() {
        Getter status = Getter.of("statusCode", JDK + "HttpResponse");
        Getter headers = Getter.of("headers", JDK + "HttpResponse");
        Getter header = Getter.byKey("firstValue", JDK + "HttpHeaders");
        return new Format(status, status::readInt, (response, name) -> header.read(headers.read(response), name));
    }

    private static Format spring() {
        String exception = REACTIVE + "WebClientResponseException";
        Getter status = Getter.of(
                "getStatusCode",
                SPRING + "ResponseEntity",
                SPRING + "client.ClientHttpResponse",
                REST + "RestClientResponseException",
                exception);
        Getter headers = Getter.of("getHeaders", SPRING + "HttpEntity", SPRING + "HttpMessage", exception);
        Getter ofRest = Getter.of("getResponseHeaders", REST + "RestClientResponseException");
        return new Format(
                status,
                response -> SPRING_STATUS.readInt(status.read(response)),
                (response, name) ->
                        SPRING_HEADER.read((ofRest.isOf(response.getClass()) ? ofRest : headers).read(response), name));
    }

    private static Format webClientFilter() {
        Getter status = Getter.of("statusCode", REACTIVE + "ClientResponse");
        Getter headers = Getter.of("headers", REACTIVE + "ClientResponse");
        Getter asHeaders = Getter.of("asHttpHeaders", REACTIVE + "ClientResponse$Headers");
        return new Format(
                status,
                response -> SPRING_STATUS.readInt(status.read(response)),
                (response, name) -> SPRING_HEADER.read(asHeaders.read(headers.read(response)), name));
    }

    /** Returns the format of responses that have one method for the status, and one for a header. */
    private static Format plain(String statusMethod, String headerMethod, String... owners) {
        Getter status = Getter.of(statusMethod, owners);
        return new Format(status, status::readInt, Getter.byKey(headerMethod, owners)::read);
    }

    private static Format feign() {
        Getter status = Getter.of("status", FEIGN);
        Getter headers = Getter.of("headers", "feign.Response", "feign.TypedResponse");
        Getter ofException = Getter.of("responseHeaders", "feign.FeignException");
        return new Format(
                status,
                status::readInt,
                (response, name) ->
                        firstHeaderValue((response instanceof Throwable ? ofException : headers).read(response), name));
    }

    private static @Nullable Object firstHeaderValue(@Nullable Object headers, String name) {
        if (headers instanceof Map<?, ?> all) {
            for (Map.Entry<?, ?> each : all.entrySet()) {
                if (name.equalsIgnoreCase(String.valueOf(each.getKey()))
                        && each.getValue() instanceof Collection<?> values) {
                    return values.stream().findFirst();
                }
            }
        }
        return null;
    }

    private static Format apache() {
        Getter status = Getter.of("getCode", APACHE + "HttpResponse");
        Getter header = Getter.byKey("getFirstHeader", APACHE + "HttpResponse");
        Getter value = Getter.of("getValue", APACHE + "NameValuePair");
        return new Format(status, status::readInt, (response, name) -> value.read(header.read(response, name)));
    }

    /** Returns the format of Apache's {@code HttpResponseException}, which does not keep the headers. */
    private static Format apacheException() {
        Getter status = Getter.of("getStatusCode", "org.apache.hc.client5.http.HttpResponseException");
        return new Format(status, status::readInt, (response, name) -> "");
    }

    private static Format aws() {
        Getter http = Getter.of("sdkHttpResponse", AWS + "awscore.exception.AwsErrorDetails");
        Getter header = Getter.byKey("firstMatchingHeader", AWS + "http.SdkHttpResponse");
        return new Format(
                AWS_STATUS,
                AWS_STATUS::readInt,
                (failure, name) -> header.read(http.read(AWS_DETAILS.read(failure)), name));
    }

    // ---- types

    /** Returns the names of the types whose objects show the HTTP method of their request. */
    public static List<String> typesWithMethod() {
        return Stream.concat(
                        TO_METHOD.stream().flatMap(each -> each.owners().stream()), Stream.of("retrofit2.Response"))
                .distinct()
                .toList();
    }

    /** Returns whether a type is one of {@link #typesWithMethod}, or a subtype of one. */
    public static boolean showsMethod(Class<?> type) {
        return ERROR_BODY.isOf(type) || TO_METHOD.stream().anyMatch(each -> each.isOf(type));
    }

    /** Returns the names of the types whose status this class can read. */
    public static List<String> typesWithStatus() {
        return Stream.concat(FORMATS.stream().map(Format::key), Stream.of(WRAPPERS))
                .flatMap(each -> each.owners().stream())
                .toList();
    }

    /** Returns whether objects of a type have a status that this class can read. */
    public static boolean isReadable(Class<?> type) {
        return FORMAT_INDEX.get(type) != NO_FORMAT;
    }

    /** Returns whether a type stands for an HTTP exchange whose status this class cannot read. */
    public static boolean isUnreadable(Class<?> type) {
        return UNREADABLE.get(type);
    }

    /**
     * Returns whether a type has getters for a status and for headers, and a method of a class with "Response" in its
     * name.
     */
    private static boolean resemblesResponse(Class<?> type) {
        try {
            Method[] methods = type.getMethods();
            return Arrays.stream(methods)
                            .anyMatch(each -> each.getParameterCount() == 0 && STATUS_GETTERS.contains(each.getName()))
                    && Arrays.stream(methods).anyMatch(each -> each.getName().matches("headers?|get(All)?Headers?"))
                    && Arrays.stream(methods)
                            .anyMatch(each -> each.getDeclaringClass().getName().contains("Response"));
        } catch (LinkageError optionalDependency) {
            return false;
        }
    }

    // ---- reading a message

    /** Returns the status of a response or exception; 0 if it has none. */
    public static int status(Object outcome) {
        Object response = unwrap(outcome);
        int format = FORMAT_INDEX.get(response.getClass());
        return format < 0 ? 0 : Math.max(0, FORMATS.get(format).status.applyAsInt(response));
    }

    private static Object unwrap(Object outcome) {
        Object response = outcome;
        if (FORMAT_INDEX.get(outcome.getClass()) == WRAPPED) {
            for (Getter each : WRAPPERS) {
                Object inner = each.read(response);
                response = inner == null ? response : inner;
            }
        }
        return response;
    }

    /** Returns the first value of a header of a response or exception; empty if there is none. */
    public static String header(Object outcome, String name) {
        Object response = unwrap(outcome);
        int format = FORMAT_INDEX.get(response.getClass());
        Object found = format < 0 ? null : FORMATS.get(format).header.apply(response, name);
        Object value = found instanceof Optional<?> optional ? optional.orElse(null) : found;
        return value == null ? "" : value.toString().strip();
    }

    /** Returns the idempotency of the HTTP method that a request, a response or an exception shows. */
    public static Idempotency idempotency(@Nullable Object message) {
        if (message == null || message instanceof String) {
            return Idempotency.NO_REQUEST;
        }
        if (REST_MESSAGE.read(message) instanceof String text) {
            Matcher method = METHOD_IN_MESSAGE.matcher(text);
            return Idempotency.ofMethod(method.lookingAt() ? method.group(1) : null);
        }
        Object reached = unwrap(message);
        for (Getter each : TO_METHOD) {
            Object next = each.read(reached);
            reached = next == null ? reached : next;
        }
        return Idempotency.ofMethod(reached instanceof String name ? name : null)
                .and(ofPrevious(message));
    }

    /** Returns the idempotency of the earlier requests that were redirected to the request of a response. */
    public static Idempotency ofPrevious(Object outcome) {
        Object response = unwrap(outcome);
        Object previous = JDK_PREVIOUS.read(response) instanceof Optional<?> ofJdk
                ? ofJdk.orElse(null)
                : OKHTTP_PREVIOUS.read(response);
        return idempotency(previous);
    }

    /** Returns whether an exception of Spring shows that a response has arrived, but its body cannot be converted. */
    public static boolean isUnconvertibleBody(Throwable failure) {
        return REST_MESSAGE.read(failure) instanceof String message
                ? message.startsWith("Error while extracting response")
                        || message.startsWith("Could not extract response")
                : failure.getClass().getName().equals("org.springframework.core.codec.DecodingException");
    }

    /** Returns whether a service of AWS reports that it has stopped waiting for a request. It does so with 400. */
    public static boolean isAwsTimeout(Throwable failure) {
        return AWS_CODE.read(AWS_DETAILS.read(failure)) instanceof String code
                && (code.equals("RequestTimeout") || code.equals("RequestTimeoutException"));
    }

    /** Returns whether the body of a response has been written to a file. */
    public static boolean isInFile(Object response) {
        return BODY.read(response) instanceof Path;
    }

    /** Returns the object that frees the connection of a response; null if it holds none, or is no response. */
    public static @Nullable AutoCloseable connection(Object result) {
        if (!isReadable(result.getClass())) {
            return null;
        }
        if (RELEASE_BODY.isOf(result.getClass())) {
            return () -> TO_FUTURE.read(RELEASE_BODY.read(result));
        }
        // Close the response itself, or else Retrofit's error body, or else the body.
        Object holder = result instanceof AutoCloseable ? result : ERROR_BODY.read(result);
        if (holder == null) {
            holder = BODY.read(result);
        }
        if (holder instanceof Flow.Publisher<?> body) {
            return () -> body.subscribe(new Canceller());
        }
        return holder instanceof AutoCloseable resource ? resource : null;
    }

    /** Cancels a body that nobody has subscribed to. */
    private static final class Canceller implements Flow.Subscriber<Object> {
        @Override
        public void onSubscribe(Flow.Subscription subscription) {
            subscription.cancel();
        }

        @Override
        public void onNext(Object item) {}

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onComplete() {}
    }
}
