package dev.reknit.spring.internal.http;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Pauses retries that pass a load balancer and are then not sent. Such a retry uses up the turn of the next instance,
 * so with a round robin the caller's next request would reach the failed instance again. The pause also withholds
 * retries that would have been sent, so the application has to ask for it. Thread-safe.
 *
 * <p>The pause begins with the second such retry in a row, since a single one may have met the renewal of a token. It
 * applies to one {@linkplain FirstRequest#kind kind of request}, so that other clients of the service keep their
 * retries. After {@value #PAUSE_ANSWERS} answers of the service, the next retry ends or renews it.
 */
final class UnsentRetries {
    private static final int PAUSE_ANSWERS = 100;
    private static final int MAX_ENTRIES = 100;

    /** The answers that must precede a retry, by service and by the kinds of request whose last retry was not sent. */
    private final Map<String, Map<Object, Integer>> pauses = new ConcurrentHashMap<>();

    boolean has(String server) {
        return pauses.containsKey(server);
    }

    boolean isPaused(String server, Object kind) {
        return pauses.getOrDefault(server, Map.of()).getOrDefault(kind, 0) > 0;
    }

    void notSent(String server, Object kind) {
        if (pauses.size() > MAX_ENTRIES) {
            pauses.clear();
        }
        pauses.compute(server, (_, known) -> {
            Map<Object, Integer> kinds =
                    known == null || known.size() > MAX_ENTRIES ? new ConcurrentHashMap<>() : known;
            kinds.merge(kind, 0, (left, _) -> PAUSE_ANSWERS);
            return kinds;
        });
    }

    void sent(String server, Object kind) {
        pauses.computeIfPresent(server, (_, kinds) -> {
            kinds.remove(kind);
            return kinds.isEmpty() ? null : kinds;
        });
    }

    void answered(String server) {
        Map<Object, Integer> kinds = pauses.get(server);
        if (kinds != null) {
            kinds.replaceAll((kind, left) -> Math.max(0, left - 1));
        }
    }
}
