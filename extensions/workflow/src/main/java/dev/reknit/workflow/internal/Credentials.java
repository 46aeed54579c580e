package dev.reknit.workflow.internal;

import dev.reknit.runtime.internal.Redaction;
import java.lang.reflect.Field;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Keeps the credentials of a failed request out of its recorded exception. */
final class Credentials {
    /** The requests of HTTP clients. Their URL, headers and body may all contain credentials. */
    private static final Set<String> REQUEST_TYPES = Set.of(
            "feign.Request",
            "feign.RequestTemplate",
            "okhttp3.Request",
            "org.apache.http.HttpRequest",
            "org.apache.hc.core5.http.HttpRequest",
            "org.springframework.http.HttpRequest",
            "org.springframework.http.RequestEntity",
            "software.amazon.awssdk.http.SdkHttpRequest");

    /** An exception that has the URL and headers of its request in fields of their own. */
    private static final String WEB_CLIENT =
            "org.springframework.web.reactive.function.client.WebClientRequestException";

    /** The headers that carry credentials, by RFC 9110 and RFC 6265. */
    private static final Set<String> HEADERS = Set.of("authorization", "proxy-authorization", "cookie", "set-cookie");

    private static final Pattern URL = Pattern.compile("://(?:\\[[\\w:.]*+])?[^\\s\\]\"'<>]{1,8192}+");

    private Credentials() {}

    static boolean isRequest(@Nullable Class<?> type) {
        return type != null
                && (REQUEST_TYPES.contains(type.getName())
                        || isRequest(type.getSuperclass())
                        || Stream.of(type.getInterfaces()).anyMatch(Credentials::isRequest));
    }

    static boolean isOfRequest(Field field) {
        return field.getDeclaringClass().getName().equals(WEB_CLIENT)
                && !field.getName().equals("method");
    }

    static boolean isHeader(@Nullable Object key) {
        return key instanceof String name && HEADERS.contains(name.toLowerCase(Locale.ROOT));
    }

    /** Masks the passwords and tokens of the URLs in a message. */
    static String mask(String message) {
        return URL.matcher(message).replaceAll(url -> Matcher.quoteReplacement(Redaction.of(url.group())));
    }

    /**
     * Returns an object of a value that is being encoded, or a copy of a map without its credentials.
     *
     * @throws IllegalArgumentException if the credentials cannot be removed here
     */
    static Object remove(Object object) {
        if (isRequest(object.getClass())) {
            throw new IllegalArgumentException("a request");
        }
        if (!(object instanceof Map<?, ?> map) || map.keySet().stream().noneMatch(Credentials::isHeader)) {
            return object;
        }
        if (map.getClass().getEnclosingClass() == Collections.class && map.size() > 1) {
            return map; // This is a view, and its backing map is encoded next.
        }
        if (!(map instanceof HashMap<?, ?> || map instanceof TreeMap<?, ?>)
                && map.getClass().getEnclosingClass() != Map.of().getClass().getEnclosingClass()) {
            throw new IllegalArgumentException("a map with credentials");
        }
        Map<?, ?> copy = map instanceof SortedMap<?, ?> sorted ? new TreeMap<>(sorted) : new LinkedHashMap<>(map);
        copy.keySet().removeIf(Credentials::isHeader);
        return copy;
    }
}
