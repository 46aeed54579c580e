package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.workflow.internal.values.Fingerprint;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The records of steps contain these hashes, so they must never change. */
class FingerprintTest {
    @Test
    void hashes_areThoseOfEarlierReleases() {
        byte[] bytes = {0, -128, 127, -1};
        List<Object> cycle = new ArrayList<>(List.of(bytes));
        cycle.add(cycle);

        assertThat(hash("text", 7, Map.of("a", new int[] {1, 2}))).isEqualTo(-8012930487917513759L);
        assertThat(hash(bytes, List.of(bytes))).isEqualTo(7569209450879091384L);
        assertThat(hash(cycle)).isEqualTo(-5350080532560487467L);
    }

    private static long hash(Object... arguments) {
        return Fingerprint.of(arguments).value();
    }
}
