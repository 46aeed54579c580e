package dev.reknit.runtime.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The snapshots of all stores reuse the same buffers. */
class SpareBuffersTest {
    private static final byte[] SECRET = "secret".repeat(10_000).getBytes(StandardCharsets.ISO_8859_1);

    @Test
    void snapshot_containsNoDataOfThePreviousOne(@TempDir Path one, @TempDir Path another) throws IOException {
        try (DiskFolder first = DiskFolder.open(one);
                DiskFolder second = DiskFolder.open(another)) {
            Snapshots.open(first).write(0, output -> {
                for (int i = 0; i < 40; i++) {
                    output.add(1, buffer -> buffer.put(SECRET));
                }
            });
            Snapshots snapshots = Snapshots.open(second);
            Snapshot written = snapshots.write(0, output -> {
                for (int i = 0; i < 100; i++) {
                    output.add(1, buffer -> buffer.put((byte) 7));
                }
            });

            List<Integer> lengths = new ArrayList<>();
            snapshots.read(written, (number, type, data) -> lengths.add(data.remaining()));
            assertThat(lengths).hasSize(100).containsOnly(1);
            assertThat(Files.readString(another.resolve(written.file()), StandardCharsets.ISO_8859_1))
                    .doesNotContain("secre", "ecret", "crets", "retse", "etsec", "tsecr");
        }
    }
}
