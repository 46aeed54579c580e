package dev.reknit.runtime.redundancy;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AgreementTest {
    private static boolean agree(double tolerance, Object one, Object other) throws Throwable {
        return new Agreement(null, tolerance, (a, b) -> false).holds(null, one, other);
    }

    @Test
    void tolerance_appliesWithinContainers() throws Throwable {
        assertThat(agree(0.01, new float[] {1f}, new float[] {1.005f})).isTrue();
        assertThat(agree(0.01, List.of(1.0), List.of(1.005))).isTrue();
        assertThat(agree(0.01, Map.of("a", Optional.of(1.0)), Map.of("a", Optional.of(1.005))))
                .isTrue();
        assertThat(agree(0.01, List.of(1.0), List.of(1.02))).isFalse();
        assertThat(agree(0.01, List.of(1.0), List.of(1.0, 1.0))).isFalse();
    }

    @Test
    void decimals_agreeRegardlessOfScale() throws Throwable {
        assertThat(agree(0, new BigDecimal("1.1"), new BigDecimal("1.100"))).isTrue();
        assertThat(agree(0, new BigDecimal("1.1"), new BigDecimal("1.101"))).isFalse();
    }
}
