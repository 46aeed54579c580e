package dev.reknit.runtime.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Asks the requests of the JDK, OkHttp and Apache whether their bodies can be sent again. Thread-safe. */
public final class RequestBodies {
    private static final String APACHE = "org.apache.hc.core5.http.";

    private static final Getter IS_ONE_SHOT = Getter.of("isOneShot", "okhttp3.RequestBody");
    private static final Getter IS_EXECUTED = Getter.of("isExecuted", "okhttp3.Call", "retrofit2.Call");
    private static final Getter IS_REPEATABLE = Getter.of(
            "isRepeatable",
            APACHE + "HttpEntity",
            APACHE + "nio.AsyncEntityProducer",
            APACHE + "nio.AsyncRequestProducer");

    /** Negative for a body of the JDK that is read from a stream, an iterator or a publisher. */
    private static final Getter LENGTH = Getter.of("contentLength", "java.net.http.HttpRequest$BodyPublisher");

    /** The getters that lead toward a body. In OkHttp 4, a multipart body does not ask its parts. */
    private static final List<Getter> TO_CONTENT = List.of(
            Getter.of("request", "okhttp3.Call", "okhttp3.Interceptor$Chain", "retrofit2.Call"),
            Getter.of("body", "okhttp3.Request", "okhttp3.MultipartBody$Part"),
            Getter.of("bodyPublisher", "java.net.http.HttpRequest"),
            Getter.of("parts", "okhttp3.MultipartBody"),
            Getter.of("getEntity", APACHE + "HttpEntityContainer"),
            Getter.of("getBody", "org.springframework.http.HttpEntity"));

    private RequestBodies() {}

    /** Returns whether an object is a body that may not be sent again, or a call that has been executed. */
    public static boolean isOneShot(Object body) {
        return Boolean.TRUE.equals(IS_ONE_SHOT.read(body))
                || Boolean.TRUE.equals(IS_EXECUTED.read(body))
                || Boolean.FALSE.equals(IS_REPEATABLE.read(body))
                || (LENGTH.read(body) instanceof Long length && length < 0);
    }

    /** Returns the request of a call, the body of a request, or the list of the parts of a body; otherwise null. */
    public static @Nullable Object content(Object holder) {
        for (Getter each : TO_CONTENT) {
            if (each.isOf(holder.getClass())) {
                return each.read(holder);
            }
        }
        return null;
    }
}
