package dev.reknit.runtime.client;

import java.util.List;

/**
 * Says whether a class has a supertype in one of the libraries that {@link HttpMessages} reads. Asking this first spares
 * an application without HTTP clients the loading of that class. Thread-safe.
 */
public final class HttpTypes extends ClassValue<Boolean> {
    /** The only instance. */
    public static final HttpTypes INSTANCE = new HttpTypes();

    /** A test checks that these cover every type whose status {@link HttpMessages} can read. */
    static final List<String> PACKAGES = List.of(
            "java.net.http.",
            "org.springframework.http.",
            "org.springframework.web.",
            "org.apache.hc.",
            "software.amazon.awssdk.",
            "feign.",
            "okhttp3.",
            "retrofit2.");

    private HttpTypes() {}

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
