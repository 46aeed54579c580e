package dev.reknit.runtime.backup;

import dev.reknit.runtime.store.BackupFile;
import dev.reknit.runtime.store.BackupFileReader;
import dev.reknit.runtime.store.BackupFileWriter;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.PackedRecord;
import dev.reknit.runtime.store.StoreCorruptException;
import dev.reknit.runtime.store.internal.Parallel;
import dev.reknit.runtime.store.internal.RemoteFolder;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The backups of a repository at one moment, and the sources that they belong to. */
final class Catalog {
    /** The type of the record that holds a manifest. */
    private static final int MANIFEST = 1;

    /** Manifests up to this version of the file format may use chunks under other keys than their own. */
    private static final int MIXED_KEYS = 3;

    private final Folder folder;
    private final @Nullable KeyProvider keys;
    private final SortedMap<Long, Manifest> manifests = new ConcurrentSkipListMap<>();
    private final SortedMap<Long, String> damaged = new ConcurrentSkipListMap<>();
    private final SortedMap<Long, Locked> locked = new ConcurrentSkipListMap<>();

    /** A backup whose key was not given. */
    record Locked(String key, boolean mayMixKeys, RuntimeException failure) {}

    /**
     * Reads all manifests. Backups under retired keys are tolerated, but reading fails if a backup lacks its key and
     * either no backup is readable or no key was given.
     */
    Catalog(Folder folder, @Nullable KeyProvider keys) throws IOException {
        this.folder = folder;
        this.keys = keys;
        Parallel.map(List.copyOf(BackupNumbers.expected(folder)), readers(folder), this::load);
        if (!locked.isEmpty()
                && (manifests.isEmpty() || RepositoryKeys.current(keys).isEmpty())) {
            throw Objects.requireNonNull(locked.get(locked.lastKey())).failure;
        }
    }

    /** Returns how many files of a repository are read in parallel. */
    static int readers(Folder folder) {
        return folder instanceof RemoteFolder ? Parallel.TRANSFERS : 1;
    }

    /** Adds a backup to the readable, locked or damaged ones, unless it was deleted. Always returns true. */
    private boolean load(long number) throws IOException {
        String name = BackupFile.BACKUP.name(number);
        if (RepositoryCache.get(folder, name) instanceof Manifest cached) {
            manifests.put(number, cached);
            return true;
        }
        try (BackupFileReader file = BackupFileReader.open(folder, BackupFile.BACKUP, number, keys)) {
            RuntimeException lacking = RepositoryKeys.lacking(file, keys);
            if (lacking == null) {
                Manifest manifest = Manifest.read(number, file.last(), file.keyId());
                manifests.put(number, manifest);
                if (manifest.isFinished()) {
                    RepositoryCache.put(folder, name, file.size(), manifest);
                }
            } else {
                locked.put(number, new Locked(file.keyId(), file.version() <= MIXED_KEYS, lacking));
            }
        } catch (StoreCorruptException e) {
            damaged.put(number, "" + e.getMessage());
        } catch (NoSuchFileException gone) {
            if (BackupNumbers.finished(folder).contains(number)) {
                damaged.put(number, "Backup " + number + " is lost: " + name + " is missing in " + folder);
            }
        }
        return true;
    }

    void save(Manifest manifest) throws IOException {
        try (BackupFileWriter file = BackupFileWriter.begin(
                folder, BackupFile.BACKUP, manifest.number(), RepositoryKeys.writing(keys, manifest.key()))) {
            file.finish(MANIFEST, PackedRecord.of(manifest.bytes()));
        }
        manifests.put(manifest.number(), manifest);
    }

    void delete(SortedSet<Long> numbers) throws IOException {
        BackupNumbers.delete(folder, numbers);
        Stream.of(manifests, damaged, locked).forEach(each -> each.keySet().removeAll(numbers));
    }

    /** Returns the readable manifests, oldest first, including unfinished ones. */
    List<Manifest> all() {
        return List.copyOf(manifests.values());
    }

    Stream<Manifest> finished() {
        return all().stream().filter(Manifest::isFinished);
    }

    List<Manifest> of(String source) {
        return finished().filter(each -> each.backup().source().equals(source)).toList();
    }

    /** Returns the finished backups without those of {@linkplain ReplacedStoreBackup replaced stores}. */
    Stream<Manifest> regular() {
        return finished().filter(each -> !each.backup().isOfReplacedStore());
    }

    Stream<Manifest.StorePart> stores() {
        return finished().flatMap(Manifest::stores);
    }

    List<Manifest.StorePart> stores(String source) {
        return stores().filter(each -> each.backup().source().equals(source)).toList();
    }

    Manifest get(long number) throws IOException {
        Manifest found = manifests.get(number);
        if (found == null) {
            throw new IOException(unreadable().getOrDefault(number, "backup " + number + " was deleted"));
        }
        return found;
    }

    SortedMap<Long, String> damaged() {
        return damaged;
    }

    Collection<Locked> locked() {
        return locked.values();
    }

    SortedMap<Long, String> unreadable() {
        SortedMap<Long, String> all = new TreeMap<>(damaged);
        locked.forEach((number, each) ->
                all.put(number, "Backup " + number + " is encrypted with key '" + each.key + "', which was not given"));
        return all;
    }

    /** Returns the id of the repository, which every manifest repeats; 0 if it has none yet. */
    long repository() {
        return all().stream()
                .mapToLong(each -> each.origin().repository())
                .filter(each -> each != 0)
                .findFirst()
                .orElse(0);
    }
}
