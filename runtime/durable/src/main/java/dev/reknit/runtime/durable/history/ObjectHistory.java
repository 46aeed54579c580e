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
 * checkpoints and records that make up its state at a point in time. A <i>logged state</i> is a redo record or a
 * checkpoint in the journal. The object's <i>number</i> is its id in the journal; it gets a new one each time it is
 * created.
 *
 * <p>The timeline first reports the object's files and records, through methods such as {@code add}, {@link #decided}
 * and {@link #entered}. It then asks {@link #fromPack} or {@link #fromLog} for a {@link Recipe}. Throughout,
 * {@code last} is the last position to include, and {@code removedAt} is that of the last removal up to there, or
 * 0. Data before {@code removedAt} belongs to an earlier object with the same identity.
 *
 * <p>For example, an object has a file at position 10, and redo records at 12, 15 and 20. Its recipe for position 17
 * has the file as its base, and the logged states 12 and 15. If the record at 15 builds on a state at 14 that is lost,
 * the recipe is not <i>known</i>.
 */
public final class ObjectHistory {
    private Identity identity;

    /** The current identity and the former ones. */
    private Set<Identity> names;

    private final NavigableSet<Long> numbers = new TreeSet<>();

    /** The positions at which the object was created. Each is also the number that the object got then. */
    private final NavigableSet<Long> creations = new TreeSet<>();

    /** The position of the first command, by the number that the object had then. */
    private NavigableMap<Long, Long> firstCommands = Collections.emptyNavigableMap();

    /** The positions of the object's tombstones. */
    private final NavigableSet<Long> removals = new TreeSet<>();

    /** The checkpoint files that exist, by file number. */
    private NavigableMap<Long, StoredCheckpoint> files = Collections.emptyNavigableMap();

    /**
     * The logged states, keyed by position. The key of a checkpoint with several records is the position of its last
     * record.
     */
    private final NavigableMap<Long, Logged> logged = new TreeMap<>();

    /** The journal's lists of the object's checkpoint files, by position. They reveal files that no longer exist. */
    private NavigableMap<Long, CheckpointDirectory.Entry> directoryEntries = Collections.emptyNavigableMap();

    /** The positions of abort records, by the position of the record that each cancels. */
    private NavigableMap<Long, Long> aborted = Collections.emptyNavigableMap();

    /** The commit positions of atomic calls whose checkpoints were pruned, by the last position of the checkpoint. */
    private NavigableMap<Long, Long> decisions = Collections.emptyNavigableMap();

    /** The size of the object's records in the journal. */
    private long journalBytes;

    /** The position of the object's last record in the journal, other than a commit. */
    private long lastRecord;

    /**
     * A logged state, which occupies a range of positions in the journal. {@code isCopy} means that the same state was
     * also written to a checkpoint file.
     *
     * @param base the position of the state that it builds on; 0 if it is a full state
     * @param committedAt the position of its commit; {@link Long#MAX_VALUE} while its transaction is undecided
     */
    public record Logged(long first, long last, long base, boolean isCopy, long committedAt) {}

    /**
     * The plan for rebuilding a state: a base, then logged states, then the commands after a position.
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
            return new Recipe(object, base, logged, position, last, /* isKnown= */ false, isCertain, exists);
        }
    }

    public ObjectHistory(Identity identity) {
        this.identity = identity;
        names = Set.of(identity);
    }

    // ---- collecting files and records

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

    /** Replaces the shared empty map before a write. Maps are created on demand, since a timeline has many objects. */
    private static <V> NavigableMap<Long, V> writable(NavigableMap<Long, V> map) {
        return map.isEmpty() ? new TreeMap<>() : map;
    }

    void createdAt(long position) {
        creations.add(position);
    }

    void called(long number, long position) {
        firstCommands = writable(firstCommands);
        firstCommands.putIfAbsent(number, position);
    }

    /** Returns whether the journal contains commands of the object. */
    boolean hasCalls() {
        return !firstCommands.isEmpty();
    }

    /** Returns the object's number at its last creation up to a position; 0 if the journal has no such creation. */
    public long createdAs(long last) {
        Long creation = creations.floor(last);
        return creation == null || creation < lastRemovalUpTo(last) ? 0 : creation;
    }

    void add(StoredCheckpoint file) {
        files = writable(files);
        files.put(file.number(), file);
    }

    void add(Logged checkpoint) {
        logged.put(checkpoint.last(), checkpoint);
    }

    /** Adds a logged state that compaction has copied into a pack. It copies only committed ones. */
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

    /** Notes that the record at {@code position} commits the logged state that ends at {@code checkpoint}. */
    void decided(long checkpoint, long position) {
        Logged state = logged.get(checkpoint);
        if (state != null) {
            long committedAt = Math.min(position, state.committedAt());
            add(new Logged(state.first(), checkpoint, state.base(), /* isCopy= */ false, committedAt));
        } else if (checkpoint != 0) {
            decisions = writable(decisions);
            decisions.putIfAbsent(checkpoint, position);
        }
    }

    void aborted(long entry, long abortPosition) {
        aborted = writable(aborted);
        aborted.put(entry, abortPosition);
    }

    /** Adds an entry of the checkpoint directory; null marks a removal of the object. */
    void entered(long position, CheckpointDirectory.@Nullable Entry entry) {
        if (entry == null) {
            removals.add(position);
        } else {
            directoryEntries = writable(directoryEntries);
            directoryEntries.put(position, entry);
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
        directoryEntries = writable(directoryEntries);
        directoryEntries.putAll(renamed.directoryEntries);
        aborted = writable(aborted);
        aborted.putAll(renamed.aborted);
        decisions = writable(decisions);
        decisions.putAll(renamed.decisions);
        firstCommands = writable(firstCommands);
        firstCommands.putAll(renamed.firstCommands);
        creations.addAll(renamed.creations);
        journalBytes += renamed.journalBytes;
        lastRecord = Math.max(lastRecord, renamed.lastRecord);
        removals.addAll(renamed.removals);
    }

    // ---- removals

    /** Returns the checkpoint files that are obsolete at a position, because they precede a removal of the object. */
    public List<StoredCheckpoint> obsoleteAt(long last) {
        return files.values().stream()
                .filter(each -> each.position() < lastRemovalUpTo(last))
                .toList();
    }

    /** Returns whether the journal has a removal of the object up to a position. */
    public boolean isRemovedBy(long last) {
        return removals.floor(last) != null;
    }

    boolean isRemovedAfter(long position) {
        return removals.higher(position) != null;
    }

    /** Returns the position of the object's last tombstone up to a position; 0 if there is none. */
    long lastRemovalUpTo(long last) {
        return Objects.requireNonNullElse(removals.floor(last), 0L);
    }

    // ---- recipes

    /**
     * Returns the recipe for the object's state, starting from its entry in a pack.
     *
     * @param last the last journal position to include
     * @param includesFile tests whether a checkpoint file is not later than the requested point in time
     * @return null if the entry has later changes, the object was removed by then, or the entry's file is missing
     */
    @Nullable
    Recipe fromPack(PackedObject packed, long last, Predicate<Snapshot> includesFile) {
        long removedAt = lastRemovalUpTo(last);
        if (removedAt > packed.last() || last < Math.max(packed.last(), commitOf(packed))) {
            return null;
        }
        RecoveryRule.Base base = selectBase(packed, removedAt, last, includesFile);
        return base.isSufficient(() -> false)
                ? recipe(base, /* hasBase= */ true, last, includesFile, /* recordsFrom= */ 0)
                : null;
    }

    /**
     * Returns the position at which the last state that was merged into a pack entry was committed, or 0. An atomic
     * call may have been committed after the position of the pack.
     */
    private long commitOf(PackedObject packed) {
        Logged merged = logged.get(packed.floor());
        return merged != null && packed.image() != null
                ? merged.committedAt()
                : decisions.getOrDefault(packed.floor(), 0L);
    }

    /**
     * Returns the recipe for the object's state from files and the journal alone.
     *
     * @param logFrom the position at which the journal begins
     * @param compacted the position up to which the journal may lack records of this object, even after one of its
     *     files
     */
    Recipe fromLog(long last, Predicate<Snapshot> includesFile, long logFrom, long compacted) {
        long removedAt = lastRemovalUpTo(last);
        RecoveryRule.Base base = selectBase(/* packed= */ null, removedAt, last, includesFile);
        boolean isSufficient = base.isSufficient(() -> journalHasCreation(removedAt, logFrom));
        boolean lacksLaterRecords = base.hasState() && base.position() < Math.min(compacted, last);
        boolean hasBase = isSufficient && !lacksLaterRecords;
        return recipe(base, hasBase, last, includesFile, logFrom);
    }

    /**
     * Adds to a base the logged states that were committed, and not rolled back, as of {@code last}. Those that begin
     * before {@code recordsFrom} are skipped. The state is unknown if {@code hasBase} is false or there is a gap,
     * unless a full state follows, which needs nothing before it.
     */
    private Recipe recipe(
            RecoveryRule.Base base, boolean hasBase, long last, Predicate<Snapshot> includesFile, long recordsFrom) {
        long removedAt = lastRemovalUpTo(last);
        long position = base.hasState() ? base.position() : removedAt;
        boolean isKnown = hasBase;
        long certainUntil = position; // Missing files up to here do not matter.
        List<Logged> used = new ArrayList<>();
        for (Logged each : logged.subMap(position, false, last, true).values()) {
            if (each.first() < recordsFrom || each.committedAt() > last || hasAbortedChanges(each.last(), last)) {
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
        boolean exists = base.packed() != null
                || base.hasState()
                || position > removedAt
                || hasCommandOrListedFile(removedAt, last, includesFile);
        boolean isCertain = missesNoFile(newestFileOf(base), certainUntil, last, includesFile);
        return new Recipe(this, base, used, position, last, isKnown, isCertain, exists);
    }

    private boolean hasCommandOrListedFile(long removedAt, long last, Predicate<Snapshot> includesFile) {
        return firstCommands.values().stream().anyMatch(each -> each >= removedAt && each <= last)
                || directoryEntries.subMap(removedAt, true, last, true).values().stream()
                        .anyMatch(each -> !isOfLaterFile(each, includesFile));
    }

    /** Returns the number of the newest checkpoint file that a base includes or supersedes; 0 if there is none. */
    private static long newestFileOf(RecoveryRule.Base base) {
        StoredCheckpoint file = base.file();
        if (file != null) {
            return file.number();
        }
        PackedObject packed = base.packed();
        return packed == null ? 0 : packed.file();
    }

    /** Selects the base by the rule of recovery, among the pack and the files from the removal to {@code last}. */
    private RecoveryRule.Base selectBase(
            @Nullable PackedObject packed, long removedAt, long last, Predicate<Snapshot> includesFile) {
        List<StoredCheckpoint> sinceCreation = files.descendingMap().values().stream()
                .filter(each -> each.position() >= removedAt)
                .toList();
        return RecoveryRule.base(
                sinceCreation,
                packed,
                each -> each.position() <= last
                        && includesFile.test(each.snapshot())
                        && !hasAbortedChanges(each.position(), last),
                any -> true);
    }

    /**
     * Returns whether a directory entry belongs to a later point in time. An entry has no timestamp, so its oldest
     * checkpoint file decides.
     */
    private boolean isOfLaterFile(CheckpointDirectory.Entry entry, Predicate<Snapshot> includesFile) {
        StoredCheckpoint oldest = entry.checkpoints().isEmpty()
                ? null
                : files.get(entry.checkpoints().get(0));
        return oldest != null && !includesFile.test(oldest.snapshot());
    }

    /** Returns whether the state at a position includes a record that was cancelled later, up to {@code last}. */
    private boolean hasAbortedChanges(long position, long last) {
        return aborted.headMap(position, true).values().stream()
                .anyMatch(abortPosition -> abortPosition > position && abortPosition <= last);
    }

    /**
     * Returns whether the journal reaches back to the object's creation, so that no file is needed. It does if it has
     * the preceding removal, or was never pruned. Otherwise it must have a creation record.
     */
    private boolean journalHasCreation(long removedAt, long logFrom) {
        boolean wasNeverPruned = logFrom == 1;
        if (removedAt > 0 || wasNeverPruned) {
            return true;
        }
        if (creations.isEmpty()) {
            return false;
        }
        // The creation counts only if there is no sign of an older object: an earlier removal, or a first directory
        // entry with a number whose creation is missing.
        return removals.lower(creations.first()) == null
                && (directoryEntries.isEmpty()
                        || creations.contains(
                                directoryEntries.firstEntry().getValue().number()));
    }

    /**
     * Returns whether each checkpoint file that the journal names between two positions has a copy in the journal, or
     * is known to belong to a later point in time.
     */
    private boolean missesNoFile(long newestFile, long after, long last, Predicate<Snapshot> includesFile) {
        Map.Entry<Long, CheckpointDirectory.Entry> before = directoryEntries.floorEntry(after);
        long newest =
                Math.max(newestFile, before == null ? 0 : before.getValue().newest());
        long newestListedAt = before == null ? 0 : before.getKey();
        for (Map.Entry<Long, CheckpointDirectory.Entry> each :
                directoryEntries.subMap(after, false, last, true).entrySet()) {
            long number = each.getValue().newest();
            if (number <= newest) {
                continue; // The entry only repeats an earlier one, so that the journal can be pruned past that.
            }
            StoredCheckpoint file = files.get(number);
            boolean isTooLate = file != null && !includesFile.test(file.snapshot());
            if (!isTooLate && !hasCopyBetween(newestListedAt, each.getKey())) {
                return false;
            }
            newest = number;
            newestListedAt = each.getKey();
        }
        return true;
    }

    private boolean hasCopyBetween(long from, long before) {
        return logged.subMap(from, before).values().stream().anyMatch(Logged::isCopy);
    }
}
