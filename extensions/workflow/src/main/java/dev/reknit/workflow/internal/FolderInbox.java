package dev.reknit.workflow.internal;

import dev.reknit.workflow.Delivery;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.RunShard.Letter;
import dev.reknit.workflow.internal.history.UnreadMessages;
import dev.reknit.workflow.internal.store.CallingThread;
import dev.reknit.workflow.internal.store.RunReason;
import dev.reknit.workflow.internal.store.RunStore;
import dev.reknit.workflow.internal.store.RunStore.Address;
import dev.reknit.workflow.internal.store.RunStore.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The messages of a folder store, each in the shard of its run. Under the shard's lock, inserting a message checks for
 * a waiting run, and releasing a run checks for a message, so no wake-up is lost. A {@link Letter} is the stored form
 * of a message, and is <em>early</em> while its key has no run.
 *
 * @param arrivals the queues that have got a message since {@link #takeArrivals}
 */
record FolderInbox(FolderRunStore store, Set<Address> arrivals) implements RunStore.Inbox {
    @Override
    public Delivery send(Message message) {
        RunShard shard = store.shard(message.key());
        String id = FolderRunStore.mapKey(message.name(), message.key());
        StoredRun run = store.find(message.name(), message.key());
        boolean inTransaction = CallingThread.inOwnTransaction();
        // Staging holds the message until the commit, and then calls insert. It rejects a duplicate, but the stored
        // messages of a run that this transaction replaces do not count.
        boolean isNew = store.staging.send(
                shard.number,
                Letter.of(message),
                /* exists= */ () -> !store.staging.replaces(id) && isStored(message, shard, inTransaction));
        if (run == null || !run.state().hasEnded()) {
            return isNew ? Delivery.ACCEPTED : Delivery.DUPLICATE;
        }
        boolean wasReceived = !isNew
                && store.read(shard, locked -> has(locked, message))
                && (!includes(list(message.name(), message.key()), message)
                        || UnreadMessages.withInternal(List.of(message), store.history(run))
                                .isEmpty());
        return wasReceived ? Delivery.DUPLICATE : Delivery.RUN_ENDED;
    }

    private boolean has(RunShard shard, Message message) {
        return shard.hasLetter(message) || includes(archived(shard, message.name(), message.key()), message);
    }

    private static boolean includes(List<Message> messages, Message message) {
        return messages.stream().anyMatch(each -> each.id().equals(message.id()));
    }

    /** Returns the messages for a key if its run is archived. */
    private List<Message> archived(RunShard shard, String name, String key) {
        ArchivedRun run = store.archive.find(shard, name, key);
        return run == null ? List.of() : run.messages();
    }

    /**
     * Returns whether the shard has a message with that id. An application's transaction may last long, and
     * {@code readHere} would keep the shard locked until its end.
     */
    private boolean isStored(Message message, RunShard shard, boolean inTransaction) {
        return inTransaction
                ? store.read(shard, locked -> has(locked, message))
                : store.readHere(shard, locked -> has(locked, message));
    }

    /** Adds a message that {@link Staging} has buffered, and wakes its run if that waits for it. */
    void insert(Letter letter) {
        RunShard shard = store.shard(letter.key());
        String id = FolderRunStore.mapKey(letter.name(), letter.key());
        store.archive.restore(shard, letter.name(), letter.key());
        shard.addLetter(id, letter);
        if (letter.name().endsWith(Message.QUEUED)) {
            FolderRunStore.withoutUndoLog(() -> arrivals.add(Address.ofQueue(letter.name(), letter.key())));
        }
        StoredRun run = shard.get(id);
        if (run != null) {
            FolderFeed.notifyOf(store, run, letter.id());
        }
        if (run != null && run.state() == RunState.WAITING && RunReason.of(run).awaitsMessage(letter.topic())) {
            store.wake(shard, run);
        }
    }

    @Override
    public @Nullable Message next(StoredRun run, String topic, long sentBy, Set<UUID> received) {
        return first(
                run.name(),
                run.key(),
                each -> each.topic().equals(topic) && each.sent() <= sentBy && !received.contains(each.id()));
    }

    private @Nullable Message first(String name, String key, Predicate<Letter> condition) {
        String id = FolderRunStore.mapKey(name, key);
        return store.read(store.shard(key), shard -> Optional.ofNullable(shard.firstLetter(id, condition)))
                .map(Letter::toMessage)
                .orElse(null);
    }

    @Override
    public RunStore.Feed open(StoredRun run) {
        return new FolderFeed(store, run);
    }

    @Override
    public List<Message> list(String name, String key) {
        return store.read(store.shard(key), shard -> {
            List<Message> messages = shard.messages(FolderRunStore.mapKey(name, key));
            archived(shard, name, key)
                    .forEach(each -> messages.add(Letter.of(each).withoutPayload()));
            return messages;
        });
    }

    @Override
    public boolean wakeReceivers() {
        return false; // Inserting a message has already woken its run.
    }

    @Override
    public int purge(int limit) {
        long now = store.now();
        int purged = 0;
        for (RunShard each : store.shards) {
            List<Letter> expired = earlyLetters(each).stream()
                    .filter(letter -> letter.expires() <= now)
                    .limit(limit - purged)
                    .toList();
            if (!expired.isEmpty()) {
                UnreadMessages.reportExpired(store.change(each, shard -> remove(shard, expired)), store.environment);
                purged += expired.size();
            }
        }
        return purged;
    }

    private List<Letter> earlyLetters(RunShard shard) {
        List<Letter> withoutRun = new ArrayList<>();
        store.read(shard, locked -> {
            locked.forEachEarlyLetter(withoutRun::add);
            return true;
        });
        return withoutRun;
    }

    private static List<Message> remove(RunShard shard, List<Letter> expired) {
        List<Message> removed = new ArrayList<>();
        for (Letter each : expired) {
            String id = FolderRunStore.mapKey(each.name(), each.key());
            if (shard.get(id) == null) { // A run may have started since the letter was listed.
                shard.removeLetter(id, each.id());
                removed.add(each.withoutPayload());
            }
        }
        return removed;
    }

    // ---- Queues

    @Override
    public Delivery enqueue(Message message) {
        return send(message);
    }

    @Override
    public @Nullable Message firstQueued(Address to, String topic, long sentBy) {
        return first(to.name() + Message.QUEUED, to.key(), each -> each.topic().equals(topic) && each.sent() <= sentBy);
    }

    @Override
    public @Nullable Message firstUnspent(Address to) {
        return first(to.name() + Message.QUEUED, to.key(), each -> each.expires() == Message.UNSPENT);
    }

    @Override
    public boolean setSpent(Address to, UUID message, boolean spent) {
        String id = FolderRunStore.mapKey(to.name() + Message.QUEUED, to.key());
        long expires = spent ? Message.SPENT : Message.UNSPENT;
        return store.change(store.shard(to.key()), shard -> {
            Letter old = shard.letter(id, message);
            if (old == null || old.expires() == expires) {
                return false;
            }
            shard.addLetter(
                    id, new Letter(old.id(), old.name(), old.key(), old.topic(), old.sent(), expires, old.payload()));
            return true;
        });
    }

    @Override
    public void dequeue(Message queued, long expires) {
        store.change(store.shard(queued.key()), shard -> {
            shard.retireLetter(queued.name(), queued.key(), queued.id(), queued.sent(), expires);
            return true;
        });
    }

    @Override
    public void wake(StoredRun waiting) {
        store.change(store.shard(waiting.key()), shard -> {
            if (waiting.equals(shard.get(FolderRunStore.mapKey(waiting.name(), waiting.key())))) {
                store.wake(shard, waiting);
            }
            return true;
        });
    }

    @Override
    public List<Address> queues() {
        return store.shards.stream()
                .flatMap(each -> earlyLetters(each).stream())
                .filter(each -> each.expires() == Message.UNSPENT)
                .map(each -> Address.ofQueue(each.name(), each.key()))
                .distinct()
                .toList();
    }

    @Override
    public List<Address> takeArrivals() {
        return arrivals.stream().filter(arrivals::remove).toList();
    }

    // ---- For operators

    @Override
    public List<Address> addresses() {
        List<Letter> all = new ArrayList<>();
        for (RunShard each : store.shards) {
            store.read(each, shard -> {
                shard.forEachLetter(all::add);
                return true;
            });
        }
        Stream<Address> inShards = all.stream()
                .filter(each -> !each.topic().equals(Message.INTERNAL))
                .map(each -> new Address(each.name(), each.key()));
        return Stream.concat(inShards, store.archive.recipients()).distinct().toList();
    }

    @Override
    public @Nullable Message read(Message listed) {
        String id = FolderRunStore.mapKey(listed.name(), listed.key());
        return store.read(
                        store.shard(listed.key()),
                        shard -> Optional.ofNullable(shard.letter(id, listed.id()))
                                .map(Letter::toMessage)
                                .or(() -> archived(shard, listed.name(), listed.key()).stream()
                                        .filter(each -> each.id().equals(listed.id()))
                                        .findAny()))
                .orElse(null);
    }

    @Override
    public boolean discard(Address to, Message listed, @Nullable StoredRun holder) {
        String id = FolderRunStore.mapKey(listed.name(), listed.key());
        return store.change(store.shard(to.key()), shard -> {
            store.archive.restore(shard, to.name(), to.key());
            if (shard.letter(id, listed.id()) == null
                    || !StoredRun.isUnchanged(holder, shard.get(FolderRunStore.mapKey(to.name(), to.key())))) {
                return false;
            }
            shard.removeLetter(id, listed.id());
            return true;
        });
    }
}
