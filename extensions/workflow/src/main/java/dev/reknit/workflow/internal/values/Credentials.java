package dev.reknit.workflow.internal.values;

import dev.reknit.runtime.internal.Redaction;
import java.lang.reflect.Field;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps secrets out of recorded exceptions and logs: omits the HTTP request that an exception refers to, and masks the
 * URLs that operators are shown.
 */
public final class Credentials {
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

    private static final Pattern URL = Pattern.compile("://(?:\\[[\\w:.]*+])?[^\\s\\]\"'<>]{1,8192}+");

    private Credentials() {}

    static boolean isRequest(@Nullable Class<?> type) {
        return type != null
                && (REQUEST_TYPES.contains(type.getName())
                        || isRequest(type.getSuperclass())
                        || Stream.of(type.getInterfaces()).anyMatch(Credentials::isRequest));
    }

    /** Returns whether a field of Spring's WebClient exception may hold the URL or headers of its request. */
    static boolean isOfRequest(Field field) {
        return field.getDeclaringClass().getName().equals(WEB_CLIENT)
                && !field.getName().equals("method");
    }

    /** Masks the passwords and tokens of the URLs in a message. */
    public static String mask(String message) {
        return URL.matcher(message).replaceAll(url -> Matcher.quoteReplacement(Redaction.of(url.group())));
    }

    /** Returns an exception for the log: the given one, or a substitute if its messages need masking. */
    public static Throwable mask(Throwable failure) {
        return mask(failure, new IdentityHashMap<>());
    }

    private static Throwable mask(Throwable failure, Map<Throwable, Throwable> seen) {
        // The placeholder ends a cycle of causes.
        Throwable known =
                seen.putIfAbsent(failure, new Masked(failure.getClass().getName(), null));
        if (known != null) {
            return known;
        }
        String text = failure.getClass().getName() + ": " + FailureReport.rawMessage(failure);
        Throwable cause = failure.getCause() == null ? null : mask(failure.getCause(), seen);
        List<Throwable> suppressed =
                Stream.of(failure.getSuppressed()).map(each -> mask(each, seen)).toList();
        Throwable shown = failure;
        if (!mask(text).equals(text)
                || !Objects.equals(cause, failure.getCause())
                || !suppressed.equals(List.of(failure.getSuppressed()))) {
            shown = new Masked(mask(text), cause);
            shown.setStackTrace(failure.getStackTrace());
            suppressed.forEach(shown::addSuppressed);
        }
        seen.put(failure, shown);
        return shown;
    }

    /** The substitute for an exception. Its message begins with the class of the original. */
    private static final class Masked extends Exception {
        private static final long serialVersionUID = 1;

        Masked(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }
}
