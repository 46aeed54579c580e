package dev.reknit.workflow.internal.history;

import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRecord.Kind;
import dev.reknit.workflow.internal.values.Fingerprint;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A cursor over the history of a run: first over the stored records, and then over those that the execution appends. It
 * gives each step or wait its <em>position</em>, the number from which a step key derives.
 *
 * <p>An operator's retry appends a {@link Kind#RETRY} record. That <em>sets aside</em> the records of the failed step
 * and all that followed it, such as those of a {@code finally} block: they stay in the history, but the cursor skips
 * them. So no position, and therefore no step key, passes to another call. If the body repeats a call that was set
 * aside, the call gets its former position. A negative position belongs to a compensation, and 0 to the run as a whole.
 *
 * <p>For example, a history has {@code START, RESULT 1, FAILURE 2, RESULT 3, BLOCK 2, RETRY 2}, where a {@code finally}
 * block has called step 3. The cursor replays only {@code RESULT 1}. When the body calls steps 2 and 3 again,
 * {@link #takeSetAside} finds their records by name and arguments. Any other call gets position 4.
 *
 * <p>Independently of retries, {@link #bringForward} lets the body call recorded steps in another order. A step that is
 * moved keeps its position. Its <em>place</em> is the position of the step whose turn it has taken, and determines the
 * time that the body sees next.
 */
public final class Replay {
    /** The records that were stored when this cursor was created. */
    private final List<StoredRecord> stored;

    /** The records that this execution has appended. */
    private final List<StoredRecord> appended = new ArrayList<>();

    /** The stored records, without those that were set aside, and those of the kinds BLOCK and RETRY. */
    private final List<StoredRecord> toReplay = new ArrayList<>();

    /** The distinct reasons of the stored blocks. */
    private final Set<String> blocks = new HashSet<>();

    /** The outcomes of the steps that were set aside and have not been called again, by position. */
    private final Map<Integer, StoredRecord> setAside = new TreeMap<>();

    /** The receipts of messages that were set aside, oldest first. The execution removes those that it cannot use. */
    public final List<StoredRecord> setAsideMessages = new ArrayList<>();

    /** For each step that {@link #bringForward} has moved, the position whose place it has taken. */
    private final Map<Integer, Integer> places = new HashMap<>();

    /** The cursor, as an index in {@link #toReplay}. */
    private int cursor = 1; // Record 0 has the run's arguments.

    /** The highest position that is stored or allocated, including those that were set aside. */
    private int highestPosition;
    /** Whether this execution has appended a record other than a reading of the clock. */
    private boolean hasProgressed;

    /** The calls of {@code Workflows.map} by position, including those that were set aside. */
    private final NavigableMap<Integer, MapRecords> maps = new TreeMap<>();

    /** The history that has the run's blocks and maps: this one, unless it belongs to an item of a map. */
    private final Replay ofRun;

    public Replay(List<StoredRecord> stored) {
        this(stored, /* outer= */ null);
    }

    /** Creates the history of an item of a map, if the history of its run is given. */
    public Replay(List<StoredRecord> stored, @Nullable Replay outer) {
        this.stored = stored;
        ofRun = outer == null ? this : outer;

        for (StoredRecord each : stored) {
            highestPosition = Math.max(highestPosition, each.position());
            MapRecords map = each.kind() == Kind.ITEMS || each.kind() == Kind.RESULT ? mapAt(each.position()) : null;
            noteIfMap(each);
            if (map != null) {
                map.add(each);
            } else if (each.kind() == Kind.RETRY) {
                setAsideFrom(each.position());
            } else if (each.kind() == Kind.BLOCK) {
                blocks.add(each.name());
            } else {
                int fromPosition = RetryRules.firstSetAside(each); // The retry of a child sets records aside too.
                if (fromPosition > 0) {
                    setAsideFrom(fromPosition);
                }
                toReplay.add(each);
                setAside.remove(each.position()); // The body has repeated this call, if it was set aside.
            }
        }
    }

    /** Removes the first record with a position and all later ones from the replay, and keeps their outcomes. */
    private void setAsideFrom(int position) {
        int index = (int)
                toReplay.stream().takeWhile(each -> each.position() != position).count();
        List<StoredRecord> tail = toReplay.subList(index, toReplay.size());
        tail.stream()
                .filter(each -> each.kind() == Kind.MAP || (isOutcome(each) && mapAt(each.position()) == null))
                .forEach(each -> setAside.put(each.position(), each));
        setAsideMessages.addAll(
                0, tail.stream().filter(each -> each.kind() == Kind.MESSAGE).toList());
        tail.clear();
    }

    /** Returns the replay of the stored records and one more. */
    public Replay followedBy(StoredRecord record) {
        return new Replay(Stream.concat(stored.stream(), Stream.of(record)).toList());
    }

    // ---- The cursor

    /** Returns the next stored record; null if all have been replayed. */
    public @Nullable StoredRecord peek() {
        return cursor < toReplay.size() ? toReplay.get(cursor) : null;
    }

    /** Consumes the record that {@link #peek} has returned. */
    public void advance() {
        cursor++;
    }

    /** Consumes the next record if it has the given kind and position; otherwise returns null. */
    public @Nullable StoredRecord take(Kind kind, int position) {
        StoredRecord record = peek();
        if (record == null || record.kind() != kind || record.position() != position) {
            return null;
        }
        advance();
        return record;
    }

    /** Returns the recorded position of the body's next call, or else allocates one that no record has. */
    public int nextPosition() {
        StoredRecord record = peek();
        return record != null && record.position() > 0 ? record.position() : ++highestPosition;
    }

    /** Removes and returns the outcome that was set aside for a call; null if there is none, or during the replay. */
    public @Nullable StoredRecord takeSetAside(String name, Fingerprint arguments) {
        if (setAside.isEmpty() || !isOver()) {
            return null;
        }
        return setAside.values().stream()
                .filter(each -> isOfCall(each, name, arguments))
                .findFirst()
                .map(each -> setAside.remove(each.position()))
                .orElse(null);
    }

    /** Returns whether an operator has retried the step at a position. */
    public boolean isRetried(int position) {
        return stored.stream().anyMatch(each -> each.kind() == Kind.RETRY && each.position() == position);
    }

    /** Returns whether all stored records have been replayed. */
    public boolean isOver() {
        return peek() == null;
    }

    /** Returns whether this execution has replayed all stored records, and has made no further progress yet. */
    public boolean isAtStoredEnd() {
        return isOver() && !hasProgressed;
    }

    /** Adds a record that this execution has made durable. */
    public void appended(StoredRecord record) {
        appended.add(record);
        noteIfMap(record);
        hasProgressed |= record.kind() != Kind.CLOCK;
    }

    /** Returns the number of records that this execution has replayed or appended, as a bookmark for {@link #since}. */
    public int passed() {
        return cursor + appended.size();
    }

    /** Returns the records that follow an earlier value of {@link #passed}. */
    public List<StoredRecord> since(int passed) {
        return Stream.concat(toReplay.stream(), appended.stream()).skip(passed).toList();
    }

    // ---- Maps

    private void noteIfMap(StoredRecord record) {
        if (record.kind() == Kind.MAP) {
            maps.putIfAbsent(record.position(), new MapRecords(record));
        }
    }

    /** Keeps the next positions for the items of a map. */
    public void reserve(int positions) {
        highestPosition += positions;
    }

    /** Returns the map that has a position, or an item with it; null if there is none. */
    public @Nullable MapRecords mapAt(int position) {
        Map.Entry<Integer, MapRecords> next = maps.ceilingEntry(position);
        return next != null && position >= next.getValue().firstPosition() ? next.getValue() : null;
    }

    /** Returns the words by which the reason of a block names the item at a position; empty if that is no item. */
    public String itemText(int position) {
        MapRecords map = ofRun.mapAt(position);
        return map == null ? "" : " (at index " + (position - map.firstPosition()) + " of a map)";
    }

    /**
     * Returns the name by which an operator completes a step. In a map it has the index of the item, since a repeated
     * command would otherwise complete the next item.
     */
    public String label(BlockedStep step) {
        MapRecords map = ofRun.mapAt(step.position());
        return map == null ? step.name() : step.name() + ":" + (step.position() - map.firstPosition());
    }

    // ---- Steps in another order

    /** Returns whether the next record is that of a step, but not of the given call. */
    public boolean expectsOtherStep(String name, Fingerprint arguments) {
        StoredRecord record = peek();
        return record != null && isOfStep(record) && !isOfCall(record, name, arguments);
    }

    /**
     * Lets the records of a call change places with those of the next step, if the call has an outcome before the next
     * wait. This serves a body that iterates over a set without a fixed order. Records of the clock stay where they
     * are.
     */
    public void bringForward(String name, Fingerprint arguments) {
        for (int i = cursor; i < toReplay.size(); i++) {
            StoredRecord record = toReplay.get(i);
            if (!isOfStep(record) && record.kind() != Kind.CLOCK) {
                return;
            }
            if (isOutcome(record) && isOfCall(record, name, arguments)) {
                swap(Objects.requireNonNull(peek()).position(), record.position(), toReplay.subList(cursor, i + 1));
                return;
            }
        }
    }

    /**
     * Exchanges the places of the steps at two positions. The range then has the records of the called step first,
     * those of the expected step last, and all others in between.
     */
    private void swap(int expected, int called, List<StoredRecord> range) {
        List<StoredRecord> swapped = new ArrayList<>();
        range.stream()
                .filter(each -> isOfStep(each) && each.position() == called)
                .forEach(swapped::add);
        range.stream()
                .filter(each -> !isOfStep(each) || (each.position() != expected && each.position() != called))
                .forEach(swapped::add);
        range.stream()
                .filter(each -> isOfStep(each) && each.position() == expected)
                .forEach(swapped::add);
        Collections.copy(range, swapped);
        int place = placeOf(expected);
        places.put(expected, placeOf(called));
        places.put(called, place);
    }

    /** Returns the position that determines the body's time and randomness after the call with a position. */
    public int placeOf(int position) {
        return places.getOrDefault(position, position);
    }

    public boolean isReordered() {
        return !places.isEmpty();
    }

    // ---- The history as a whole

    /** Returns all records, with those of this execution; but only its latest {@code ITEMS} record of each map. */
    public List<StoredRecord> records() {
        return Stream.concat(stored.stream(), appended.stream()).toList();
    }

    /** Returns the number of records, which is the index of the next new one. */
    public int size() {
        return appended.isEmpty() ? stored.size() : appended.getLast().index() + 1;
    }

    /** Returns the record with the arguments of the run. */
    public StoredRecord start() {
        return toReplay.get(0);
    }

    /** Returns the latest record of earlier executions; null if the history is lost. */
    public @Nullable StoredRecord last() {
        return stored.isEmpty() ? null : stored.getLast();
    }

    /** Returns the names of the steps that have returned, in their order. */
    public List<String> completedSteps() {
        return toReplay.stream()
                .flatMap(each -> each.kind() == Kind.MAP
                        ? Objects.requireNonNull(mapAt(each.position())).byItem().stream()
                                .flatMap(List::stream)
                        : Stream.of(each))
                .filter(each -> each.position() > 0 && isOutcome(each) && each.kind() != Kind.FAILURE)
                .map(StoredRecord::name)
                .toList();
    }

    // ---- Earlier blocks of the run

    /** Returns the last record if it has blocked the run, and this execution has appended none; otherwise null. */
    public @Nullable StoredRecord lastBlock() {
        StoredRecord last = appended.isEmpty() ? last() : null;
        return last != null && last.kind() == Kind.BLOCK ? last : null;
    }

    /** Returns the record with which the run was blocked before, for the same reason and without progress since. */
    public @Nullable StoredRecord sameBlock(String reason) {
        if (!appended.isEmpty()) {
            return null;
        } else if (ofRun != this) {
            return ofRun.sameBlock(reason);
        }
        for (int i = stored.size() - 1; i > 0 && stored.get(i).kind() == Kind.BLOCK; i--) {
            if (stored.get(i).name().equals(reason)) {
                return stored.get(i);
            }
        }
        return null;
    }

    /** Returns whether the reason of any stored block has a prefix. */
    public boolean hasBlock(String prefix) {
        return ofRun.blocks.stream().anyMatch(each -> each.startsWith(prefix));
    }

    /** Returns the number of stored records after the latest block whose reason has a prefix; all if there is none. */
    public int sinceBlock(String prefix) {
        for (int i = stored.size() - 1; i >= 0; i--) {
            if (stored.get(i).kind() == Kind.BLOCK && stored.get(i).name().startsWith(prefix)) {
                return stored.size() - 1 - i;
            }
        }
        return stored.size();
    }

    // ---- Kinds of record

    /** Returns the distinct names of the steps and children that appear in some records. */
    public static List<String> stepsIn(List<StoredRecord> records) {
        return records.stream()
                .filter(each -> isOfStep(each) || each.kind() == Kind.UNSAVED || each.kind() == Kind.MAP)
                .map(StoredRecord::name)
                .distinct()
                .toList();
    }

    static boolean isOutcome(StoredRecord record) {
        return record.kind() == Kind.RESULT || record.kind() == Kind.ROLLBACK || record.kind() == Kind.FAILURE;
    }

    /** Returns whether a record belongs to the call of a step, and not of an undo method. */
    private static boolean isOfStep(StoredRecord record) {
        return record.position() > 0
                && (isOutcome(record) || record.kind() == Kind.ATTEMPT || record.kind() == Kind.BEGIN);
    }

    private static boolean isOfCall(StoredRecord record, String name, Fingerprint arguments) {
        return record.name().equals(name) && arguments.matches(record.payload());
    }
}
