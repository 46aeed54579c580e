package dev.reknit.scenarios.durable;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.durable.Replicas;
import dev.reknit.scenarios.BeforeLoading;
import dev.reknit.scenarios.OwnWeaver;
import java.nio.file.Path;
import java.util.BitSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@BeforeLoading(BeforeLoading.DURABLE)
@OwnWeaver(OwnWeaver.DURABLE)
class ReplicasTest {
    @TempDir
    Path folder;

    @Test
    void primaryFails_standbyTakesOver_andNothingIsLost() {
        Run run = Run.in(folder);
        BitSet broken = new BitSet();
        Meter meter = new Meter(broken::get);
        meter.add(1);
        broken.set(0);

        assertThat(meter.add(2)).isEqualTo(3);
        assertThat(Replicas.primary(meter)).isEqualTo(1);
        run.end(End.KILLED);

        try (Run next = Run.in(folder)) {
            assertThat(new Meter(any -> false).add(4)).isEqualTo(7);
        }
    }
}
