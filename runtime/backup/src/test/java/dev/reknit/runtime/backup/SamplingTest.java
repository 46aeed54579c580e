package dev.reknit.runtime.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.store.BackupFile;
import dev.reknit.runtime.store.DataFile;
import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.ReadFile;
import dev.reknit.runtime.store.ReadOnlyFolder;
import dev.reknit.runtime.store.internal.ForwardingFolder;
import dev.reknit.runtime.store.internal.RemoteFolder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Backups read a remote repository back in turns, and share no chunk that they know to be damaged. */
class SamplingTest {
    private static final int FILES = 50;
    private static final int FILE_BYTES = 100_000;

    private final AtomicLong reads = new AtomicLong();
    private final AtomicLong bytesRead = new AtomicLong();
    private final List<String> problems = new ArrayList<>();
    private RepositoryCache cache = new RepositoryCache();
    private Instant now = Instant.parse("2027-01-01T00:00:00Z");

    @TempDir
    Path above;

    @BeforeEach
    void backUpOnce() throws IOException {
        Files.createDirectory(above.resolve("data"));
        for (int i = 0; i < FILES; i++) {
            write(i);
        }
        backUpAfter(Duration.ZERO);
    }

    @Test
    void damageInTheSample_healsAllFiles() throws IOException {
        for (int i = 0; i < FILES; i += 5) {
            damage(i);
        }

        backUpAfter(Duration.ofHours(1));
        assertThat(problems).hasSize(1);
        Backup clean = backUpAfter(Duration.ofHours(1));

        assertThat(problems).hasSize(1);
        assertRestores(clean);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 17, 33, 49})
    void damageThatOnlyAnOlderBackupHas_isFoundInThirtyDays_andNeverShared(int file) throws IOException {
        Files.delete(file(file));
        backUpAfter(Duration.ofHours(1));
        damage(file);

        for (int days = 0; days < 30; days += 10) {
            backUpAfter(Duration.ofDays(10));
        }
        assertThat(problems).hasSize(1);
        write(file);
        cache = new RepositoryCache();

        assertRestores(backUpAfter(Duration.ofHours(1)));
        assertThat(problems).hasSize(1);
    }

    @Test
    void intactRepository_costsTheSameWithTenTimesTheBackups() throws IOException {
        long few = readsOfAnHourlyBackupAfter(4);
        long many = readsOfAnHourlyBackupAfter(40);

        // The slices differ a little, and the turn of a file or two may have come.
        assertThat(many).isLessThan(few + 15);
        assertThat(bytesRead).hasValueLessThan(FILES * FILE_BYTES / 3);
        assertThat(problems).isEmpty();
    }

    @Test
    void repositoryThatWasReplaced_isNotTakenForTheCachedOne() throws IOException {
        backUpAfter(Duration.ofHours(1));
        RepositoryCache ofTheFirst = cache;
        Files.move(above.resolve("backups"), above.resolve("first"));
        Files.write(file(0), Tree.random(FILES, FILE_BYTES));
        cache = new RepositoryCache();
        backUpAfter(Duration.ofHours(1));
        write(0);

        cache = ofTheFirst;

        assertRestores(backUpAfter(Duration.ofHours(1)));
    }

    private long readsOfAnHourlyBackupAfter(int backups) throws IOException {
        for (int i = 0; i <= backups; i++) {
            Files.writeString(above.resolve("data/changing"), now.toString());
            reads.set(0);
            bytesRead.set(0);
            backUpAfter(Duration.ofHours(1));
        }
        return reads.get();
    }

    private Backup backUpAfter(Duration pause) {
        now = now.plus(pause);
        Folder remote = cache.attach(new Remote(DiskFolder.open(above.resolve("backups"))), null, now);
        try (BackupRepository backups = BackupRepository.open(remote, null, () -> now)) {
            assertThat(backups.backups()).allMatch(each -> !each.ended().isAfter(now));
            return backups.backUp(above.resolve("data"), BackupOptions.DEFAULTS.withProblems(problems::add));
        }
    }

    private void assertRestores(Backup backup) {
        try (BackupRepository backups = BackupRepository.open(above.resolve("backups"))) {
            backups.restore(backup, above.resolve("restored"));
        }
        for (int i = 0; i < FILES; i++) {
            assertThat(above.resolve("restored").resolve(file(i).getFileName())).hasSameBinaryContentAs(file(i));
        }
    }

    private Path file(int number) {
        return above.resolve("data").resolve("file-" + (100 + number));
    }

    private void write(int number) throws IOException {
        Files.write(file(number), Tree.random(number, FILE_BYTES));
    }

    /** Flips a bit in the first chunk of a file of the first backup. */
    private void damage(int number) throws IOException {
        Storage storage = new Storage(new ReadOnlyFolder(above.resolve("backups")), null, 1);
        try (ChunkReader reader = storage.reader()) {
            for (Entry each : storage.catalog().get(1).entries(reader)) {
                if (file(number).endsWith(each.path()) && !each.pieces().isEmpty()) {
                    ChunkIndex.Place place = Objects.requireNonNull(
                            storage.index().place(each.pieces().get(0)));
                    Path pack = above.resolve("backups").resolve(BackupFile.PACK.name(place.pack()));
                    byte[] bytes = Files.readAllBytes(pack);
                    bytes[place.offset() + place.stored() / 2] ^= 1;
                    Files.write(pack, bytes);
                }
            }
        }
    }

    /** Counts reads, each of which would be a request. */
    private final class Remote extends ForwardingFolder implements RemoteFolder {
        Remote(Folder folder) {
            super(folder);
        }

        @Override
        public DataFile open(String name) throws IOException {
            DataFile file = super.open(name);
            return new ReadFile() {
                @Override
                public int read(long position, ByteBuffer into) throws IOException {
                    int read = file.read(position, into);
                    reads.incrementAndGet();
                    bytesRead.addAndGet(read);
                    return read;
                }

                @Override
                public long size() throws IOException {
                    return file.size();
                }

                @Override
                public void close() throws IOException {
                    file.close();
                }
            };
        }
    }
}
