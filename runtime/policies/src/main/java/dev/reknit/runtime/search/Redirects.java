package dev.reknit.runtime.search;

import dev.reknit.runtime.client.Getter;
import java.lang.reflect.Field;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads whether an HTTP client follows the redirect of a POST. */
final class Redirects {
    static final Getter JDK = Getter.of("followRedirects", "java.net.http.HttpClient");
    static final Getter OKHTTP = Getter.of("followRedirects", "okhttp3.OkHttpClient");

    private static final Getter NETTY_SETTINGS = Getter.of("configuration", "reactor.netty.http.client.HttpClient");
    private static final Getter NETTY =
            Getter.of("followRedirectPredicate", "reactor.netty.http.client.HttpClientConfig");
    private static final Getter FEIGN = Getter.of("isFollowRedirects", "feign.Request$Options");

    /** The request factories that let {@code HttpURLConnection} follow only the redirects of a GET. */
    private static final Pattern SPRING_SIMPLE =
            Pattern.compile("org\\.springframework\\..*[.$]SimpleClientHttps?RequestFactory");

    private static final Pattern APACHE =
            Pattern.compile("org\\.apache\\.hc\\.client5\\.http\\.impl\\.\\w+\\.Internal\\w*Client");

    private Redirects() {}

    /** Returns whether a client follows redirects; null if the object is not a client whose settings can be read. */
    static @Nullable Boolean areFollowedBy(Object object) throws ReflectiveOperationException {
        String type = object.getClass().getName();
        if (SPRING_SIMPLE.matcher(type).matches()) {
            return false;
        }
        if (APACHE.matcher(type).matches()) {
            return hasRedirectStep(object);
        }
        if (NETTY_SETTINGS.isOf(object.getClass())) {
            return NETTY.read(NETTY_SETTINGS.read(object)) != null;
        }
        Object setting = JDK.read(object);
        setting = setting != null ? setting : OKHTTP.read(object);
        setting = setting != null ? setting : FEIGN.read(object);
        return setting == null ? null : !setting.toString().matches("NEVER|false");
    }

    /**
     * Returns whether the execution chain of an Apache client has a redirect step. These clients expose no redirect
     * setting; {@code disableRedirectHandling} removes the step from the chain.
     */
    private static boolean hasRedirectStep(Object client) throws ReflectiveOperationException {
        for (Object step = field(client, "execChain"); step != null; step = field(step, "next")) {
            Object handler = field(step, "handler");
            if (handler != null && handler.getClass().getName().endsWith("RedirectExec")) {
                return true;
            }
        }
        return false;
    }

    private static @Nullable Object field(Object object, String name) throws ReflectiveOperationException {
        for (Class<?> type = object.getClass(); type != null; type = type.getSuperclass()) {
            for (Field each : type.getDeclaredFields()) {
                if (each.getName().equals(name) && each.trySetAccessible()) {
                    return each.get(object);
                }
            }
        }
        throw new NoSuchFieldException(name);
    }
}
