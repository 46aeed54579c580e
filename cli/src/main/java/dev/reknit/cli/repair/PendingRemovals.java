package dev.reknit.cli.repair;

import dev.reknit.runtime.durable.backup.LostObjects;
import dev.reknit.runtime.durable.format.DirectoryItem;
import dev.reknit.runtime.durable.format.ObjectSource;
import dev.reknit.runtime.durable.format.StoreIndex;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.journal.records.JournalRecord;
import dev.reknit.runtime.store.DataFile;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreView;
import dev.reknit.runtime.store.internal.ForwardingFolder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The removals of a repair that an earlier release did not finish. They are stored in a temporary journal, whose
 * segment names have {@code 08} in place of {@code 00}. Each tombstone in that journal stores the position of the
 * original tombstone instead of an object number.
 */
final class PendingRemovals {
    private PendingRemovals() {}

    /** Deletes the temporary journal from a folder, and returns its objects with the positions of their tombstones. */
    static Map<Identity, Long> take(Folder folder, KeyProvider keys) throws IOException {
        List<String> segments = folder.list().stream()
                .filter(each -> each.matches("08\\d{18}\\.log"))
                .toList();
        Folder renamed = new ForwardingFolder(folder) {
            @Override
            public List<String> list() {
                return segments.stream().map(each -> "00" + each.substring(2)).toList();
            }

            @Override
            public DataFile open(String name) throws IOException {
                return super.open("08" + name.substring(2));
            }
        };
        Map<Identity, Long> removals = new HashMap<>();
        StoreView.of(renamed, keys)
                .readAll(JournalRecord.reader(record -> DirectoryItem.in(record)
                        .forEach(each -> removals.put(
                                each.identity(),
                                Objects.requireNonNull(each.numbers()).get(0)))));
        for (String each : segments) {
            folder.delete(each);
        }
        return removals;
    }

    /** Applies the removals, except to objects that were created again afterwards. */
    static void apply(Store store, StoreIndex index, Map<Identity, Long> removals) {
        List<Identity> left = new ArrayList<>();
        removals.forEach((identity, position) -> {
            ObjectSource source = index.source(identity, index.leases().current());
            if (source.number() < position && source.files().stream().allMatch(each -> each.position() < position)) {
                left.add(identity);
            }
        });
        LostObjects.remove(store, left);
    }
}
