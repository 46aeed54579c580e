package dev.reknit.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.BreakerScope;
import dev.reknit.CircuitBreaker;
import dev.reknit.Fallback;
import dev.reknit.Idempotent;
import dev.reknit.Key;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import dev.reknit.testkit.RecordedEvents;
import dev.reknit.testkit.ReknitTest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** No field of an event has the key that an HTTP client quotes in its exceptions. */
class SecretsInEventsTest {
    private static final String KEY = "k-7f3a9c";

    private final List<Api> servers = List.of(new Down(), new Down());

    @Redundant(from = "servers", ejectAfter = 1)
    @Idempotent
    private Api pool;

    interface Api {
        String get(String key) throws IOException;
    }

    static final class Down implements Api {
        @Override
        public String get(String key) throws IOException {
            throw new IOException("503 for http://api/rates?api_key=" + key + " after 2 s");
        }
    }

    @Retry(maxRetries = 2, jitter = 0)
    @CircuitBreaker(scope = BreakerScope.KEY, requestVolumeThreshold = 2)
    @Fallback(fallbackMethod = "unknown")
    String rates(@Key String key) throws IOException {
        return pool.get(key);
    }

    String unknown(String key) {
        return "unknown";
    }

    @Test
    @ReknitTest
    void failuresOfAllPolicies_areMasked(RecordedEvents events) throws IOException {
        assertThat(rates(KEY)).isEqualTo("unknown");

        List<String> values = new ArrayList<>();
        events.all().forEach(each -> each.fields((name, value) -> values.add(String.valueOf(value))));
        assertThat(events.all())
                .extracting(each -> each.eventCode().name())
                .contains("ATTEMPT_FAILED", "GAVE_UP", "FALLBACK_USED", "FAILED_OVER", "INSTANCE_EJECTED");
        assertThat(values)
                .noneMatch(each -> each.contains(KEY))
                .contains("java.io.IOException: 503 for http://api/rates?api_key=*** after 2 s");
    }
}
