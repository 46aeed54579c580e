package dev.reknit.cli.render;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.backup.BackupProgress;
import dev.reknit.runtime.store.DataFile;
import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.Folder;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A terminal shows a bar and a time only if the total is known. */
class WorkProgressTest {
    private final StringWriter terminal = new StringWriter();
    private final AtomicLong seconds = new AtomicLong();
    private final WorkProgress progress = new WorkProgress(
            new PrintWriter(terminal), true, () -> TimeUnit.SECONDS.toNanos(seconds.getAndIncrement()));

    private Stream<String> lines() {
        return terminal.toString().lines().skip(1).map(String::strip);
    }

    @Test
    void bytesOfAFolder_keepGrowing_withoutABar(@TempDir Path root) throws IOException {
        progress.announce("Checking");
        try (Folder folder = progress.of(DiskFolder.open(root));
                DataFile file = folder.create("data")) {
            file.write(0, ByteBuffer.allocate(100 << 10));
            file.read(0, ByteBuffer.allocate(100 << 10));
        }

        assertThat(lines()).containsExactly("Checking", "100 KiB processed", "200 KiB processed");
    }

    @Test
    void objects_haveABarOnlyWithATotal() {
        progress.counting("exported", 0).run();
        progress.counting("exported", 2).run();

        assertThat(lines()).containsExactly("1 objects exported", "[#####     ]  1 of 2 objects exported");
    }

    @Test
    void barWithATime_fitsInFiftyColumns() {
        progress.accept(new BackupProgress(1, 1_000L << 20, 1_020L << 20));

        assertThat(lines()).singleElement().asString().endsWith("left").hasSizeLessThan(50);
    }
}
