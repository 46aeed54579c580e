package dev.reknit.runtime.durable.lifecycle;

import dev.reknit.runtime.durable.commit.InDoubtTransaction;
import dev.reknit.runtime.durable.context.CheckpointWriter;
import dev.reknit.runtime.durable.context.ObjectState;
import dev.reknit.runtime.durable.context.StoreExtension;
import dev.reknit.runtime.durable.pack.Identity;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Removes an object by appending a tombstone to the log. Unlike a {@link Deletion}, it does not erase the object's
 * data, which stays on disk until compaction drops it.
 *
 * <p>A removal first reserves the object's identities in {@link LiveObjects}, so that no new object recovers the old
 * state. The thread that ends the removal frees them: the checkpoint writer if there are files to discard, and
 * otherwise the caller.
 */
final class Removal {
    private final DurableStore store;

    /** The object under its current name, followed by the former names that its class declares. */
    private final List<Identity> identities;

    /** Whether the object had unsaved changes or stored data. A field, since the checkpoint writer may set it. */
    private boolean existed;

    /** Whether the caller need not wait for the tombstone, because a recovery would append it again. */
    private boolean skipsFsync;

    Removal(DurableStore store, List<Identity> identities) {
        this.store = store;
        this.identities = identities;
    }

    /** Removes the object, waits until the removal is durable, and returns whether the object existed. */
    boolean run() {
        store.storage().checkAvailable();
        store.throttle(); // May wait for a compaction.
        List<DurableObject> live = store.liveObjects().reserve(identities);
        return remove(live);
    }

    /** Appends the tombstone for a removal that a transaction has committed, unless another thread has done so. */
    void complete() {
        store.storage().checkAvailable();
        List<DurableObject> live = store.liveObjects().reserve(identities);
        // An object that is still open will be closed by its transaction, which then calls this again.
        if (store.isRemovalPending(identities.get(0)) && live.stream().allMatch(this::isClosedByTransaction)) {
            boolean _ = remove(live);
        } else {
            store.liveObjects().free(identities);
        }
    }

    /**
     * Closes the live objects and appends the tombstones, then frees the identities. Returns whether the object
     * existed.
     */
    private boolean remove(List<DurableObject> live) {
        // A changed object exists even if the store has nothing of it yet.
        existed = live.stream().anyMatch(each -> each.context().hasChangesToSave());
        CompletableFuture<@Nullable Void> withFiles = null;
        try {
            store.context().checkOpen(identities.get(0));
            live.forEach(each -> InDoubtTransaction.checkReleasable(each.context()));
            live.stream().filter(each -> !isClosedByTransaction(each)).forEach(DurableObject::delete);
            store.writer().awaitClosedObjects();
            boolean hasNoFiles = identities.stream()
                    .allMatch(each -> store.checkpointIndex().of(each).isEmpty());
            if (hasNoFiles) {
                // The runtime removes many of its own objects in one transaction, whose commit is already durable.
                skipsFsync = live.stream()
                        .anyMatch(each -> isClosedByTransaction(each)
                                && each.context().type().isOfRuntime());
                appendTombstones();
            } else {
                withFiles = store.submit(this::removeWithFiles);
                CheckpointWriter.join(withFiles);
            }
            return existed;
        } finally {
            if (withFiles == null) { // Otherwise removeWithFiles frees them, on the checkpoint writer's thread.
                store.liveObjects().free(identities);
            }
        }
    }

    private void removeWithFiles() {
        try {
            store.context().extensions().forEach(StoreExtension::removingFiles);
            appendTombstones();
            identities.forEach(
                    each -> store.contents().discard(store.checkpointIndex().take(each, _ -> true)));
        } finally {
            store.liveObjects().free(identities);
        }
        store.contents().deleteObsolete();
    }

    /**
     * Appends the tombstones for all names of the object in one record, so that a crash cannot expose an older state.
     */
    private void appendTombstones() {
        Identity current = identities.get(0);
        Map<Identity, Set<Long>> found = new LinkedHashMap<>();
        // The other identities under which the store may have data of the object. Each of them gets a tombstone.
        List<Identity> aliases = store.resolver().aliases(current);
        Stream.concat(identities.stream(), aliases.stream())
                .filter(each -> aliases.contains(each) || store.contents().has(each))
                .forEach(each -> found.put(each, Deletion.numbers(store, each)));
        if (!found.isEmpty()) {
            existed = true;
            found.keySet().forEach(identity -> store.context().extensions().forEach(each -> each.removing(identity)));
            long position =
                    store.directory().giveUp(store.storage(), found, /* erases= */ false); // Appends the record.
            store.resolver().forget(current);
            if (!skipsFsync) {
                store.storage().awaitDurable(position);
            }
            store.context().extensions().forEach(StoreExtension::removed);
        }
    }

    /**
     * Returns whether a transaction has closed an object to remove it. Such an object must not be locked again: another
     * transaction may hold its lock, and wait for this removal.
     */
    private boolean isClosedByTransaction(DurableObject durable) {
        return durable.context().state() == ObjectState.CLOSED
                && store.index().isRemovalPending(durable.log().number());
    }
}
