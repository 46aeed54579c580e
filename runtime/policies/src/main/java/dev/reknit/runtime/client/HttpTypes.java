package dev.reknit.runtime.client;

import java.util.List;
import java.util.concurrent.Future;

/**
 * Determines whether a class has a supertype in one of the libraries that {@link HttpMessages} reads. Checking this
 * first avoids loading {@code HttpMessages} in an application without HTTP clients. Thread-safe.
 */
public final class HttpTypes extends ClassValue<Boolean> {
    /** The only instance. */
    public static final HttpTypes INSTANCE = new HttpTypes();

    /**
     * The packages of the supported libraries. A test checks that they cover every type whose status
     * {@link HttpMessages} can read.
     */
    static final List<String> PACKAGES = List.of(
            "java.net.http.",
            "org.springframework.http.",
            "org.springframework.web.",
            "org.apache.hc.",
            "software.amazon.awssdk.",
            "jakarta.ws.rs.",
            "io.vertx.core.http.",
            "io.vertx.mutiny.core.http.",
            "io.vertx.mutiny.ext.web.client.",
            "feign.",
            "okhttp3.",
            "retrofit2.");

    private HttpTypes() {}

    /** Returns whether cancelling a future loses its response without closing it, as Feign's future does. */
    public static boolean dropsResponseWhenCancelled(Future<?> future) {
        return future.getClass().getName().startsWith("feign.");
    }

    @Override
    protected Boolean computeValue(Class<?> type) {
        boolean found = type.getSuperclass() != null && get(type.getSuperclass());
        for (Class<?> each : type.getInterfaces()) {
            found |= get(each);
        }
        for (String each : PACKAGES) {
            found |= type.getName().startsWith(each);
        }
        return found;
    }
}
