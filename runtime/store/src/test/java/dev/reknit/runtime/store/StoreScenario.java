package dev.reknit.runtime.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Durability;
import dev.reknit.testkit.crash.CrashScenario;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A typical use of a store. A list of words is saved in the journal and in periodic snapshots, after which older
 * snapshots and records are deleted. The list is recovered from the newest snapshot and the records after it.
 */
final class StoreScenario implements CrashScenario {
    private static final int KEPT = 2;

    private final FolderStoreSettings first;
    private final FolderStoreSettings later;

    /** All words, acknowledged or not. Each recovery resets the list to the recovered words. */
    private final List<String> words = new ArrayList<>();

    private int acknowledged;
    private int lives;

    private StoreScenario(FolderStoreSettings first, FolderStoreSettings later) {
        this.first = first;
        this.later = later;
    }

    private static FolderStoreSettings settings(int segmentBytes) {
        return FolderStoreSettings.DEFAULTS.withLog(
                LogSettings.DEFAULTS.withSegmentBytes(segmentBytes).withAsyncDelay(Duration.ofMinutes(1)));
    }

    static StoreScenario plain() {
        return new StoreScenario(settings(512), settings(512));
    }

    /** Compressed, and encrypted with a key that changes in the second run. */
    static StoreScenario encrypted() {
        FolderStoreSettings settings = settings(640).withCompression(true);
        return new StoreScenario(settings.withKeys(Keys.of("k1")), settings.withKeys(Keys.of("k1", "k2")));
    }

    @Override
    public void work(Folder folder) {
        try (Store store = FolderStore.open(folder, first, Runnable::run)) {
            append(store, 4, Durability.SYNC);
            append(store, 3, Durability.ASYNC);
            checkpoint(store);
            append(store, 6, Durability.SYNC);
            append(store, 2, Durability.ASYNC);
            checkpoint(store);
            append(store, 2, Durability.SYNC);
            append(store, 1, Durability.ASYNC);
            checkpoint(store);
        }
    }

    @Override
    public void recover(Folder folder) {
        lives++;
        try (Store store = FolderStore.open(folder, later, Runnable::run)) {
            List<String> found = read(store);
            assertThat(found.size()).as("acknowledged and lost").isGreaterThanOrEqualTo(acknowledged);
            assertThat(found).as("never appended").isEqualTo(words.subList(0, found.size()));
            words.clear();
            words.addAll(found);
            acknowledged = found.size();
            append(store, 1, Durability.SYNC);
            append(store, 2, Durability.ASYNC);
            checkpoint(store);
            append(store, 1, Durability.SYNC);
        }
    }

    private void append(Store store, int count, Durability durability) {
        for (int i = 0; i < count; i++) {
            String word = "life " + lives + ", word " + words.size() + " ".repeat(words.size() % 5);
            words.add(word);
            store.append(1, buffer -> buffer.put(word.getBytes(StandardCharsets.UTF_8)), durability);
            acknowledged = durability == Durability.ASYNC ? acknowledged : words.size();
        }
    }

    /** Writes a snapshot of all appended words, durable or not. */
    private void checkpoint(Store store) {
        long[] last = {0};
        store.append(2, buffer -> {}, Durability.ASYNC);
        last[0] = store.append(2, buffer -> {}, Durability.ASYNC);
        store.writeSnapshot(
                last[0],
                output -> words.forEach(
                        each -> output.add(1, buffer -> buffer.put(each.getBytes(StandardCharsets.UTF_8)))));
        acknowledged = words.size();
        List<Snapshot> all = store.snapshots();
        all.subList(0, Math.max(0, all.size() - KEPT)).forEach(store::deleteSnapshot);
        store.prune(store.snapshots().get(0).position() + 1);
    }

    /** Recovers the list from each snapshot in turn. */
    private static List<String> read(Store store) {
        List<Snapshot> all = store.snapshots();
        List<String> newest = all.isEmpty() ? from(store, null) : List.of();
        for (Snapshot each : all) {
            newest = from(store, each);
        }
        return newest;
    }

    private static List<String> from(Store store, Snapshot snapshot) {
        List<String> found = new ArrayList<>();
        RecordReader reader = (position, type, data) -> {
            if (type == 1) {
                found.add(StandardCharsets.UTF_8.decode(data).toString());
            }
        };
        long from = snapshot == null ? 1 : snapshot.position() + 1;
        if (snapshot != null) {
            store.readSnapshot(snapshot, reader);
        }
        store.read(from, reader);
        return found;
    }
}
