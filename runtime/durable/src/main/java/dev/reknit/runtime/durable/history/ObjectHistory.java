package dev.reknit.runtime.durable.history;

import dev.reknit.runtime.durable.Identity;
import dev.reknit.runtime.durable.format.CheckpointDirectory;
import dev.reknit.runtime.durable.format.RecoveryRule;
import dev.reknit.runtime.durable.format.StoredCheckpoint;
import dev.reknit.runtime.durable.pack.PackedObject;
import dev.reknit.runtime.store.Snapshot;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The locations of one object's saved states in a {@link Timeline}. Applies the rules of recovery to select the
 * checkpoints and records that make up its state at a point in time.
 */
public final class ObjectHistory {
    private Identity identity;

    // A timeline has an instance for each object in the journal, so rarely used collections are created on demand.
    private Set<Identity> names;
    private final NavigableSet<Long> numbers = new TreeSet<>();
    private final NavigableSet<Long> births = new TreeSet<>();

    /** The position of the first command, by the number that the object had then. */
    private NavigableMap<Long, Long> firstCalls = Collections.emptyNavigableMap();

    private final NavigableSet<Long> ends = new TreeSet<>();
    private NavigableMap<Long, StoredCheckpoint> files = Collections.emptyNavigableMap();

    /**
     * The logged states, keyed by position. The key of a checkpoint with several records is the position of its last
     * record.
     */
    private final NavigableMap<Long, Logged> logged = new TreeMap<>();

    private NavigableMap<Long, CheckpointDirectory.Entry> entries = Collections.emptyNavigableMap();
    private NavigableMap<Long, Long> aborted = Collections.emptyNavigableMap();

    /** The commit positions of atomic calls whose checkpoints were pruned, by the last position of the checkpoint. */
    private NavigableMap<Long, Long> decisions = Collections.emptyNavigableMap();

    /** The size of the object's records in the journal. */
    private long journalBytes;

    /** The position of the object's last record in the journal, other than a commit. */
    private long lastRecord;

    /**
     * A checkpoint that occupies a range of positions in the journal.
     *
     * @param base the base in its header
     * @param counts the position from which it is valid; unreachable while its transaction is undecided
     */
    public record Logged(long first, long last, long base, boolean isCopy, long counts) {}

    /**
     * The parts of a state: a base, then logged states, then the commands after a position.
     *
     * @param position the position of the last logged state, or of the base
     * @param last the last position to include
     * @param isKnown false if a checkpoint that the state needs is missing
     * @param isCertain false if a missing checkpoint may have contained changes other than those of journaled calls
     * @param exists whether any state of the object had been saved
     */
    public record Recipe(
            ObjectHistory object,
            RecoveryRule.Base base,
            List<Logged> logged,
            long position,
            long last,
            boolean isKnown,
            boolean isCertain,
            boolean exists) {
        public boolean hasCheckpoint() {
            return base.hasState() || !logged.isEmpty();
        }

        /** Returns an upper bound for the size of the state in its files, its pack and the journal. */
        public long bytes() {
            long bytes = object.journalBytes
                    + base.files().stream()
                            .mapToLong(file -> file.snapshot().bytes())
                            .sum();
            PackedObject packed = base.packed();
            if (packed != null) {
                bytes += packed.image() == null ? 0 : packed.image().bytes();
                bytes += packed.records().stream()
                        .mapToLong(each -> each.data().remaining())
                        .sum();
            }
            return bytes;
        }

        /**
         * Returns a recipe with only the first {@code states} logged states, which end at {@code reached}, and the
         * commands up to {@code until}.
         */
        Recipe upTo(int states, long reached, long until) {
            return new Recipe(object, base, logged.subList(0, states), reached, until, isKnown, isCertain, exists);
        }

        Recipe unknown() {
            return new Recipe(object, base, logged, position, last, false, isCertain, exists);
        }
    }

    public ObjectHistory(Identity identity) {
        this.identity = identity;
        names = Set.of(identity);
    }

    /** Returns the object's latest identity. */
    public Identity identity() {
        return identity;
    }

    public Set<Identity> names() {
        return names;
    }

    /** Returns the numbers that the object has had in the journal. */
    NavigableSet<Long> numbers() {
        return numbers;
    }

    void addJournalBytes(long bytes) {
        journalBytes += bytes;
    }

    void recordAt(long position) {
        lastRecord = position;
    }

    long lastRecord() {
        return lastRecord;
    }

    private static <V> NavigableMap<Long, V> writable(NavigableMap<Long, V> map) {
        return map.isEmpty() ? new TreeMap<>() : map;
    }

    void born(long position) {
        births.add(position);
    }

    void called(long number, long position) {
        firstCalls = writable(firstCalls);
        firstCalls.putIfAbsent(number, position);
    }

    /** Returns whether the journal contains commands of the object. */
    boolean hasCalls() {
        return !firstCalls.isEmpty();
    }

    /** Returns the object's number at its last creation up to a position; 0 if the journal has no such creation. */
    public long createdAs(long last) {
        Long birth = births.floor(last);
        return birth == null || birth < beginning(last) ? 0 : birth;
    }

    void add(StoredCheckpoint file) {
        files = writable(files);
        files.put(file.number(), file);
    }

    void add(Logged checkpoint) {
        logged.put(checkpoint.last(), checkpoint);
    }

    /** Adds a checkpoint that was carried in a pack. Packs carry only committed checkpoints. */
    void addCarried(Logged checkpoint) {
        long last = checkpoint.last();
        logged.putIfAbsent(
                last,
                new Logged(
                        checkpoint.first(),
                        last,
                        checkpoint.base(),
                        checkpoint.isCopy(),
                        decisions.getOrDefault(last, last)));
    }

    void decided(long checkpoint, long position) {
        Logged it = logged.get(checkpoint);
        if (it != null) {
            add(new Logged(it.first(), checkpoint, it.base(), false, Math.min(position, it.counts())));
        } else if (checkpoint != 0) {
            decisions = writable(decisions);
            decisions.putIfAbsent(checkpoint, position);
        }
    }

    void aborted(long entry, long mark) {
        aborted = writable(aborted);
        aborted.put(entry, mark);
    }

    /** Adds an entry of the checkpoint directory; null marks a removal of the object. */
    void entered(long position, CheckpointDirectory.@Nullable Entry entry) {
        if (entry == null) {
            ends.add(position);
        } else {
            entries = writable(entries);
            entries.put(position, entry);
        }
    }

    /** Applies a rename by merging the history of the new name, which has no earlier records. */
    void continueAs(ObjectHistory renamed) {
        identity = renamed.identity;
        names = new HashSet<>(names);
        names.addAll(renamed.names);
        numbers.addAll(renamed.numbers);
        files = writable(files);
        files.putAll(renamed.files);
        logged.putAll(renamed.logged);
        entries = writable(entries);
        entries.putAll(renamed.entries);
        aborted = writable(aborted);
        aborted.putAll(renamed.aborted);
        decisions = writable(decisions);
        decisions.putAll(renamed.decisions);
        firstCalls = writable(firstCalls);
        firstCalls.putAll(renamed.firstCalls);
        births.addAll(renamed.births);
        journalBytes += renamed.journalBytes;
        lastRecord = Math.max(lastRecord, renamed.lastRecord);
        ends.addAll(renamed.ends);
    }

    /** Returns the checkpoint files that are obsolete at a position, because they precede a removal of the object. */
    public List<StoredCheckpoint> obsoleteAt(long last) {
        return files.values().stream()
                .filter(each -> each.position() < beginning(last))
                .toList();
    }

    /** Returns whether the journal has a removal of the object up to a position. */
    public boolean isRemovedBy(long last) {
        return ends.floor(last) != null;
    }

    boolean isRemovedAfter(long position) {
        return ends.higher(position) != null;
    }

    /** Returns the position of the object's last tombstone up to a position; 0 if there is none. */
    long beginning(long last) {
        return Objects.requireNonNullElse(ends.floor(last), 0L);
    }

    /**
     * Returns the recipe for the object's state, starting from its entry in a pack.
     *
     * @param last the last journal position to include
     * @param counts tests whether a checkpoint file is not later than the requested point in time
     * @return null if the entry has later changes, the object was removed by then, or the entry's file is missing
     */
    @Nullable
    Recipe fromPack(PackedObject packed, long last, Predicate<Snapshot> counts) {
        long from = beginning(last);
        // The image may include an atomic call that was committed after the position of the pack.
        Logged merged = logged.get(packed.floor());
        long committed =
                merged != null && packed.image() != null ? merged.counts() : decisions.getOrDefault(packed.floor(), 0L);
        if (from > packed.last() || last < Math.max(packed.last(), committed)) {
            return null;
        }
        RecoveryRule.Base base = base(packed, from, last, counts);
        return base.isSufficient(() -> false) ? recipe(base, true, last, counts, 0) : null;
    }

    /**
     * Returns the recipe for the object's state from files and the log alone.
     *
     * @param logFrom the position at which the log begins
     * @param compacted the position up to which the log may lack records of this object, even after one of its files
     */
    Recipe fromLog(long last, Predicate<Snapshot> counts, long logFrom, long compacted) {
        long from = beginning(last);
        RecoveryRule.Base base = base(null, from, last, counts);
        boolean hasBase = base.isSufficient(() -> hasBeginning(from, logFrom))
                && (!base.hasState() || base.position() >= Math.min(compacted, last));
        return recipe(base, hasBase, last, counts, logFrom);
    }

    private Recipe recipe(
            RecoveryRule.Base base, boolean hasBase, long last, Predicate<Snapshot> counts, long recordsFrom) {
        long from = beginning(last);
        PackedObject packed = base.packed();
        long position = base.hasState() ? base.position() : from;
        boolean isKnown = hasBase;
        long certainUntil = position;
        List<Logged> used = new ArrayList<>();
        for (Logged each : logged.subMap(position, false, last, true).values()) {
            if (each.first() < recordsFrom || each.counts() > last || !isTrue(each.last(), last)) {
                continue;
            }
            RecoveryRule.Step step = RecoveryRule.Step.of(each.base(), position);
            if (step == RecoveryRule.Step.REPLACE) {
                used.clear();
                certainUntil = each.last();
                isKnown = true;
            } else if (step == RecoveryRule.Step.GAP) {
                isKnown = false;
            }
            used.add(each);
            position = each.last();
        }
        // A declaration has no timestamp, and precedes the first call. So a declaration alone does not prove that the
        // object existed.
        boolean exists = packed != null
                || base.hasState()
                || position > from
                || firstCalls.values().stream().anyMatch(each -> each >= from && each <= last)
                || entries.subMap(from, true, last, true).values().stream()
                        .anyMatch(each -> !isOfLaterFile(each, counts));
        StoredCheckpoint file = base.file();
        long newestFile = file != null ? file.number() : packed == null ? 0 : packed.file();
        return new Recipe(
                this,
                base,
                used,
                position,
                last,
                isKnown,
                missesNoFile(newestFile, certainUntil, last, counts),
                exists);
    }

    private RecoveryRule.Base base(@Nullable PackedObject packed, long from, long last, Predicate<Snapshot> counts) {
        List<StoredCheckpoint> sinceCreation = files.descendingMap().values().stream()
                .filter(each -> each.position() >= from)
                .toList();
        return RecoveryRule.base(
                sinceCreation,
                packed,
                each -> each.position() <= last && counts.test(each.snapshot()) && isTrue(each.position(), last),
                any -> true);
    }

    /**
     * Returns whether a directory entry belongs to a later point in time. An entry has no timestamp, so its oldest
     * checkpoint file decides.
     */
    private boolean isOfLaterFile(CheckpointDirectory.Entry entry, Predicate<Snapshot> counts) {
        StoredCheckpoint oldest = entry.checkpoints().isEmpty()
                ? null
                : files.get(entry.checkpoints().get(0));
        return oldest != null && !counts.test(oldest.snapshot());
    }

    private boolean isTrue(long position, long last) {
        return aborted.headMap(position, true).values().stream().noneMatch(mark -> mark > position && mark <= last);
    }

    private boolean hasBeginning(long from, long logFrom) {
        return from > 0
                || logFrom == 1
                || (!births.isEmpty()
                        && ends.lower(births.first()) == null
                        && (entries.isEmpty()
                                || births.contains(
                                        entries.firstEntry().getValue().number())));
    }

    /**
     * Returns whether each checkpoint file that the journal names between two positions has a copy in the journal, or
     * is known to belong to a later point in time.
     */
    private boolean missesNoFile(long newestFile, long after, long last, Predicate<Snapshot> counts) {
        Map.Entry<Long, CheckpointDirectory.Entry> before = entries.floorEntry(after);
        long newest =
                Math.max(newestFile, before == null ? 0 : before.getValue().newest());
        long since = before == null ? 0 : before.getKey();
        for (Map.Entry<Long, CheckpointDirectory.Entry> each :
                entries.subMap(after, false, last, true).entrySet()) {
            long number = each.getValue().newest();
            StoredCheckpoint file = files.get(number);
            if (number > newest
                    && (file == null || counts.test(file.snapshot()))
                    && logged.subMap(since, each.getKey()).values().stream().noneMatch(Logged::isCopy)) {
                return false;
            }
            // An entry without a newer file only repeats an earlier entry, so that the journal can be pruned past the
            // earlier one.
            if (number > newest) {
                newest = number;
                since = each.getKey();
            }
        }
        return true;
    }
}
