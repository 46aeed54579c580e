package dev.reknit.workflow.internal;

import dev.reknit.workflow.internal.RunShard.Letter;
import dev.reknit.workflow.internal.store.RunStore;
import dev.reknit.workflow.internal.store.RunStore.Message;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Reports the messages of one run in a folder store to its execution. Collects the ids of new messages under the lock
 * of their shard, and so in the order of their commits.
 */
final class FolderFeed implements RunStore.Feed {
    private final FolderRunStore store;
    private final Claim claim;
    private final RunShard shard;
    private final String id;
    private final Set<UUID> inserted = new LinkedHashSet<>();

    /** Identifies an execution. */
    record Claim(UUID run, long epoch) {}

    FolderFeed(FolderRunStore store, StoredRun run) {
        this.store = store;
        claim = new Claim(run.id(), run.epoch());
        shard = store.shard(run.key());
        id = FolderRunStore.mapKey(run.name(), run.key());
    }

    /** Adds a new message to the feed of a run, if that has listed the earlier ones. */
    static void notifyOf(FolderRunStore store, StoredRun run, UUID message) {
        FolderFeed feed = store.feeds.get(new Claim(run.id(), run.epoch()));
        if (feed != null) {
            FolderRunStore.withoutUndoLog(() -> {
                feed.inserted.remove(message); // A transaction that rolled back may have added it.
                feed.inserted.add(message);
            });
        }
    }

    @Override
    public List<Message> poll() {
        return store.read(shard, locked -> {
            if (store.feeds.putIfAbsent(claim, this) == null) {
                return locked.messages(id);
            }
            List<Message> committed = new ArrayList<>();
            for (UUID each : inserted) {
                Letter letter = locked.letter(id, each);
                if (letter != null) {
                    committed.add(letter.withoutPayload());
                }
            }
            inserted.clear();
            return committed;
        });
    }

    @Override
    public @Nullable Message read(UUID message) {
        return store.read(shard, locked -> Optional.ofNullable(locked.letter(id, message)))
                .map(Letter::toMessage)
                .orElse(null);
    }

    @Override
    public void close() {
        store.feeds.remove(claim, this);
    }
}
