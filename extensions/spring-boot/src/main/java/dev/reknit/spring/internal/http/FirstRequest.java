package dev.reknit.spring.internal.http;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.web.reactive.function.client.ClientRequest;

/**
 * What the filters of a {@code WebClient} have made of a request in its first attempt. Only that attempt runs on the
 * caller's thread. In a retry, a filter that reads a {@code ThreadLocal} may omit the tenant or name another one, and
 * nothing but a declaration distinguishes that from a new token.
 *
 * @param hasReplacedBody whether a filter has replaced the body, which cannot be compared before it is sent
 */
record FirstRequest(ClientRequest request, boolean hasReplacedBody) {
    /** The attribute with the request as it was before a load balancer has selected its host. */
    private static final String SERVICE = FirstRequest.class.getName() + ".service";

    /** Notes a request that is about to pass a load balancer. */
    static ClientRequest withService(ClientRequest request) {
        return ClientRequest.from(request)
                .attribute(SERVICE, unbalanced(request))
                .build();
    }

    /**
     * Adds the headers and cookies that a retry lacks, if it has the same server, method and path. Otherwise, either
     * request may be a filter's own, such as one for a token. Another instance of a service gets only what the request
     * had before the load balancer, since anything else may be a credential for the first host.
     *
     * @param renewed the headers that do not depend on the thread, so that a filter omits them on purpose
     */
    ClientRequest complete(ClientRequest retry, Set<String> renewed) {
        if (!server(retry).equals(server(request))
                || !retry.method().equals(request.method())
                || !Objects.equals(retry.url().getRawPath(), request.url().getRawPath())) {
            return retry;
        }
        ClientRequest portable = hasSameHost(retry) ? request : unbalanced(request);
        Map<String, List<String>> allowed = GuardedRequestFactory.copy(portable.headers());
        ClientRequest.Builder completed = ClientRequest.from(retry);
        request.headers().forEach((name, values) -> {
            if (!renewed.contains(name) && values.equals(allowed.get(name))) {
                completed.headers(headers -> headers.putIfAbsent(name, values));
            }
        });
        request.cookies().forEach((name, values) -> {
            if (!renewed.contains(HttpHeaders.COOKIE)
                    && values.equals(portable.cookies().get(name))) {
                completed.cookies(cookies -> cookies.putIfAbsent(name, values));
            }
        });
        return completed.build();
    }

    boolean isBalanced() {
        return request.attributes().containsKey(SERVICE);
    }

    /**
     * Returns a key that is equal for requests to which the filters add the same headers and cookies, by name, on each
     * side of the load balancer. The client itself cannot be the key, since it may be derived for each request.
     *
     * @param unfiltered the request as the caller has made it
     */
    Object kind(ClientRequest unfiltered) {
        return List.of(addedNames(unfiltered, unbalanced(request)), addedNames(unbalanced(request), request));
    }

    private static Set<String> addedNames(ClientRequest before, ClientRequest after) {
        Set<String> added = names(after);
        added.removeAll(names(before));
        return added;
    }

    private static Set<String> names(ClientRequest request) {
        Set<String> names = new HashSet<>(request.cookies().keySet());
        request.headers().forEach((name, values) -> names.add(name));
        return names;
    }

    boolean hasSameHost(ClientRequest retry) {
        return Objects.equals(retry.url().getRawAuthority(), request.url().getRawAuthority());
    }

    /**
     * Returns the name of a part in which a retry differs; null if there is none.
     *
     * @param renewed the parts that may differ, in a set that ignores case
     */
    @Nullable
    String difference(ClientRequest retry, boolean replacesBody, Set<String> renewed) {
        if ((hasReplacedBody || replacesBody) && !renewed.contains(":body")) {
            return ":body";
        }
        Map<String, Object> before = parts(request);
        Map<String, Object> now = parts(retry);
        return Stream.concat(before.keySet().stream(), now.keySet().stream())
                .filter(each -> !renewed.contains(each) && !Objects.equals(before.get(each), now.get(each)))
                .findFirst()
                .orElse(null);
    }

    private static Map<String, Object> parts(ClientRequest request) {
        Map<String, Object> parts = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        request.headers().forEach(parts::put);
        parts.merge(HttpHeaders.COOKIE, Map.copyOf(request.cookies()), Map::entry);
        parts.put(":authority", server(request));
        parts.put(":path", request.url().getRawPath() + "?" + request.url().getRawQuery());
        return parts;
    }

    private static Object server(ClientRequest request) {
        return String.valueOf(unbalanced(request).url().getRawAuthority());
    }

    private static ClientRequest unbalanced(ClientRequest request) {
        return request.attributes().get(SERVICE) instanceof ClientRequest original ? original : request;
    }
}
