package dev.reknit.runtime.durable.backup;

import dev.reknit.runtime.backup.Backup;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.durable.BackupSchedule;
import dev.reknit.runtime.journal.records.RecordType;
import dev.reknit.runtime.store.Flaw;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.ForwardingStore;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.RecordReader;
import dev.reknit.runtime.store.Snapshot;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreLayout;
import dev.reknit.runtime.store.StoreSettings;
import dev.reknit.runtime.store.StoreView;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.store.internal.CopyAudit;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a copy of a store lacks no file that its durable objects need, which checksums cannot show. Backups and
 * log shipping call it through service interfaces, since they do not depend on this module. It also reports broken
 * backups, and prunes the journal of a closed store that passes the check.
 */
@SuppressWarnings("exports") // Public only to be instantiated by name.
public final class DurableCopyAudit implements CopyAudit, StoreLayout.JournalPruner {
    /** Called by the runtime. */
    public DurableCopyAudit() {}

    @Override
    public List<Flaw> missingFiles(Folder store, @Nullable KeyProvider keys) {
        LostObjects.Findings found;
        try {
            found = LostObjects.findings(new HeadsOnly(StoreView.of(store, keys)));
        } catch (BufferUnderflowException
                | IndexOutOfBoundsException
                | NegativeArraySizeException
                | IllegalArgumentException e) {
            return List.of(); // The application writes records of its own through the store SPI.
        }
        // If a later file has reused the number of a lost checkpoint, no file seems missing, but an object is lost.
        return found.missing().isEmpty() && !found.lost().isEmpty()
                ? List.of(Flaw.damaged(
                        Snapshot.file(0), 0, "no checkpoint is left of " + StoreRestore.some(found.lost())))
                : found.missing();
    }

    /** Also true if the journal is pruned or damaged. Records of runs and declarations change no object. */
    @Override
    public boolean hasChangesAfter(long position, Folder store, @Nullable KeyProvider keys) {
        StoreView view = StoreView.of(store, keys);
        if (view.first() > position + 1 || view.flaw() != null) {
            return true;
        }
        AtomicBoolean isFound = new AtomicBoolean();
        view.read(position + 1, (at, type, data) -> {
            if (type != RecordType.RUN && type != RecordType.DECLARATION) {
                isFound.set(true);
            }
        });
        return isFound.get();
    }

    /** Returns the problems of the broken backups, and the time of the store's newest usable backup. */
    @Override
    public Repository repository(Folder repository, Folder store, @Nullable KeyProvider keys) {
        BackupRepository backups = BackupRepository.open(repository, keys);
        Map<Long, String> broken = backups.broken();
        Instant newest = StoreBackups.of(backups, backups.sourceOf(store)).stream()
                .filter(each ->
                        !each.hasDamagedStore() && !each.isOfReplacedStore() && !broken.containsKey(each.number()))
                .map(Backup::ended)
                .reduce((one, later) -> later)
                .orElse(null);
        return new Repository(List.copyOf(broken.values()), newest);
    }

    @Override
    public void validate(StoreSettings settings) {
        BackupSchedule.validate(settings);
    }

    @Override
    public void checkNew(StoreSettings settings, String location, Stores stores) {
        BackupSchedule.checkNew(settings, location, stores);
    }

    @Override
    public void prune(Folder store, StoreSettings settings) throws IOException {
        RetainedJournal.prune(store, settings);
    }

    /** A view of a store that skips the contents of checkpoints, since the caller verifies their checksums. */
    private static final class HeadsOnly extends ForwardingStore {
        HeadsOnly(Store store) {
            super(store);
        }

        @Override
        public void readSnapshot(Snapshot snapshot, RecordReader reader) {}
    }
}
