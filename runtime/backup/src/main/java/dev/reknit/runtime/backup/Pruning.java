package dev.reknit.runtime.backup;

import dev.reknit.runtime.store.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Deletes backups, and the chunks that only they need. It has three operations:
 *
 * <ul>
 *   <li>{@link #keep} deletes the backups that retention rules let expire. It first verifies their <em>successors</em>:
 *       the newest backup of the source, and the newest that has missed no file.
 *   <li>{@link #delete} deletes the given backups, and frees space. The other two operations end with it.
 *   <li>{@link #reencrypt} copies all backups to the current key.
 * </ul>
 *
 * <p>A <em>key</em> is the id of an encryption key; each has its own packs. A <em>piece</em> is a chunk of a backup.
 */
final class Pruning {
    /**
     * The unused fraction at which retention rewrites a pack. It is high because old backups expire constantly, and
     * often free little space.
     */
    private static final double UNUSED_AFTER_KEEP = 0.5;

    /**
     * The unused fraction at which {@code forget} rewrites a pack. It is low because an operator expects the space to
     * be freed.
     */
    static final double UNUSED_AFTER_DELETE = 0.05;

    private final Storage storage;
    private final Catalog catalog;

    Pruning(Storage storage) throws IOException {
        this.storage = storage;
        this.catalog = storage.catalog();
    }

    /** Returns the backups that the rules do not keep, assuming that the {@code upcoming} backups existed too. */
    List<Manifest> expired(Retention retention, String source, List<Backup> upcoming) {
        List<Manifest> ofSource = regular(source);
        Map<Backup, Origin> origins = ofSource.stream().collect(Collectors.toMap(Manifest::backup, Manifest::origin));
        BiPredicate<Backup, Backup> isRestore = (before, after) -> {
            Origin earlier = origins.get(before);
            Origin later = origins.get(after);
            return earlier != null && later != null && later.supersedes(earlier, /* path= */ "");
        };
        List<Backup> all = Stream.concat(ofSource.stream().map(Manifest::backup), upcoming.stream())
                .toList();
        Set<Backup> kept = retention.kept(all, isRestore);
        if (ofSource.stream().anyMatch(each -> !each.origin().coversFolder())) {
            // Apply the rules separately to the backups that include other files, because a scheduled backup contains
            // only the store and so cannot replace them.
            kept.addAll(retention.kept(backupsWith(ofSource, origin -> origin.otherBytes() > 0), isRestore));
        }
        // Clones of one store share its id. If their log positions interleave, each clone keeps its own backups.
        for (int i = 1; i < ofSource.size(); i++) {
            if (isOfAnotherClone(ofSource.get(i - 1), ofSource.get(i), isRestore)) {
                String place = ofSource.get(i).origin().place();
                kept.addAll(retention.kept(
                        backupsWith(ofSource, origin -> origin.place().equals(place)), isRestore));
            }
        }
        return ofSource.stream().filter(each -> !kept.contains(each.backup())).toList();
    }

    private static List<Backup> backupsWith(List<Manifest> manifests, Predicate<Origin> test) {
        return manifests.stream()
                .filter(each -> test.test(each.origin()))
                .map(Manifest::backup)
                .toList();
    }

    /** Returns whether the log position goes back between two backups from different places, without a restore. */
    private static boolean isOfAnotherClone(Manifest before, Manifest after, BiPredicate<Backup, Backup> isRestore) {
        return after.backup().position() < before.backup().position()
                && !after.origin().place().equals(before.origin().place())
                && !isRestore.test(before.backup(), after.backup());
    }

    /** Returns the backups of a source to which retention applies, oldest first. */
    private List<Manifest> regular(String source) {
        return catalog.regular()
                .filter(each -> each.backup().source().equals(source))
                .toList();
    }

    /** Deletes the expired backups of a source, and returns them. */
    List<Backup> keep(Retention retention, String source) throws IOException {
        List<Manifest> expired = expired(retention, source, List.of());
        if (expired.isEmpty()) {
            return List.of();
        }
        List<Manifest> ofSource = regular(source);
        Manifest newest = ofSource.getLast();
        Manifest newestComplete = ofSource.stream()
                .filter(each -> each.backup().missed().isEmpty())
                .reduce(newest, (one, later) -> later);
        for (Manifest each : new HashSet<>(List.of(newest, newestComplete))) {
            verifySuccessor(each, expired);
        }
        List<String> damage = delete(expired.stream().map(Manifest::number).toList(), UNUSED_AFTER_KEEP)
                .damage();
        // A damaged manifest also keeps space from being freed, but every new backup already reports that.
        if (catalog.damaged().isEmpty() && !damage.isEmpty()) {
            throw new StoreException("No space was freed in " + storage.folder() + ": " + damage.get(0), null);
        }
        return expired.stream().map(Manifest::backup).toList();
    }

    /** Throws unless a backup that supersedes the expired ones is known to be intact. */
    private void verifySuccessor(Manifest successor, List<Manifest> expired) throws IOException {
        String refusal = "No backup was deleted in " + storage.folder() + ", because backup " + successor.number();
        if (!successor.origin().audited()) {
            throw new StoreException(
                    refusal
                            + " has an encrypted store that could not be checked for missing files. Back up with its keys: --key-file FILE or --key-variable NAME.",
                    null);
        }
        try (ChunkReader reader = storage.reader(successor.key())) {
            BackupVerification verification = new BackupVerification(reader, new ArrayList<>());
            if (isIntact(successor, expired, reader, verification)) {
                return;
            }
            BackupNumbers.suspect(storage.folder(), verification.damagedPacks());
        }
        throw new StoreException(refusal + " is damaged. Make a full backup: reknit backup --kind full.", null);
    }

    /**
     * Reads a successor back. Chunks that all expired backups share with it are not read, because damage to such a
     * chunk would affect the expired backups equally.
     */
    private static boolean isIntact(
            Manifest successor, List<Manifest> expired, ChunkReader reader, BackupVerification verification)
            throws IOException {
        // First verify the chunks that hold its list of files, and then those of the files.
        if (!verification.areWhole(successor.list())) {
            return false;
        }
        Set<ChunkId> toVerify = successor.pieces(reader);
        Set<ChunkId> shared = new HashSet<>(toVerify);
        for (Manifest each : expired) {
            boolean canShare = each.key().equals(successor.key()) && verification.areWhole(each.list());
            shared.retainAll(canShare ? each.pieces(reader) : Set.of());
        }
        // A missing chunk has the length 0, and fails the verification even if it is shared.
        toVerify.removeIf(each -> shared.contains(each) && reader.length(each) > 0);
        return verification.areWhole(toVerify);
    }

    /** Deletes backups, and rewrites the packs of which at least the given fraction is then unused. */
    Deletion delete(Collection<Long> numbers, double minUnusedFraction) throws IOException {
        // Decide from a freshly read index, and without the partial files of a killed process.
        storage.discardIndex();
        ChunkIndex index = storage.index();
        storage.recover();
        SortedSet<Long> gone = new TreeSet<>(numbers);
        catalog.delete(gone);
        List<String> damage = new ArrayList<>(catalog.damaged().values());
        Map<String, Set<ChunkId>> needed = neededChunksByKey(index, damage);
        long freed = 0;
        // The chunks of a damaged backup are unknown, so none is freed.
        if (damage.isEmpty()) {
            for (Map.Entry<String, Set<ChunkId>> each : needed.entrySet()) {
                freed += storage.collector(each.getKey()).run(each.getValue(), minUnusedFraction);
            }
        }
        storage.discardIndex(); // It still lists the deleted packs.
        return new Deletion(List.copyOf(gone), Math.max(0, freed), List.copyOf(damage));
    }

    /** Returns the needed chunks for each key whose packs may be collected. */
    private Map<String, Set<ChunkId>> neededChunksByKey(ChunkIndex index, List<String> damage) throws IOException {
        Map<String, Set<ChunkId>> needed = new TreeMap<>();
        index.keys().forEach(each -> needed.put(each, new HashSet<>()));
        for (Manifest each : catalog.all()) {
            try (ChunkReader reader = storage.reader(each.key())) {
                for (ChunkId piece : each.pieces(reader)) {
                    // A chunk that is not under the backup's own key may be under any other, so all keys retain it.
                    boolean isUnderOwnKey = reader.index().has(piece);
                    needed.forEach((key, pieces) -> {
                        if (!isUnderOwnKey || key.equals(each.key())) {
                            pieces.add(piece);
                        }
                    });
                }
            } catch (StoreException e) {
                damage.add("the list of files of backup " + each.number() + " cannot be read. " + e.getMessage());
            }
        }
        // Leave alone the packs under a key that was not given, unless no backup needs them.
        needed.entrySet()
                .removeIf(each -> index.lackingKeys().containsKey(each.getKey())
                        && !each.getValue().isEmpty());
        for (Catalog.Locked each : catalog.locked()) {
            needed.remove(each.key());
            if (each.mayMixKeys()) {
                damage.add("a backup needs key '" + each.key() + "', which was not given");
            }
        }
        return needed;
    }

    /** Copies all backups to the current key, and then deletes the packs under other keys. */
    List<Backup> reencrypt() throws IOException {
        String key = storage.index().key();
        if (key.isEmpty()) {
            throw new IOException("no keys were given");
        }
        if (!catalog.unreadable().isEmpty()) {
            throw new IOException(catalog.unreadable().values().iterator().next());
        }
        storage.recover();
        List<Backup> changed = new ArrayList<>();
        StoreKeys stores = new StoreKeys(storage);
        for (Manifest each : catalog.all()) {
            Manifest converted = stores.withCurrentKey(each);
            boolean copiedChunks = copyToCurrentKey(converted);
            if (copiedChunks || !converted.equals(each) || !each.key().equals(key)) {
                catalog.save(converted.under(key));
                changed.add(each.backup());
            }
        }
        delete(List.of(), UNUSED_AFTER_DELETE);
        return changed;
    }

    /** Copies the chunks of a backup that the current key lacks, and returns whether there were any. */
    private boolean copyToCurrentKey(Manifest manifest) throws IOException {
        try (ChunkReader from = storage.reader(manifest.key());
                ChunkReader underCurrentKey = storage.reader();
                PackWriter to = storage.writer(/* afterPack= */ () -> {})) {
            Set<ChunkId> pieces = manifest.pieces(from);
            BackupVerification verification = new BackupVerification(underCurrentKey, new ArrayList<>());
            if (!manifest.key().equals(underCurrentKey.index().key())) {
                // Verifying removes damaged chunks from the index, so that they are copied again.
                boolean _ = verification.areWhole(
                        pieces.stream().filter(underCurrentKey.index()::has).toList());
            }
            pieces.removeIf(underCurrentKey.index()::has);
            for (ChunkId each : pieces) {
                byte[] chunk = from.bytes(each);
                long pack = from.checkIsThere(each).pack();
                to.add(chunk, from.packing(pack), /* taker= */ id -> {});
            }
            to.flush();
            // Verifies the new copies before the old ones are deleted.
            for (ChunkId each : pieces) {
                ByteBuffer _ = underCurrentKey.read(each);
            }
            return !pieces.isEmpty();
        }
    }
}
