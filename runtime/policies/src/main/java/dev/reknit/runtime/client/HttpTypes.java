package dev.reknit.runtime.client;

import java.util.List;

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
