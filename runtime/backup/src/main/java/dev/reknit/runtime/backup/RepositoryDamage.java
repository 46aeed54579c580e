package dev.reknit.runtime.backup;

import dev.reknit.runtime.store.BackupFile;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.StoreException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Finds and repairs damage in a whole repository. */
final class RepositoryDamage {
    private final Folder folder;
    private final Storage storage;

    RepositoryDamage(Folder folder, Storage storage) {
        this.folder = folder;
        this.storage = storage;
    }

    /** Returns the reason, by number, for each backup that has lost its manifest or a pack. Reads no file contents. */
    SortedMap<Long, String> broken() throws IOException {
        Catalog catalog = storage.catalog();
        SortedMap<Long, String> broken = new TreeMap<>(catalog.damaged());
        for (Manifest each : catalog.all()) {
            try (ChunkReader reader = storage.reader(each.key())) {
                each.pieces(reader).forEach(reader::checkIsThere);
            } catch (StoreException e) {
                broken.put(each.number(), "" + e.getMessage());
            }
        }
        return broken;
    }

    /** Reads every chunk of every backup, and returns the damage and the missing keys. */
    List<String> verify(Consumer<BackupProgress> progress) throws IOException {
        while (true) {
            storage.discardIndex();
            List<String> damage = new ArrayList<>();
            Catalog catalog = storage.catalog();
            verifyByKey(catalog, damage, progress);
            damage.addAll(new StoreKeys(storage).missing(catalog));
            // If another process has deleted a backup meanwhile, its chunks only seem lost, so verify again.
            if (damage.isEmpty() || allStillExist(catalog)) {
                return damage;
            }
        }
    }

    private boolean allStillExist(Catalog catalog) throws IOException {
        return BackupFile.BACKUP
                .in(folder)
                .containsAll(catalog.all().stream().map(Manifest::number).toList());
    }

    /** Verifies the backups under each encryption key, and adds what is wrong to {@code damage}. */
    private Map<String, BackupVerification> verifyByKey(
            Catalog catalog, List<String> damage, Consumer<BackupProgress> progress) throws IOException {
        damage.addAll(catalog.unreadable().values());
        damage.addAll(storage.index().damage().values());
        Map<String, BackupVerification> byKey = new HashMap<>();
        for (var each : catalog.all().stream()
                .collect(Collectors.groupingBy(Manifest::key))
                .entrySet()) {
            try (ChunkReader reader = storage.reader(each.getKey())) {
                BackupVerification verification = new BackupVerification(reader, damage);
                verification.run(each.getValue(), progress);
                byKey.put(each.getKey(), verification);
            }
        }
        return byKey;
    }

    /** Copies the intact chunks out of damaged packs, renames those packs, and returns the damage. */
    List<String> repair() throws IOException {
        storage.recover();
        storage.discardIndex();
        List<String> damage = new ArrayList<>();
        Map<String, BackupVerification> byKey = verifyByKey(storage.catalog(), damage, progress -> {});
        Set<Long> damagedPacks = new TreeSet<>(storage.index().damage().keySet());
        Set<ChunkId> intact = new HashSet<>();
        byKey.values().forEach(each -> {
            damagedPacks.addAll(each.damagedPacks());
            intact.addAll(each.intactChunks());
        });
        for (String key : storage.index().keys()) {
            storage.collector(key).rescue(damagedPacks, intact);
        }
        for (long each : damagedPacks) {
            folder.rename(BackupFile.PACK.name(each), BackupFile.PACK.name(each) + ".damaged");
        }
        folder.sync();
        storage.discardIndex();
        return damage;
    }
}
