package dev.reknit.runtime.backup;

import dev.reknit.runtime.store.BackupFile;
import dev.reknit.runtime.store.SharedFiles;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * Writes one backup. {@link #run} reads back a sample of the repository, chooses the <i>bases</i> (the earlier
 * backups whose unchanged files are reused), has the files added, and saves the manifest last. Meanwhile it saves an
 * unfinished manifest after every few packs, from which the next backup resumes after an interruption.
 *
 * <p>Contents are stored as <i>chunks</i>, which are gathered in files called <i>packs</i>. The {@code pieces} of a
 * manifest are all its chunks, and its {@code list} has those that hold its list of files.
 */
final class BackupRun {
    /** The number of packs after which progress is saved, so that an interrupted backup resumes there. */
    private static final int PACKS_PER_SAVE = 4;

    /** The size of the slice of the previous backup that each backup reads back. */
    private static final long SAMPLE_BYTES = 16 << 20;

    /** The size of that slice in a remote repository, where downloads cost money. */
    private static final long REMOTE_SAMPLE_BYTES = 512 << 10;

    private final Storage storage;
    private final Catalog catalog;
    private final InstantSource clock;
    private final Source source;
    private final BackupOptions options;
    private final Instant begun;

    /** The id of the repository. The first backup chooses it at random, and never as 0, which means none. */
    private final long repository;

    private final String host = SharedFiles.thisHost();

    /** The earlier backups of the source, newest first. */
    private final List<Manifest> earlierBackups;

    private final BackupKind kind;
    private final long number;
    private final PackWriter packs;
    private final EntryWriter fileList;
    private final BackupWriter writer;
    private int packsSinceSave;

    /** Set before the last pack is flushed, after which {@link #afterPack} saves no interim manifest. */
    private boolean isEnding;

    /**
     * The subject of a backup.
     *
     * @param name as in {@link Backup#source}
     * @param isSavepoint whether the backup lives for only one call, so that the checks meant for long-lived backups
     *     are skipped
     */
    record Source(String name, String id, boolean isStore, boolean isSavepoint) {}

    BackupRun(Storage storage, Catalog catalog, InstantSource clock, Source source, BackupOptions options)
            throws IOException {
        this.storage = storage;
        this.catalog = catalog;
        this.clock = clock;
        this.source = source;
        this.options = options;
        begun = now();
        repository = catalog.repository() != 0 ? catalog.repository() : new SplittableRandom().nextLong() | 1;
        // The backup of a replaced store has an abandoned state, so it is no base for later backups.
        earlierBackups = catalog.all().stream()
                .filter(each -> each.backup().source().equals(source.name))
                .filter(each -> !each.isFinished() || !each.backup().isOfReplacedStore())
                .sorted(Comparator.comparing(Manifest::number).reversed())
                .toList();
        kind = previous().isEmpty() ? BackupKind.FULL : options.kind();
        long last = BackupNumbers.last(storage.folder());
        // A backup that resumes an interrupted one takes over its number.
        boolean continues = !earlierBackups.isEmpty()
                && !earlierBackups.get(0).isFinished()
                && earlierBackups.get(0).number() == last;
        number = continues ? last : last + 1;
        packs = storage.writer(this::afterPack);
        fileList = new EntryWriter(packs);
        writer = new BackupWriter(
                packs,
                fileList,
                options,
                previous().map(each -> each.backup().bytes()).orElse(0L));
    }

    /** Returns the newest finished backup of the source. */
    private Optional<Manifest> previous() {
        return earlierBackups.stream().filter(Manifest::isFinished).findFirst();
    }

    Backup run(BackupRepository.Work work) throws IOException {
        try (ChunkReader reader = storage.reader();
                packs) {
            reader.onRead(writer::verified);
            BackupVerification verification = new BackupVerification(reader, new ArrayList<>());
            if (!source.isSavepoint) {
                reportDamage(reader, verification);
            }
            // A backup can serve as a base only if the chunks of its list of files are intact.
            List<Manifest> bases = new ArrayList<>();
            for (Manifest each : bases()) {
                if (verification.areWhole(each.list())) {
                    bases.add(each);
                }
            }
            BackupNumbers.suspect(storage.folder(), verification.damagedPacks());
            long position = work.run(new KnownFiles(bases, reader, storage.keys()), writer);
            isEnding = true;
            packs.flush();
            return finish(manifest(/* isFinished= */ true, position));
        }
    }

    /**
     * Reports damage to the repository. Damaged chunks are removed from the index here, so this backup stores them
     * again.
     */
    private void reportDamage(ChunkReader reader, BackupVerification verification) throws IOException {
        catalog.damaged()
                .forEach((lost, text) -> writer.problem(
                        text + ". No space is freed until you delete backup " + lost + " with reknit forget."));
        ChunkIndex index = reader.index();
        Set<Long> suspects = BackupNumbers.suspects(storage.folder());
        // This damage was reported when it was found. It counts again only if the previous backup needs the chunks.
        boolean unused = verification.areWhole(index.select(place -> suspects.contains(place.pack())));
        Manifest previous = previous().orElse(null);
        boolean isIntact = (previous == null
                        || (verification.areWhole(previous.list()) && verification.areWhole(sample(previous, reader))))
                && verification.areWhole(due(reader));
        if (!isIntact) {
            // Damage seldom comes alone, and this backup may share any chunk.
            unused = verification.areWhole(index.select(_ -> true));
            writer.reportDamagedChunks();
        }
    }

    /** Returns the chunks whose {@linkplain VerificationRotation turn} has come since the last backup of any source. */
    private List<ChunkId> due(ChunkReader reader) {
        Instant since = catalog.finished()
                .filter(each -> each.key().equals(reader.index().key()))
                .map(each -> each.backup().begun())
                .reduce(begun, (one, later) -> later);
        long sliceBytes = sliceBytes(reader);
        return reader.index()
                .select(place ->
                        VerificationRotation.isDue((place.pack() << 32) + place.offset() / sliceBytes, since, begun));
    }

    private static long sliceBytes(ChunkReader reader) {
        return reader.isRemote() ? REMOTE_SAMPLE_BYTES : SAMPLE_BYTES;
    }

    /**
     * Selects the chunks of the previous backup to read back: all for a full backup, and otherwise the next slice. A
     * chunk that is missing from the index, and so has the length 0, is always selected, so that the verification
     * reports it.
     */
    private List<ChunkId> sample(Manifest previous, ChunkReader reader) {
        Set<ChunkId> pieces = previous.pieces(reader);
        long total = pieces.stream().mapToLong(reader::length).sum();
        long sliceBytes = sliceBytes(reader);
        long slices = kind == BackupKind.FULL ? 1 : total / sliceBytes + 1;
        long slice = previous.number() % slices;
        List<ChunkId> sample = new ArrayList<>();
        long at = 0;
        for (ChunkId each : pieces) {
            boolean isInSlice = slices == 1 || at / sliceBytes == slice;
            if (isInSlice || reader.length(each) == 0) {
                sample.add(each);
            }
            at += reader.length(each);
        }
        return sample;
    }

    /**
     * Returns the backups that files are compared with: an interrupted backup of the same kind, if any, and the
     * finished backup that this one builds on.
     */
    private List<Manifest> bases() {
        Stream<Manifest> interrupted = earlierBackups.stream()
                .limit(1)
                .filter(each -> !each.isFinished() && each.backup().kind() == kind);
        Stream<Manifest> finished = earlierBackups.stream()
                .filter(Manifest::isFinished)
                // An incremental backup builds on the newest one, a differential on the newest full one.
                .filter(each -> kind == BackupKind.INCREMENTAL || each.backup().kind() == BackupKind.FULL)
                .limit(kind == BackupKind.FULL ? 0 : 1);
        return Stream.concat(interrupted, finished).toList();
    }

    private void afterPack() throws IOException {
        packsSinceSave++;
        if (packsSinceSave >= PACKS_PER_SAVE && !isEnding) {
            packsSinceSave = 0;
            catalog.save(manifest(/* isFinished= */ false, /* position= */ 0));
        }
    }

    /** Saves the final manifest, and deletes the manifests of interrupted backups of the source. */
    private Backup finish(Manifest done) throws IOException {
        // Savepoints and replaced stores are not a regular part of the series, so they are not checked for lost data.
        if (!source.isSavepoint && !done.backup().isOfReplacedStore()) {
            SuddenLoss.check(catalog, done, options.problems());
        }
        catalog.save(done);
        BackupNumbers.finish(storage.folder(), number);
        for (Manifest each : earlierBackups) {
            if (!each.isFinished() && each.number() != number) {
                storage.folder().delete(BackupFile.BACKUP.name(each.number()));
            }
        }
        return done.backup();
    }

    private Manifest manifest(boolean isFinished, long position) throws IOException {
        Backup backup = new Backup(
                number,
                options.name(),
                source.name,
                source.isStore,
                kind,
                begun,
                now(),
                position,
                writer.files(),
                writer.bytes(),
                writer.read(),
                packs.stored(),
                writer.excluded(),
                writer.missed());
        ChunkIndex index = storage.index();
        return new Manifest(
                backup,
                writer.origin(repository, source.id, host, index.lastPack()),
                isFinished,
                fileList.pieces(),
                fileList.rest(),
                index.key());
    }

    private Instant now() {
        return clock.instant().truncatedTo(ChronoUnit.MILLIS);
    }
}
