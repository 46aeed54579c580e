package dev.reknit.spring.internal.http;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.client.Idempotency;
import dev.reknit.runtime.config.Setting;
import dev.reknit.spring.internal.http.ServerGuard.Payload;
import dev.reknit.spring.internal.http.ServerGuard.Variant;
import dev.reknit.spring.internal.settings.HttpSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the guard for a request. The runtime keeps the state and meters of a guard for ever, so only the first
 * {@value #MAX_NAMED} servers of an environment have their own. The others share one, whose breakers and limits are
 * keyed by the server and dropped when they are idle. Thread-safe.
 */
public final class HttpServers {
    static final int MAX_NAMED = 100;

    private static volatile List<Setting> inForce = List.of();

    private final Set<String> named = ConcurrentHashMap.newKeySet();
    private final RetryThrottle throttle = new RetryThrottle();
    private final UnsentRetries unsentRetries = new UnsentRetries();
    private volatile Current current = new Current(List.of(), Set.of(), new ConcurrentHashMap<>());

    private record Current(List<Setting> settings, Set<String> configurations, Map<Variant, ServerGuard> guards) {}

    /** Applies the settings of an application. Guards are then built again, since other sources may have changed. */
    public static void reconfigure(List<Setting> settings) {
        inForce = new ArrayList<>(settings);
    }

    public static List<Setting> inForce() {
        return inForce;
    }

    /**
     * Begins a call.
     *
     * @param declared the value of {@code ReknitHttp.IDEMPOTENT}; null for none
     * @param clientNanos the client's own read timeout; 0 for none
     * @return null if the server is left out
     * @throws IllegalArgumentException if the declaration is no {@code Boolean}
     */
    static @Nullable HttpCall call(
            String method, String url, @Nullable Object declared, Payload payload, long clientNanos) {
        if (declared != null && !(declared instanceof Boolean)) {
            throw new IllegalArgumentException("The request attribute ReknitHttp.IDEMPOTENT is a "
                    + declared.getClass().getName() + "; allowed: true, false");
        }
        HttpServers servers = Environment.current().part(HttpServers.class, _ -> new HttpServers());
        String address = hostAndPort(url);
        // Brackets after the name of a breaker would be taken for its key.
        String server = address.toLowerCase(Locale.ROOT).replace('[', '<').replace(']', '>');
        Current now = servers.current();
        String configuration = now.configurations.isEmpty()
                ? ""
                : HttpSettings.select(now.configurations, server, withoutPort(address));
        boolean idempotent = Idempotency.ofMethod(method) == Idempotency.IDEMPOTENT;
        Variant variant = new Variant(
                servers.admit(server) ? server : null,
                configuration,
                (Boolean) declared,
                idempotent,
                payload,
                clientNanos);
        ServerGuard guard = now.guards.get(variant);
        guard = guard != null
                ? guard
                : now.guards.computeIfAbsent(variant, absent -> ServerGuard.of(absent, now.settings));
        return guard.isDisabled() ? null : new HttpCall(guard, method, server, servers.throttle, servers.unsentRetries);
    }

    /**
     * Returns the host and port of a URL; "local" for a relative one. {@code URI.getHost} would reject a name with an
     * underscore.
     */
    static String hostAndPort(String url) {
        int schemeEnd = endOfPart(url, 0);
        if (!url.startsWith("//", schemeEnd)) {
            return "local";
        }
        int start = schemeEnd + "//".length();
        int end = endOfPart(url, start);
        return url.substring(Math.max(start, url.lastIndexOf('@', end - 1) + 1), end);
    }

    private static int endOfPart(String url, int start) {
        int end = start;
        while (end < url.length() && "/?#".indexOf(url.charAt(end)) < 0) {
            end++;
        }
        return end;
    }

    static String withoutPort(String address) {
        int colon = address.lastIndexOf(':');
        return colon > address.lastIndexOf(']') ? address.substring(0, colon) : address;
    }

    @SuppressWarnings("ReferenceEquality") // Comparing the contents would cost time on each request.
    private Current current() {
        List<Setting> settings = inForce;
        Current now = current;
        if (now.settings != settings) {
            now = new Current(settings, HttpSettings.configurations(settings), new ConcurrentHashMap<>());
            current = now;
        }
        return now;
    }

    private boolean admit(String server) {
        if (!named.contains(server) && named.size() < MAX_NAMED) {
            synchronized (this) {
                if (named.size() < MAX_NAMED) {
                    named.add(server);
                }
            }
        }
        return named.contains(server);
    }
}
