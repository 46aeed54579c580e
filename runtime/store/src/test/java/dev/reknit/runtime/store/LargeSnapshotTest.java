package dev.reknit.runtime.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.testkit.crash.Fault;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A snapshot so large that other threads write and fsync its first chunks while it is still being produced. */
@Timeout(600)
class LargeSnapshotTest {
    private static final int RECORDS = 10;
    private static final int RECORD_BYTES = 1 << 20;

    private static Snapshot write(Snapshots snapshots, int records) {
        return snapshots.write(records, output -> {
            for (int i = 0; i < records; i++) {
                byte[] bytes = new byte[RECORD_BYTES];
                bytes[i] = (byte) i;
                output.add(1, buffer -> buffer.put(bytes));
            }
        });
    }

    private static int records(Snapshots snapshots, Snapshot snapshot) {
        List<Long> read = new ArrayList<>();
        snapshots.read(snapshot, (number, type, data) -> {
            int at = read.size();
            assertThat(data.remaining()).isEqualTo(RECORD_BYTES);
            assertThat(data.get(data.position() + at)).isEqualTo((byte) at);
            read.add(number);
        });
        return read.size();
    }

    @ParameterizedTest
    @EnumSource(Fault.class)
    @Tag("integration")
    void diskFailureAtAnyOperation_failsTheSnapshotAndKeepsThePreviousOne(Fault fault) {
        int failed = 0;
        for (boolean struck = true; struck; failed += Boolean.getBoolean("reknit.slow") ? 1 : 3) {
            SimulatedDisk disk = new SimulatedDisk(RECORD_BYTES);
            Snapshots snapshots = Snapshots.open(disk.open());
            Snapshot before = write(snapshots, 1);
            disk.failAt(disk.operations() + failed + 1, fault);
            try {
                Snapshot written = write(snapshots, RECORDS);
                struck = disk.isStruck();
                assertThat(struck).as("a success in spite of failure " + failed).isFalse();
                disk.crash(failed);
                assertThat(records(Snapshots.open(disk.open()), written)).isEqualTo(RECORDS);
            } catch (StoreException expected) {
                disk.crash(failed);
                snapshots = Snapshots.open(disk.open());
                assertThat(records(snapshots, snapshots.list().get(0))).isEqualTo(1);
                assertThat(snapshots.list().get(0).number()).isEqualTo(before.number());
                assertThat(records(snapshots, write(snapshots, RECORDS))).isEqualTo(RECORDS);
            }
        }
        assertThat(failed).isGreaterThan(RECORDS + 3);
    }

    @Test
    void writerFailure_isRethrownAndLeavesNoFile() {
        SimulatedDisk disk = new SimulatedDisk(RECORD_BYTES);
        Snapshots snapshots = Snapshots.open(disk.open());
        IllegalStateException refused = new IllegalStateException("refused");
        assertThatThrownBy(() -> snapshots.write(0, output -> {
                    for (int i = 0; i < RECORDS; i++) {
                        long unused = output.add(1, buffer -> buffer.put(new byte[RECORD_BYTES]));
                    }
                    throw refused;
                }))
                .isSameAs(refused);
        assertThat(disk.files()).isEmpty();
    }
}
