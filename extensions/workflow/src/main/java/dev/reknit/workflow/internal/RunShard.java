package dev.reknit.workflow.internal;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.JournalMode;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.runtime.internal.StoreChoice;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.workflow.internal.history.UnreadMessages;
import dev.reknit.workflow.internal.store.CallingThread;
import dev.reknit.workflow.internal.store.RunReason;
import dev.reknit.workflow.internal.store.RunStore;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A durable object with some of the runs of a folder store. The store calls the methods for runs, records and messages
 * within {@link #change} or {@link #read}. Each method that writes a field is {@code @Journaled}, so a commit stores
 * only its effects. A {@code String id} combines the workflow's name and the run's key, and a {@code UUID run} is the
 * {@link StoredRun#id}.
 *
 * <p>A <em>letter</em> is a stored message. It stays after the run has received it; only the run's records show which
 * letters are unread. A letter is <em>early</em> while its key has no run. When a run continues with a fresh history,
 * its received letters are <em>retired</em>: only their ids stay, under the workflow's name with a suffix.
 */
@Checkpointed(name = "reknit.runs", journal = JournalMode.EFFECTS)
final class RunShard implements StoreChoice {
    @Key
    final int number;

    private final transient String store;
    private final Map<String, StoredRun> runs = new HashMap<>();
    private final Map<UUID, List<Entry>> records = new HashMap<>();

    /** For each run, the store session that owns it. A session of an earlier process no longer counts as an owner. */
    private final Map<UUID, UUID> owners = new HashMap<>();

    /** The messages for each key, in the order of their commits. */
    private final Map<String, Map<UUID, Letter>> letters = new HashMap<>();

    /** The unfinished runs that a restore has brought back, and that wait for an operator. */
    private final Set<UUID> restored = new HashSet<>();

    /** The number of this shard's runs in the archive, by {@link ArchiveReader#labelOf}. */
    private final Map<String, Long> archived = new HashMap<>();

    private boolean paused;

    /** The stored form of a message. Its payload is a string with one character for each byte, to be immutable. */
    record Letter(UUID id, String name, String key, String topic, long sent, long expires, String payload) {
        static Letter of(RunStore.Message from) {
            return new Letter(
                    from.id(),
                    from.name(),
                    from.key(),
                    from.topic(),
                    from.sent(),
                    from.expires(),
                    new String(from.payload(), StandardCharsets.ISO_8859_1));
        }

        RunStore.Message withoutPayload() {
            return new RunStore.Message(id, name, key, topic, sent, expires, new byte[0]);
        }

        RunStore.Message toMessage() {
            return new RunStore.Message(
                    id, name, key, topic, sent, expires, payload.getBytes(StandardCharsets.ISO_8859_1));
        }
    }

    /** A record whose payload is immutable, so that no commit has to compare it. */
    record Entry(
            int index,
            int position,
            StoredRecord.Kind kind,
            String name,
            long time,
            int attempt,
            String error,
            String payload) {
        static Entry of(StoredRecord from) {
            return new Entry(
                    from.index(),
                    from.position(),
                    from.kind(),
                    from.name(),
                    from.time(),
                    from.attempt(),
                    from.error(),
                    new String(from.payload(), StandardCharsets.ISO_8859_1));
        }

        StoredRecord toRecord() {
            return new StoredRecord(
                    index, position, kind, name, time, attempt, error, payload.getBytes(StandardCharsets.ISO_8859_1));
        }
    }

    RunShard(String store, int number) {
        this.store = store;
        this.number = number;
    }

    @Override
    public String store() {
        return store;
    }

    /**
     * Makes changes that commit together, with the surrounding transaction if there is one. The work does not get the
     * shard as an argument, because passing it to unwoven code would copy all of its runs. It returns no result,
     * because Reknit periodically checks the objects that a durable object hands out for changes.
     */
    @Atomic
    void change(Runnable work) {
        runUnsearched(work);
    }

    /** Reads committed state. Without {@code readOnly}, storing the work's result could count as a change. */
    @Checkpointed(readOnly = true)
    void read(Runnable work) {
        runUnsearched(work);
    }

    /**
     * Hands the work to unwoven code while the undo log is paused. Woven code would otherwise search all that the work
     * refers to for arrays of the state. That takes a sixth of a run's time, and a shard has no arrays.
     */
    private static void runUnsearched(Runnable work) {
        UndoLog undoLog = UndoLog.pause();
        try {
            handOver(undoLog, work);
        } finally {
            UndoLog.resume(undoLog);
        }
    }

    /** A woven method looks for the undo log when it begins. */
    private static void handOver(@Nullable UndoLog undoLog, Runnable work) {
        CallingThread.runWith(undoLog, work);
    }

    // ---- Reading runs and records

    @Nullable
    StoredRun get(String id) {
        return runs.get(id);
    }

    void forEach(Consumer<StoredRun> action) {
        runs.values().forEach(action);
    }

    boolean isOwned(StoredRun run, UUID session) {
        return session.equals(owners.get(run.id()));
    }

    @Nullable
    StoredRecord start(StoredRun run) {
        List<Entry> entries = records.getOrDefault(run.id(), List.of());
        return entries.isEmpty() ? null : entries.get(0).toRecord();
    }

    List<StoredRecord> history(StoredRun run) {
        return records.getOrDefault(run.id(), List.of()).stream()
                .map(Entry::toRecord)
                .toList();
    }

    @Nullable
    Entry last(StoredRun run) {
        List<Entry> entries = records.getOrDefault(run.id(), List.of());
        return entries.isEmpty() ? null : entries.getLast();
    }

    /** Returns the time of a run's latest record. */
    long changed(StoredRun run) {
        Entry last = last(run);
        return last == null ? run.created() : last.time();
    }

    long payloadBytes(StoredRun run) {
        long bytes = 0;
        for (Entry each : records.getOrDefault(run.id(), List.of())) {
            bytes += each.payload().length();
        }
        return bytes;
    }

    List<RunStore.Count> archivedCounts() {
        List<RunStore.Count> counts = new ArrayList<>();
        archived.forEach((label, count) -> counts.add(ArchiveReader.count(label, count)));
        return counts;
    }

    // ---- Messages

    /** Returns whether a message with the same id is stored, or was {@linkplain #retireLetter retired}. */
    boolean hasLetter(RunStore.Message message) {
        String retired = FolderRunStore.mapKey(message.name() + RunStore.Message.RETIRED, message.key());
        return letters.getOrDefault(FolderRunStore.mapKey(message.name(), message.key()), Map.of())
                        .containsKey(message.id())
                || letters.getOrDefault(retired, Map.of()).containsKey(message.id());
    }

    @Nullable
    Letter letter(String id, UUID letter) {
        return letters.getOrDefault(id, Map.of()).get(letter);
    }

    @Nullable
    Letter firstLetter(String id, Predicate<Letter> condition) {
        for (Letter each : letters.getOrDefault(id, Map.of()).values()) {
            if (condition.test(each)) {
                return each;
            }
        }
        return null;
    }

    /** Returns whether a run has unread messages of the topic that it waits for. Its stored reason names that topic. */
    boolean hasUnreceived(String id, UUID run, String reason) {
        RunReason wait = new RunReason(reason);
        return wait.awaitsMessage() && unread(id, run).stream().anyMatch(each -> wait.awaitsMessage(each.topic()));
    }

    /** Returns the messages for a key, without their payloads. */
    List<RunStore.Message> messages(String id) {
        List<RunStore.Message> messages = new ArrayList<>();
        for (Letter each : letters.getOrDefault(id, Map.of()).values()) {
            messages.add(each.withoutPayload());
        }
        return messages;
    }

    List<RunStore.Message> wholeMessages(String id) {
        return letters.getOrDefault(id, Map.of()).values().stream()
                .map(Letter::toMessage)
                .toList();
    }

    /** Returns the messages that a run has not received, without their payloads. */
    List<RunStore.Message> unread(String id, UUID run) {
        List<RunStore.Message> sent = messages(id);
        List<StoredRecord> received = new ArrayList<>();
        for (Entry each : sent.isEmpty() ? List.<Entry>of() : records.getOrDefault(run, List.of())) {
            if (each.kind() == StoredRecord.Kind.MESSAGE) {
                received.add(each.toRecord());
            }
        }
        return UnreadMessages.withInternal(sent, received);
    }

    void forEachLetter(Consumer<Letter> action) {
        for (Map<UUID, Letter> each : letters.values()) {
            each.values().forEach(action);
        }
    }

    /** Passes each message whose key has no run to an action. */
    void forEachEarlyLetter(Consumer<Letter> action) {
        for (Map.Entry<String, Map<UUID, Letter>> each : letters.entrySet()) {
            if (!runs.containsKey(each.getKey())) {
                each.getValue().values().forEach(action);
            }
        }
    }

    @Journaled
    void addLetter(String id, Letter letter) {
        letters.computeIfAbsent(id, _ -> new LinkedHashMap<>()).put(letter.id(), letter);
    }

    @Journaled
    void removeLetter(String id, UUID letter) {
        Map<UUID, Letter> ofKey = letters.get(id);
        if (ofKey != null && ofKey.remove(letter) != null && ofKey.isEmpty()) {
            letters.remove(id);
        }
    }

    /** Replaces a message by an empty one with its id, which rejects duplicates until it expires. */
    void retireLetter(String name, String key, UUID letter, long now, long expires) {
        String retired = name + RunStore.Message.RETIRED;
        removeLetter(FolderRunStore.mapKey(name, key), letter);
        addLetter(
                FolderRunStore.mapKey(retired, key),
                new Letter(letter, retired, key, RunStore.Message.INTERNAL, now, expires, ""));
    }

    // ---- Changing runs and records

    @Journaled
    void put(String id, StoredRun run, @Nullable UUID owner) {
        runs.put(id, run);
        if (run.state().hasEnded()) {
            restored.remove(run.id());
        }
        if (owner == null) {
            owners.remove(run.id());
        } else {
            owners.put(run.id(), owner);
        }
    }

    @Journaled
    void append(UUID run, Entry entry) {
        records.computeIfAbsent(run, _ -> new ArrayList<>()).add(entry);
    }

    @Journaled
    void truncate(UUID run, int length) {
        List<Entry> entries = Objects.requireNonNull(records.get(run));
        while (entries.size() > length) {
            entries.removeLast();
        }
    }

    @Journaled
    void remove(String id, UUID run) {
        StoredRun removed = runs.get(id);
        if (removed != null) {
            letters.remove(FolderRunStore.mapKey(removed.name() + RunStore.Message.RETIRED, removed.key()));
        }
        evict(id, run);
    }

    /** Removes a run, but leaves its retired letters, which expire by themselves. */
    @Journaled
    void evict(String id, UUID run) {
        runs.remove(id);
        records.remove(run);
        letters.remove(id);
    }

    @Journaled
    void countArchived(String label, int change) {
        long count = archived.getOrDefault(label, 0L) + change;
        if (count == 0) {
            archived.remove(label);
        } else {
            archived.put(label, count);
        }
    }

    // ---- Restored runs, and the pause of the store

    /** Marks all unfinished runs as restored, so that they are not resumed until {@link #releaseRestored} is called. */
    @Journaled
    void holdUnfinished() {
        for (StoredRun each : runs.values()) {
            if (!each.state().hasEnded()) {
                restored.add(each.id());
            }
        }
    }

    @Journaled
    void releaseRestored() {
        restored.clear();
    }

    boolean isRestored(StoredRun run) {
        return restored.contains(run.id());
    }

    boolean hasUnfinished() {
        for (StoredRun each : runs.values()) {
            if (!each.state().hasEnded()) {
                return true;
            }
        }
        return false;
    }

    boolean hasRestored() {
        return !restored.isEmpty();
    }

    @Journaled
    void setPaused(boolean value) {
        paused = value;
    }

    /** Is called outside of {@link #read}, and so is a checkpointed call itself. */
    @Checkpointed
    boolean isPaused() {
        return paused;
    }
}
