package dev.reknit.benchmarks.paths;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RejectionsTest {
    @Test
    void eachContender_rejectsItsCall() {
        assertThat(Stream.of(
                                Rejections.byBreaker(),
                                Rejections.byBreakerBehindRetry(),
                                Rejections.byBulkhead(),
                                Rejections.byRateLimit())
                        .flatMap(List::stream)
                        .map(Supplier::get))
                .hasSize(16)
                .containsOnly(Rejections.REJECTED);
    }
}
