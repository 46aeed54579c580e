package dev.reknit.runtime.redundancy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Idempotent;
import dev.reknit.Redundant;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.metrics.Catalogue;
import dev.reknit.runtime.metrics.Meter;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The calls, failures and latency of each member of a pool. Woven. */
@ReknitTest
class MemberMetersTest {

    @Idempotent
    interface Source {
        int read() throws IOException;

        CompletableFuture<Integer> readLater();
    }

    record Member(String name, VirtualTime time, int millis) implements Source {
        @Override
        public int read() throws IOException {
            time.advance(Duration.ofMillis(millis));
            if (name.equals("broken")) {
                throw new IOException("down");
            }
            return millis;
        }

        @Override
        public CompletableFuture<Integer> readLater() {
            return name.equals("broken") ? new CompletableFuture<>() : CompletableFuture.completedFuture(millis);
        }

        @Override
        public String toString() {
            return name;
        }
    }

    static final class Client {
        private final List<Source> members;

        @Redundant(from = "members", ejectAfter = 2)
        private Source pool;

        Client(VirtualTime time) {
            members = List.of(new Member("broken", time, 3), new Member("good", time, 7));
        }
    }

    private static Map<String, Long> calls() {
        return Reknit.metrics().meters().stream()
                .filter(each -> each.type().equals(Catalogue.MEMBER_CALLS) && each.value() > 0)
                .collect(Collectors.toMap(
                        each -> each.tags().get("member") + " " + each.tags().get("memberResult"), Meter::value));
    }

    @Test
    void directCallsAndFailovers_areCountedAndTimed(VirtualTime time) throws IOException {
        Reknit.metrics().countSuccesses(true);
        Client client = new Client(time);

        for (int i = 0; i < 10; i++) {
            client.pool.read();
        }

        assertThat(calls()).isEqualTo(Map.of("broken failed", 2L, "good succeeded", 10L));
        assertThat(Reknit.metrics().meters().stream()
                        .filter(each -> each.type().equals(Catalogue.MEMBER_DURATION))
                        .collect(Collectors.toMap(
                                each -> each.tags().get("member"),
                                each -> each.distribution().sum())))
                .isEqualTo(Map.of("broken", 6_000_000L, "good", 70_000_000L));
    }

    @ParameterizedTest
    @CsvSource({"timeout,1s,failed", "strategy,FASTEST,abandoned"})
    void memberThatDoesNotAnswer_isCountedOnce(String attribute, String value, String result, VirtualTime time) {
        Reknit.metrics().countSuccesses(true);
        Reknit.configuration().set(Client.class.getName() + "/pool/Redundant/" + attribute, value);
        Client client = new Client(time);
        Pool.of(client.pool).prefer("broken");

        CompletableFuture<Integer> answer = client.pool.readLater();
        time.advance(Duration.ofSeconds(2));

        assertThat(answer).isCompletedWithValue(7);
        assertThat(calls()).isEqualTo(Map.of("broken " + result, 1L, "good succeeded", 1L));
    }
}
