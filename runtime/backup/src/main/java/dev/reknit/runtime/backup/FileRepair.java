package dev.reknit.runtime.backup;

import dev.reknit.runtime.store.Flaw;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.Repair;
import dev.reknit.runtime.store.StoreLayout;
import dev.reknit.runtime.store.StoreVerification;
import dev.reknit.runtime.store.internal.StagedFolder;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Implements {@link BackupRepository#repairStoreFiles}: restores individual files from intact copies in backups. */
final class FileRepair {
    private FileRepair() {}

    /** Returns the repairable files, each with the number of a backup. Never discards anything. */
    static Map<String, Long> run(Folder store, Map<Long, Folder> newestFirst, Collection<String> missing, boolean apply)
            throws IOException {
        Map<String, Long> repaired = new TreeMap<>();
        Set<String> damaged = new TreeSet<>(missing);
        StoreVerification.of(store).flaws().stream()
                .filter(each -> each.kind() == Flaw.Kind.DAMAGED)
                .forEach(each -> damaged.add(each.file()));
        StagedFolder staged = apply ? new StagedFolder(store, store) : null;
        for (Map.Entry<Long, Folder> backup : newestFirst.entrySet()) {
            Folder copy = backup.getValue();
            if (damaged.isEmpty() || !Repair.haveSameHistory(store, copy)) {
                continue;
            }
            for (String each : damaged) {
                if (!StoreLayout.isSegment(each) && Repair.hasSameSnapshot(store, copy, each)) {
                    repaired.put(each, backup.getKey());
                    if (staged != null) {
                        staged.link(each, copy);
                    }
                }
            }
            if (damaged.stream().anyMatch(StoreLayout::isSegment)) {
                Repair.Journal journal = Repair.planJournal(store, List.of(copy));
                if (journal.lost().isEmpty() && copy.list().containsAll(journal.files())) {
                    journal.files().forEach(each -> repaired.put(each, backup.getKey()));
                    damaged.removeIf(StoreLayout::isSegment);
                    if (staged != null) {
                        Repair.journal(staged, List.of(copy), 0, null);
                    }
                }
            }
            damaged.removeAll(repaired.keySet());
        }
        if (staged != null) {
            for (String each : staged.commit()) {
                store.delete(each);
            }
            store.sync();
        }
        return repaired;
    }
}
