package dev.reknit.runtime.backup;

import dev.reknit.runtime.internal.Locations;
import dev.reknit.runtime.store.BackupFile;
import dev.reknit.runtime.store.BackupFileReader;
import dev.reknit.runtime.store.BackupFileWriter;
import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.PackedRecord;
import dev.reknit.runtime.store.ReadOnlyFolder;
import dev.reknit.runtime.store.StoreCorruptException;
import dev.reknit.runtime.store.StoreException;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps backups in a folder, each piece of them once. The package's description says how.
 *
 * <pre>{@code
 * try (BackupRepository backups = BackupRepository.open(DiskFolder.open(Path.of("/mnt/backups")), null)) {
 *     backups.backUp(Path.of("data"), BackupOptions.DEFAULTS);
 *     List<Backup> all = backups.backups();
 *     backups.restore(all.get(0), "", Path.of("data-as-it-was"), false, progress -> {});
 * }
 * }</pre>
 *
 * <p>One process at a time writes; others can read with a {@link dev.reknit.runtime.store.ReadOnlyFolder}. For one thread. What goes wrong is a {@link
 * StoreException}; the backups that were there are whole.
 */
public final class BackupRepository implements AutoCloseable {
    /** After so many packs, what was done is noted, so that an interrupted backup goes on from there. */
    private static final int PACKS = 4;

    /** So much work a crash may cost. */
    private static final int PACK_BYTES = 32 << 20;

    /** So much of a pack has to be unused for it to be written anew: old backups go all the time, and often leave a little. */
    private static final double UNUSED_AFTER_KEEP = 0.5;

    /** Whoever deletes a backup wants its room. */
    private static final double UNUSED_AFTER_DELETE = 0.05;

    private static final int MANIFEST = 1;

    private final Folder folder;
    private final @Nullable KeyProvider keys;
    private final InstantSource clock;
    private final int packBytes;
    private @Nullable PieceIndex index;

    BackupRepository(Folder folder, @Nullable KeyProvider keys, InstantSource clock, int packBytes) {
        this.folder = folder;
        this.keys = keys;
        this.clock = clock;
        this.packBytes = packBytes;
    }

    /**
     * Opens the unencrypted repository in a folder, and creates the folder if necessary.
     *
     * @throws StoreException if the folder is in use or not writable
     */
    public static BackupRepository open(Path folder) {
        return open(DiskFolder.open(folder), null);
    }

    /**
     * Opens a repository, which may be an empty folder.
     *
     * @param folder belongs to the repository, which closes it
     * @param keys what it is encrypted with; null for not at all
     */
    public static BackupRepository open(Folder folder, @Nullable KeyProvider keys) {
        return open(folder, keys, InstantSource.system());
    }

    /** The same with another clock. */
    public static BackupRepository open(Folder folder, @Nullable KeyProvider keys, InstantSource clock) {
        return new BackupRepository(folder, keys, clock, PACK_BYTES);
    }

    /** Reads and writes the files of the repository. */
    private interface Task<T> {
        T run() throws IOException;
    }

    private <T> T attempt(String what, Task<T> task) {
        boolean done = false;
        try {
            T result = task.run();
            done = true;
            return result;
        } catch (IOException e) {
            throw failure(what, e);
        } catch (UncheckedIOException e) {
            throw failure(what, Objects.requireNonNull(e.getCause()));
        } finally {
            if (!done) {
                index = null; // It may tell of pieces that were not written.
            }
        }
    }

    private StoreException failure(String what, IOException e) {
        return StoreException.on("Cannot " + what + ", with the backups in " + folder, e);
    }

    private PieceIndex index() throws IOException {
        PieceIndex known = index;
        if (known == null) {
            known = PieceIndex.of(folder, keys);
            index = known;
        }
        return known;
    }

    /** All that are finished, oldest first. Damaged ones are left out; {@link #verify} tells of them. */
    public List<Backup> backups() {
        return attempt("list them", () -> finished(manifests(new ArrayList<>())));
    }

    private static List<Backup> finished(List<Backup.Manifest> manifests) {
        return manifests.stream()
                .filter(Backup.Manifest::isFinished)
                .map(Backup.Manifest::backup)
                .toList();
    }

    private List<Backup.Manifest> manifests(List<String> damage) throws IOException {
        return manifests(damage, List.of());
    }

    /** Of some, nobody is told if they are damaged. */
    private List<Backup.Manifest> manifests(List<String> damage, Collection<Long> untold) throws IOException {
        List<Backup.Manifest> all = new ArrayList<>();
        for (long each : BackupFile.BACKUP.in(folder)) {
            try {
                all.add(manifest(each));
            } catch (StoreCorruptException e) {
                if (!untold.contains(each)) {
                    damage.add("" + e.getMessage());
                }
            }
        }
        return all;
    }

    private Backup.Manifest manifest(long number) throws IOException {
        try (BackupFileReader file = BackupFileReader.open(folder, BackupFile.BACKUP, number, keys)) {
            return Backup.Manifest.read(number, file.last());
        }
    }

    /**
     * Backs up a folder, or a single file, which may change meanwhile.
     *
     * @throws StoreException if it cannot be done; those that were there are whole, and the next one goes on from here
     */
    public Backup backUp(Path source, BackupOptions options) {
        return backUp(Locations.path(source), own(), options);
    }

    /** The repository may be within the folder that it has backups of. */
    private Predicate<Path> own() {
        if (!(folder instanceof DiskFolder || folder instanceof ReadOnlyFolder)) {
            return any -> false;
        }
        return attempt("find them", () -> FileAttributes.real(Path.of(folder.toString())))::equals;
    }

    Backup backUp(Path source, Predicate<Path> leftOut, BackupOptions options) {
        return attempt("back up " + source, () -> {
            Path root = source.toRealPath();

            return write(root.toString(), false, options, (known, writer) -> {
                new FolderBackup(root, leftOut, options, known, writer).run();
                return 0L;
            });
        });
    }

    /**
     * Backs up the files of a store of durable objects, which may be in use.
     *
     * @param store its files, as {@link dev.reknit.runtime.store.Store#files} has them
     * @throws StoreException if it cannot be done; those that were there are whole
     */
    public Backup backUpStore(Folder store, BackupOptions options) {
        return attempt(
                "back up the store in " + store,
                () -> write(
                        store.toString(),
                        true,
                        options,
                        (known, writer) -> new StoreBackup(store, known, writer).run()));
    }

    /** As exact as it is written. */
    private Instant now() {
        return clock.instant().truncatedTo(ChronoUnit.MILLIS);
    }

    /** Goes through what is backed up. */
    interface Work {
        /** Returns the last position of a store's log, 0 for other folders. */
        long run(KnownFiles known, BackupWriter writer) throws IOException;
    }

    Backup write(String source, boolean isStore, BackupOptions options, Work work) throws IOException {
        Instant begun = now();
        takeOver();
        List<Backup.Manifest> all = manifests(new ArrayList<>());
        List<Backup.Manifest> same = all.stream()
                .filter(each -> each.backup().source().equals(source))
                .sorted(Comparator.comparing(each -> -each.backup().number()))
                .toList();
        boolean isFirst = same.stream().noneMatch(Backup.Manifest::isFinished);
        BackupKind kind = isFirst ? BackupKind.FULL : options.kind();
        List<Backup.Manifest> bases = bases(same, kind);
        PieceIndex pieces = index();
        Backup draft =
                new Backup(nextNumber(all, same), options.name(), source, isStore, kind, begun, begun, 0, 0, 0, 0, 0);
        try (PieceReader reader = new PieceReader(pieces, folder, keys);
                Running running = new Running(draft, pieces)) {
            if (kind == BackupKind.FULL) { // It builds on nothing that was not read: damaged pieces are stored again.
                new BackupVerification(pieces, reader, new ArrayList<>())
                        .run(
                                same.stream()
                                        .filter(Backup.Manifest::isFinished)
                                        .limit(1)
                                        .toList(),
                                progress -> {});
            }
            List<EntryReader> lists = bases.stream()
                    .map(each -> new EntryReader(each.list(), each.rest(), reader))
                    .toList();
            long expected =
                    finished(same).stream().mapToLong(Backup::bytes).findFirst().orElse(0);
            BackupWriter writer = new BackupWriter(running.packs, running.list, isStore, options.progress(), expected);
            running.writer = writer;
            long position = work.run(new KnownFiles(lists, pieces), writer);
            Backup done = running.finish(position);
            deleteUnfinished(same, done);
            BackupNumbers.forgetBelow(folder, done.number());
            return done;
        }
    }

    /**
     * Comes before a change. A process that was killed may have left half a file, or a whole one whose name is not safe yet: to rely on that, and to lose it
     * when the power fails, would cost the backup that builds on it, or those that were deleted for it.
     */
    private void takeOver() throws IOException {
        BackupFileWriter.discard(folder, BackupFile.PACK);
        BackupFileWriter.discard(folder, BackupFile.BACKUP);
        folder.sync();
    }

    /** With which of the earlier backups of a folder files are compared, the newest first: an interrupted one of the same kind, and the one before. */
    private static List<Backup.Manifest> bases(List<Backup.Manifest> same, BackupKind kind) {
        Stream<Backup.Manifest> interrupted = same.stream()
                .limit(1)
                .filter(each -> !each.isFinished() && each.backup().kind() == kind);
        Stream<Backup.Manifest> finished = same.stream()
                .filter(Backup.Manifest::isFinished)
                .filter(each -> kind == BackupKind.INCREMENTAL || each.backup().kind() == BackupKind.FULL)
                .limit(kind == BackupKind.FULL ? 0 : 1);
        return Stream.concat(interrupted, finished).toList();
    }

    private void deleteUnfinished(List<Backup.Manifest> same, Backup done) throws IOException {
        for (Backup.Manifest each : same) {
            if (!each.isFinished() && each.backup().number() != done.number()) {
                folder.delete(BackupFile.BACKUP.name(each.backup().number()));
            }
        }
    }

    /** That of an interrupted backup of the same folder, which it replaces, if no other came later. */
    private long nextNumber(List<Backup.Manifest> all, List<Backup.Manifest> same) throws IOException {
        long last = Math.max(
                BackupNumbers.lastDeleted(folder),
                all.isEmpty() ? 0 : all.get(all.size() - 1).backup().number());
        boolean goesOn = !same.isEmpty()
                && !same.get(0).isFinished()
                && same.get(0).backup().number() == last;
        return goesOn ? last : last + 1;
    }

    private void save(Backup.Manifest manifest) throws IOException {
        try (BackupFileWriter file = BackupFileWriter.begin(
                folder, BackupFile.BACKUP, manifest.backup().number(), keys)) {
            file.finish(MANIFEST, PackedRecord.of(manifest.bytes()));
        }
    }

    /** Gives a backup a name, so that it is kept. */
    public Backup name(Backup backup, String name) {
        return attempt("name backup " + backup.number(), () -> {
            Backup.Manifest old = manifest(backup.number());
            save(new Backup.Manifest(backup.named(name), true, old.list(), old.rest()));
            return backup.named(name);
        });
    }

    /** A backup that is being written. */
    private final class Running implements AutoCloseable {
        private final Backup draft;
        private final PackWriter packs;
        private final EntryWriter list;
        private @Nullable BackupWriter writer;
        private int unnoted;
        private boolean isEnding;

        Running(Backup draft, PieceIndex pieces) {
            this.draft = draft;
            this.packs = new PackWriter(pieces, folder, keys, packBytes, this::afterPack);
            this.list = new EntryWriter(packs);
        }

        private void afterPack() throws IOException {
            if (++unnoted >= PACKS && !isEnding) {
                unnoted = 0;
                note(false, 0);
            }
        }

        Backup finish(long position) throws IOException {
            isEnding = true;
            packs.flush();
            return note(true, position);
        }

        private Backup note(boolean isFinished, long position) throws IOException {
            BackupWriter counts = Objects.requireNonNull(writer);
            Backup backup = new Backup(
                    draft.number(),
                    draft.name(),
                    draft.source(),
                    draft.isStore(),
                    draft.kind(),
                    draft.begun(),
                    now(),
                    position,
                    counts.files(),
                    counts.bytes(),
                    counts.read(),
                    packs.stored(),
                    counts.excluded(),
                    counts.missed());
            save(new Backup.Manifest(backup, isFinished, list.pieces(), list.rest()));
            return backup;
        }

        @Override
        public void close() throws IOException {
            packs.close();
        }
    }

    /**
     * Restores a whole backup into a new or empty target, and verifies every byte.
     *
     * @return the number and size of the files
     * @throws StoreException if the target contains other files, or the backup is damaged
     */
    public BackupProgress restore(Backup backup, Path target) {
        return restore(backup, "", target, false, progress -> {});
    }

    /**
     * Puts back what a backup has: all of it, or one file or folder with what is in it. Each byte is checked.
     *
     * @param path of what is wanted, from the folder that was backed up; empty for all
     * @param to what the folder or file is to be called; files that are there as they should be stay
     * @param replace whether files may be there that are others, which then become as the backup has them, or are deleted, unless it has left them out or missed them
     * @return how many files, and their bytes
     * @throws StoreException if it cannot be done; it can be tried again with {@code replace}
     */
    public BackupProgress restore(
            Backup backup, String path, Path to, boolean replace, Consumer<BackupProgress> progress) {
        Path target = Locations.path(to);
        String wanted = Path.of(path).normalize().toString().replace(File.separatorChar, '/');
        // A link that is given for all of it leads to the folder, as it did for the backup.
        Path place = attempt(
                "find " + target,
                () -> wanted.isEmpty() || !Files.isSymbolicLink(target)
                        ? FileAttributes.real(target)
                        : target.toAbsolutePath().normalize());
        Predicate<Path> unknown = backup.unknown();
        Predicate<Path> spared = own().or(each ->
                !each.equals(place) && unknown.test(Path.of(wanted).resolve(place.relativize(each))));
        String[] there = place.toFile().list();
        if (!wanted.isEmpty()
                && there != null
                && there.length > 0
                && (!place.endsWith(Path.of(wanted).getFileName())
                        || place.toString().equals(backup.source()))) {
            throw new StoreException(
                    wanted + " would take the place of " + target
                            + " and all that is in it. Name what it is to be called, such as " + target.resolve(wanted)
                            + ".",
                    null);
        }
        return restore(
                backup,
                wanted,
                place,
                replace ? FolderRestore.Existing.COMPARED : FolderRestore.Existing.REFUSED,
                spared,
                progress);
    }

    BackupProgress restore(
            Backup backup,
            String path,
            Path target,
            FolderRestore.Existing existing,
            Predicate<Path> spared,
            Consumer<BackupProgress> progress) {
        return attempt("restore backup " + backup.number() + " to " + target, () -> {
            try (PieceReader reader = new PieceReader(index(), folder, keys)) {
                Backup.Manifest manifest = manifest(backup.number());
                Iterable<Entry> entries = () -> new EntryReader(manifest.list(), manifest.rest(), reader);
                return new FolderRestore(entries, reader, path, target, existing, spared, progress).run(backup.bytes());
            }
        });
    }

    /**
     * The files of a store as they were.
     *
     * @param base the backup whose snapshots these are; null if there are none, and the log has all from its beginning
     * @param files to be read only, as long as the repository is open; the log may go on behind the moment that was asked for
     * @param history the same files, and the snapshots of later backups; closed with them
     */
    public record StoreState(@Nullable Backup base, Folder files, Folder history) {}

    /**
     * Finds a store as it was at a moment, in one backup or in several that follow each other.
     *
     * @param source where the store was, as {@link Backup#source} has it
     * @param isBefore whether a backup has nothing later than the moment
     * @param isBehind whether a backup has all up to the moment
     * @return null if no backup has it
     */
    public @Nullable StoreState findStore(String source, Predicate<Backup> isBefore, Predicate<Backup> isBehind) {
        Optional<StoreState> state = attempt("look for the store of " + source, () -> {
            List<Backup.Manifest> all = manifests(new ArrayList<>()).stream()
                    .filter(Backup.Manifest::isFinished)
                    .filter(each ->
                            each.backup().isStore() && each.backup().source().equals(source))
                    .toList();
            PieceReader reader = new PieceReader(index(), folder, keys);
            StoreHistory.Found found = new StoreHistory(all, reader).find(isBefore, isBehind);
            return Optional.ofNullable(found)
                    .map(each -> new StoreState(
                            each.base(),
                            new BackupFolder(each.files(), reader, folder.toString()),
                            new BackupFolder(each.history(), reader, folder.toString())));
        });
        return state.orElse(null);
    }

    /**
     * Deletes the backups of a folder that are not to be kept, and what only they had.
     *
     * @param source what was backed up, as {@link Backup#source} has it
     * @return those that were deleted
     */
    public List<Backup> keep(Retention retention, String source) {
        return attempt("delete old ones", () -> {
            List<String> damage = new ArrayList<>();
            List<Backup.Manifest> all = manifests(damage);
            List<Backup> same = finished(all).stream()
                    .filter(each -> each.source().equals(source))
                    .toList();
            Set<Backup> kept = retention.kept(same);
            List<Backup> others =
                    same.stream().filter(each -> !kept.contains(each)).toList();
            if (!others.isEmpty()) {
                List<Long> numbers = others.stream().map(Backup::number).toList();
                List<String> more =
                        delete(numbers, all, damage, UNUSED_AFTER_KEEP).damage();
                if (damage.isEmpty() && !more.isEmpty()) {
                    throw new StoreException("No room was freed in " + folder + ", since " + more.get(0), null);
                }
            }
            return others;
        });
    }

    /**
     * The number of a backup.
     *
     * @param numberOrName by its number, also one that is damaged or was interrupted
     * @throws StoreException if there is none, or several have that name
     */
    public long numberOf(String numberOrName) {
        return attempt("find backup " + numberOrName, () -> {
            List<Long> found = numberOrName.matches("\\d{1,18}")
                    ? BackupFile.BACKUP.in(folder).stream()
                            .filter(each -> each == Long.parseLong(numberOrName))
                            .toList()
                    : backups().stream()
                            .filter(each ->
                                    !each.name().isEmpty() && each.name().equals(numberOrName))
                            .map(Backup::number)
                            .toList();
            if (found.isEmpty()) {
                throw noSuchBackup(numberOrName);
            }
            if (found.size() > 1) {
                throw new StoreException(
                        "Several backups in " + folder + " are named " + numberOrName + ". Say which by their numbers: "
                                + found.stream().map(String::valueOf).collect(Collectors.joining(" ")),
                        null);
            }
            return found.get(0);
        });
    }

    private StoreException noSuchBackup(String which) {
        return new StoreException(
                "There is no backup " + which + " in " + folder + ". Which there are, says: reknit backups " + folder,
                null);
    }

    /**
     * Deletes backups, also those with names and damaged ones, and frees the room of what only they had. All others stay whole, whatever their kind.
     *
     * @param numbers as {@link Backup#number} or {@link #numberOf} gives them; with none, only the room is freed that an interrupted deletion has left
     * @throws StoreException if one of them is not there, and nothing was deleted; or if it cannot be done, and each of them is whole or gone
     */
    public Deletion delete(Collection<Long> numbers) {
        return attempt("delete backups " + numbers, () -> {
            List<Long> there = BackupFile.BACKUP.in(folder);
            for (long each : numbers) {
                if (!there.contains(each)) {
                    throw noSuchBackup("" + each);
                }
            }
            List<String> damage = new ArrayList<>();
            List<Backup.Manifest> all = manifests(damage, numbers);
            return delete(numbers, all, damage, UNUSED_AFTER_DELETE);
        });
    }

    private Deletion delete(Collection<Long> numbers, List<Backup.Manifest> all, List<String> known, double unused)
            throws IOException {
        List<String> damage = new ArrayList<>(known);
        index = null;
        PieceCollector collector = new PieceCollector(PieceIndex.of(folder, keys), folder, keys, packBytes);
        takeOver();
        SortedSet<Long> gone = new TreeSet<>(numbers);
        BackupNumbers.delete(folder, gone);
        List<Backup.Manifest> left = all.stream()
                .filter(each -> !gone.contains(each.backup().number()))
                .toList();
        Set<PieceId> needed = collector.needed(left, damage);
        long freed = damage.isEmpty() ? collector.run(needed, unused) : 0; // Nobody knows what a damaged one needs.
        return new Deletion(List.copyOf(gone), Math.max(0, freed), List.copyOf(damage));
    }

    /**
     * Sets packs with damaged pieces aside, as {@code *.damaged}, once what is whole of them is in others. The next backup that has the files of the damaged
     * pieces stores them again.
     *
     * @return what was wrong, in words; empty if nothing was
     */
    public List<String> repair() {
        return attempt("repair them", () -> {
            takeOver();
            index = null;
            List<String> damage = new ArrayList<>();
            Set<Long> packs = new TreeSet<>(BackupFile.PACK.in(folder));
            packs.removeAll(index().packs());
            try (PieceReader reader = new PieceReader(index(), folder, keys)) {
                List<Backup.Manifest> all = manifests(damage);
                index().damage().forEach(each -> damage.add("" + each.getMessage()));
                BackupVerification verification = new BackupVerification(index(), reader, damage);
                verification.run(all, progress -> {});
                new PieceCollector(index(), folder, keys, packBytes).rescue(verification.packs(), verification.whole());
                packs.addAll(verification.packs());
            }
            for (long each : packs) {
                String name = BackupFile.PACK.name(each);
                folder.rename(name, name + ".damaged");
            }
            folder.sync();
            index = null;
            return damage;
        });
    }

    /**
     * Mends the files of a store that nobody has open, from the backups of it.
     *
     * @param source where the store is, as {@link Backup#source} has it
     * @param missing names of files that the store should have, and has not
     * @param apply whether they are replaced, or only found
     * @return the names of the files that can be mended, each with the number of the backup that has it whole
     */
    public Map<String, Long> mendStore(Folder store, String source, Collection<String> missing, boolean apply) {
        return attempt("mend the store in " + store, () -> {
            Map<String, Long> found = new TreeMap<>();
            try (PieceReader reader = new PieceReader(index(), folder, keys)) {
                List<Backup.Manifest> all = new ArrayList<>(manifests(new ArrayList<>()));
                Collections.reverse(all);
                StoreMending mending = new StoreMending(store, reader);
                StoreHistory history = new StoreHistory(all, reader);
                for (Backup.Manifest each : all) {
                    if (each.isFinished() && each.backup().source().equals(source)) {
                        mending.tryFiles(history.files(each), missing)
                                .forEach(name -> found.put(name, each.backup().number()));
                    }
                }
                if (apply) {
                    mending.apply();
                }
            }
            return found;
        });
    }

    /**
     * Reads every piece of every backup. Those that are damaged are stored again by the next backup that has them.
     *
     * @return what is wrong, in words; empty if nothing is
     */
    public List<String> verify() {
        return verify(progress -> {});
    }

    /** The same, of which somebody is told how far it has come. */
    public List<String> verify(Consumer<BackupProgress> progress) {
        return attempt("verify them", () -> {
            index = null;
            List<String> damage = new ArrayList<>();
            List<Backup.Manifest> all = manifests(damage);
            index().damage().forEach(each -> damage.add("" + each.getMessage()));
            try (PieceReader reader = new PieceReader(index(), folder, keys)) {
                new BackupVerification(index(), reader, damage).run(all, progress);
            }
            return damage;
        });
    }

    @Override
    public void close() {
        attempt("close them", () -> {
            folder.close();
            return true;
        });
    }

    @Override
    public String toString() {
        return folder.toString();
    }
}
