package dev.reknit.runtime.redundancy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Idempotent;
import dev.reknit.Key;
import dev.reknit.Probe;
import dev.reknit.Redundant;
import dev.reknit.Strategy;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.InstanceEvent;
import dev.reknit.runtime.event.RuntimeCode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.invoke.MethodHandles;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** How a pool handles unusual arguments, results and instances. */
class PoolArgumentsTest {
    private final World world = new World();
    private final List<Disk> disks = new ArrayList<>(List.of(new Part(0), new Part(1), new Part(2)));

    @Redundant(from = "disks")
    @Idempotent
    private final Disk first = field("first");

    @Redundant(from = "disks", strategy = Strategy.VOTE, tolerance = 0.5)
    private final Disk voted = field("voted");

    interface Disk {
        int copy(InputStream from, ByteBuffer more, @Nullable OutputStream to) throws IOException;

        long id(@Key byte[] key);
    }

    /** The first instance fails after it has read and written. */
    record Part(int number) implements Disk {
        @Override
        public int copy(InputStream from, ByteBuffer more, @Nullable OutputStream to) throws IOException {
            int read = from.read();
            if (to != null) {
                to.write(read);
            }
            read += more.get();
            if (number == 0) {
                throw new IOException("full");
            }
            return read;
        }

        @Override
        public long id(byte[] key) {
            return (1L << 60) + Math.min(number, 1);
        }

        @Probe
        public void check() {}
    }

    private Disk field(String name) {
        return (Disk) RedundantField.create(MethodHandles.lookup(), name).instance(this);
    }

    @AfterEach
    void unbind() {
        world.close();
    }

    private static int copy(Disk disk, int value, @Nullable OutputStream to) throws IOException {
        return disk.copy(new ByteArrayInputStream(new byte[] {(byte) value}), ByteBuffer.wrap(new byte[] {10}), to);
    }

    @Test
    void streams_areRewound_orNoOtherInstanceIsTried() throws IOException {
        assertThat(List.of(copy(first, 2, null), copy(first, 3, null))).containsExactly(12, 13);
        assertThatThrownBy(() -> copy(first, 1, new ByteArrayOutputStream()))
                .hasMessageContaining("since argument 3 can be used once only");
        assertThatThrownBy(() -> copy(voted, 2, null))
                .hasMessageEndingWith("which voters cannot share; let it take an array, a Path or a Supplier");
    }

    @Test
    void arrayAsKey_isHashedByItsElements() {
        assertThat(IntStream.range(0, 50)
                        .mapToLong(each -> first.id(new byte[] {7}))
                        .distinct())
                .hasSize(1);
    }

    @Test
    void largeNumbers_areComparedExactly() throws InterruptedException {
        assertThat(voted.id(new byte[0])).isEqualTo((1L << 60) + 1);
        world.await(InstanceEvent.Dissented.class);
    }

    @Test
    void policyWithoutEffect_isReportedOnce() {
        for (int i = 0; i < 30; i++) {
            disks.replaceAll(each -> new Part(1));
            first.id(new byte[0]);
        }

        assertThat(world.events(Event.PolicyWithoutEffect.class))
                .extracting(Event::eventCode)
                .containsExactly(RuntimeCode.POOL_PROBE_IGNORED, RuntimeCode.POOL_INSTANCES_UNSTABLE);
    }

    @Test
    void ejectedOutlier_isNotReadmittedByAnEarlierCall() {
        OutlierDetector detector = new OutlierDetector(new HealthSettings(5, 100, 100, 50, 0));
        detector.eject(disks.get(0), disks.toArray(), 0);

        assertThat(detector.succeeded(disks.get(0))).isFalse();
    }
}
