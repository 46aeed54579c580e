package dev.reknit.runtime.durable.backup;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.BackupSchedule;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.StoreLayout;
import dev.reknit.runtime.store.StoreSettings;
import dev.reknit.runtime.store.StoreVerification;
import dev.reknit.runtime.store.internal.ForwardingFolder;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Frees disk space in a closed store: backs up the old journal segments that it has retained for the next backup, and
 * deletes them if the store is intact without them. Log shipping needs none of them, since it sends the
 * {@linkplain dev.reknit.runtime.durable packs} that replace them.
 */
final class RetainedJournal {
    private RetainedJournal() {}

    static void prune(Folder store, StoreSettings settings) throws IOException {
        KeyProvider keys = FolderStoreSettings.of(settings).keys();
        long firstNeededPosition = BackupSchedule.releaseJournal(store, settings, keys);
        Set<String> segments = Set.copyOf(StoreLayout.retainedBefore(store, firstNeededPosition));
        if (!segments.isEmpty() && isIntactWithout(segments, store, keys)) {
            StoreLayout.pruneRetained(store, firstNeededPosition);
            Environment.current()
                    .publish(StoreCode.JOURNAL_PRUNED_FOR_SPACE.at(store, settings.name(), segments.size()));
        }
    }

    /** The repair of a damaged store may need its older segments. */
    private static boolean isIntactWithout(Set<String> segments, Folder store, @Nullable KeyProvider keys)
            throws IOException {
        Folder rest = new ForwardingFolder(store) {
            @Override
            public List<String> list() throws IOException {
                // Also hide the file that names the oldest segment, or the hidden ones would count as lost.
                return store.list().stream()
                        .filter(each -> !segments.contains(each) && !StoreLayout.isBounds(each))
                        .toList();
            }
        };
        return StoreLayout.checkBounds(store).isEmpty()
                && !StoreVerification.of(rest, keys).isDamaged()
                && new DurableCopyAudit().missingFiles(rest, keys).isEmpty();
    }
}
