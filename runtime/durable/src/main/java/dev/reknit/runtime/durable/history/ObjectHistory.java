package dev.reknit.runtime.durable.history;

import dev.reknit.runtime.durable.format.CheckpointDirectory;
import dev.reknit.runtime.durable.format.RecoveryRule;
import dev.reknit.runtime.durable.format.StoredCheckpoint;
import dev.reknit.runtime.durable.pack.Identity;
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
 * created. A <i>directory entry</i> is a record that lists the object's checkpoint files. It is written for each new
 * file, and repeated before the journal is pruned.
 *
 * <p>The timeline first reports the object's files and records to the {@code add} methods. It then asks
 * {@link #fromPack} or {@link #fromLog} for a {@link Recipe}. Throughout, {@code until} is the last position to
 * include, and {@code removedAt} is that of the last removal up to there, or 0. Data before {@code removedAt} belongs
 * to an earlier object with the same identity.
 *
 * <p>For example, an object has a file at position 10, and redo records at 12, 15 and 20. Its recipe until 17 has the
 * file as its base, and the logged states 12 and 15. If the record at 15 builds on a state at 14 that is lost, the
 * recipe is not <i>known</i>: the state cannot be rebuilt. If a directory entry at 16 lists a file that is gone, the
 * recipe is not <i>certain</i>: the state can be rebuilt, but may lack changes that only this file had.
 */
public final class ObjectHistory {
    private Identity identity;

    /** The current identity and the former ones. */
    private Set<Identity> names;

    private final NavigableSet<Long> numbers = new TreeSet<>();

    /** The positions at which the object was created. Each is also the number that the object got then. */
    private final NavigableSet<Long> creations = new TreeSet<>();

    /** The position of the first command, by the number that the object had then. */
    private NavigableMap<Long, Long> firstCommandByNumber = Collections.emptyNavigableMap();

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
    private NavigableMap<Long, Long> abortByRecord = Collections.emptyNavigableMap();

    /** The commit positions of logged states that the journal no longer has, by the last position of the state. */
    private NavigableMap<Long, Long> commitByPrunedState = Collections.emptyNavigableMap();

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

    boolean hasFiles() {
        return !files.isEmpty();
    }

    void addJournalBytes(long bytes) {
        journalBytes += bytes;
    }

    void addRecordAt(long position) {
        lastRecord = position;
    }

    long lastRecord() {
        return lastRecord;
    }

    /** Replaces the shared empty map before a write. Maps are created on demand, since a timeline has many objects. */
    private static <V> NavigableMap<Long, V> writable(NavigableMap<Long, V> map) {
        return map.isEmpty() ? new TreeMap<>() : map;
    }

    void addCreation(long position) {
        creations.add(position);
    }

    void addCommand(long number, long position) {
        firstCommandByNumber = writable(firstCommandByNumber);
        firstCommandByNumber.putIfAbsent(number, position);
    }

    /** Returns whether the journal contains commands of the object. */
    boolean hasCalls() {
        return !firstCommandByNumber.isEmpty();
    }

    /** Returns the object's number at its last creation up to a position; 0 if the journal has no such creation. */
    public long createdAs(long until) {
        Long creation = creations.floor(until);
        return creation == null || creation < lastRemovalUpTo(until) ? 0 : creation;
    }

    void add(StoredCheckpoint file) {
        files = writable(files);
        files.put(file.number(), file);
    }

    void add(Logged state) {
        logged.put(state.last(), state);
    }

    /** Adds a logged state that compaction has copied into a pack. It copies only committed ones. */
    void addCarried(Logged state) {
        long last = state.last();
        logged.putIfAbsent(
                last,
                new Logged(
                        state.first(),
                        last,
                        state.base(),
                        state.isCopy(),
                        commitByPrunedState.getOrDefault(last, last)));
    }

    /** Notes that the record at {@code position} commits the logged state that ends at {@code stateEnd}. */
    void addCommit(long stateEnd, long position) {
        Logged state = logged.get(stateEnd);
        if (state != null) {
            long committedAt = Math.min(position, state.committedAt());
            add(new Logged(state.first(), stateEnd, state.base(), /* isCopy= */ false, committedAt));
        } else if (stateEnd != 0) {
            commitByPrunedState = writable(commitByPrunedState);
            commitByPrunedState.putIfAbsent(stateEnd, position);
        }
    }

    void addAbort(long cancelled, long abortPosition) {
        abortByRecord = writable(abortByRecord);
        abortByRecord.put(cancelled, abortPosition);
    }

    void addRemoval(long position) {
        removals.add(position);
    }

    void addDirectoryEntry(long position, CheckpointDirectory.Entry entry) {
        directoryEntries = writable(directoryEntries);
        directoryEntries.put(position, entry);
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
        abortByRecord = writable(abortByRecord);
        abortByRecord.putAll(renamed.abortByRecord);
        commitByPrunedState = writable(commitByPrunedState);
        commitByPrunedState.putAll(renamed.commitByPrunedState);
        firstCommandByNumber = writable(firstCommandByNumber);
        firstCommandByNumber.putAll(renamed.firstCommandByNumber);
        creations.addAll(renamed.creations);
        journalBytes += renamed.journalBytes;
        lastRecord = Math.max(lastRecord, renamed.lastRecord);
        removals.addAll(renamed.removals);
    }

    // ---- removals

    /** Returns the checkpoint files that are obsolete at a position, because they precede a removal of the object. */
    public List<StoredCheckpoint> obsoleteAt(long until) {
        return files.values().stream()
                .filter(each -> each.position() < lastRemovalUpTo(until))
                .toList();
    }

    /** Returns whether the journal has a removal of the object up to a position. */
    public boolean isRemovedBy(long until) {
        return removals.floor(until) != null;
    }

    boolean isRemovedAfter(long position) {
        return removals.higher(position) != null;
    }

    /** Returns the position of the object's last tombstone up to a position; 0 if there is none. */
    long lastRemovalUpTo(long until) {
        return Objects.requireNonNullElse(removals.floor(until), 0L);
    }

    // ---- signs of a second writer

    /**
     * Returns the position of the first record after a position that ignores an earlier commit; 0 if there is none. One
     * writer builds each redo record on the previous one, and creates an object only once between two removals.
     */
    public long forkAfter(long position) {
        long previous = 0;
        for (Logged each :
                logged.tailMap(lastRemovalUpTo(Long.MAX_VALUE), false).values()) {
            boolean isRedo = each.first() == each.last();
            if (!isRedo || hasAbortedChanges(each.last(), Long.MAX_VALUE)) {
                continue;
            }
            boolean ignoresPrevious = each.base() == 0
                    ? previous != 0
                            && creations
                                            .subSet(lastRemovalUpTo(previous), each.last())
                                            .size()
                                    > 1
                    : each.base() < previous;
            if (ignoresPrevious && each.last() > position) {
                return each.last();
            }
            previous = each.last();
        }
        return 0;
    }

    // ---- recipes

    /**
     * Returns the recipe for the object's state, starting from its entry in a pack.
     *
     * @param until the last journal position to include
     * @param includesFile tests whether a checkpoint file is not later than the requested point in time
     * @return null if the entry has later changes, the object was removed by then, or the entry's file is missing
     */
    @Nullable
    Recipe fromPack(PackedObject packed, long until, Predicate<Snapshot> includesFile) {
        long removedAt = lastRemovalUpTo(until);
        if (removedAt > packed.last() || until < Math.max(packed.last(), commitOf(packed))) {
            return null;
        }
        RecoveryRule.Base base = selectBase(packed, removedAt, until, includesFile);
        // With a pack entry, the rule does not ask whether the journal has the creation.
        return base.isSufficient(/* journalHasCreation= */ () -> false)
                ? recipe(base, /* isBaseUsable= */ true, until, includesFile, /* logFrom= */ 0)
                : null;
    }

    /**
     * Returns the position at which the last state that was merged into a pack entry was committed, or 0. An atomic
     * call may have been committed after the position of the pack.
     */
    private long commitOf(PackedObject packed) {
        // The entry's floor is the last position that was merged into it. The journal may still have that state, or
        // only the record that has committed it.
        Logged merged = logged.get(packed.floor());
        return merged != null && packed.image() != null
                ? merged.committedAt()
                : commitByPrunedState.getOrDefault(packed.floor(), 0L);
    }

    /**
     * Returns the recipe for the object's state from files and the journal alone.
     *
     * @param logFrom the position at which the journal begins
     * @param compacted the position up to which the journal may lack records of this object, even after one of its
     *     files
     */
    Recipe fromLog(long until, Predicate<Snapshot> includesFile, long logFrom, long compacted) {
        long removedAt = lastRemovalUpTo(until);
        RecoveryRule.Base base = selectBase(/* packed= */ null, removedAt, until, includesFile);
        boolean hasFileOrCreation = base.isSufficient(() -> journalHasCreation(removedAt, logFrom));
        boolean lacksLaterRecords = base.hasState() && base.position() < Math.min(compacted, until);
        boolean isBaseUsable = hasFileOrCreation && !lacksLaterRecords;
        return recipe(base, isBaseUsable, until, includesFile, logFrom);
    }

    /**
     * Adds to a base the logged states that were committed, and not rolled back, as of {@code until}. Those that begin
     * before {@code logFrom} are skipped. The state is unknown if {@code isBaseUsable} is false or there is a gap,
     * unless a full state follows, which needs nothing before it.
     */
    private Recipe recipe(
            RecoveryRule.Base base, boolean isBaseUsable, long until, Predicate<Snapshot> includesFile, long logFrom) {
        long removedAt = lastRemovalUpTo(until);
        long position = base.hasState() ? base.position() : removedAt;
        boolean isKnown = isBaseUsable;
        long lastFullState = position; // Files that are missing before this position do not matter.
        List<Logged> used = new ArrayList<>();
        for (Logged each : logged.subMap(position, false, until, true).values()) {
            if (each.first() < logFrom || each.committedAt() > until || hasAbortedChanges(each.last(), until)) {
                continue;
            }
            RecoveryRule.Step step = RecoveryRule.Step.of(each.base(), position);
            if (step == RecoveryRule.Step.REPLACE) {
                used.clear();
                lastFullState = each.last();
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
                || hasCommandOrListedFile(removedAt, until, includesFile);
        boolean isCertain = missesNoFile(newestFileOf(base), lastFullState, until, includesFile);
        return new Recipe(this, base, used, position, until, isKnown, isCertain, exists);
    }

    private boolean hasCommandOrListedFile(long removedAt, long until, Predicate<Snapshot> includesFile) {
        return firstCommandByNumber.values().stream().anyMatch(each -> each >= removedAt && each <= until)
                || directoryEntries.subMap(removedAt, true, until, true).values().stream()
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

    /** Selects the base by the rule of recovery, among the pack and the files from the removal to {@code until}. */
    private RecoveryRule.Base selectBase(
            @Nullable PackedObject packed, long removedAt, long until, Predicate<Snapshot> includesFile) {
        List<StoredCheckpoint> sinceCreation = files.descendingMap().values().stream()
                .filter(each -> each.position() >= removedAt)
                .toList();
        return RecoveryRule.base(
                sinceCreation,
                packed,
                each -> each.position() <= until
                        && includesFile.test(each.snapshot())
                        && !hasAbortedChanges(each.position(), until),
                /* isReadable= */ _ -> true);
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

    /** Returns whether the state at a position includes a record that was cancelled later, up to {@code until}. */
    private boolean hasAbortedChanges(long position, long until) {
        return abortByRecord.headMap(position, true).values().stream()
                .anyMatch(abortPosition -> abortPosition > position && abortPosition <= until);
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
        // An older object with this identity may have been pruned from the journal. Its signs are an earlier removal,
        // or a first directory entry with a number whose creation is missing.
        return removals.lower(creations.first()) == null
                && (directoryEntries.isEmpty()
                        || creations.contains(
                                directoryEntries.firstEntry().getValue().number()));
    }

    /**
     * Returns whether no checkpoint file after the state at {@code after} is needed. A file that is newer than
     * {@code newestFile} may have changes that no journaled call has made. That is harmless if the journal has a copy
     * of the file's state before the directory entry that lists it, or if the file belongs to a later point in time.
     */
    private boolean missesNoFile(long newestFile, long after, long until, Predicate<Snapshot> includesFile) {
        Map.Entry<Long, CheckpointDirectory.Entry> before = directoryEntries.floorEntry(after);
        long newest =
                Math.max(newestFile, before == null ? 0 : before.getValue().newest());
        long newestListedAt = before == null ? 0 : before.getKey();
        for (Map.Entry<Long, CheckpointDirectory.Entry> each :
                directoryEntries.subMap(after, false, until, true).entrySet()) {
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
