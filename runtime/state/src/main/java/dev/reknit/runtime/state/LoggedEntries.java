package dev.reknit.runtime.state;

import dev.reknit.runtime.state.copy.GraphSnapshot;
import dev.reknit.runtime.state.copy.SnapshotUndo;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Read-only queries over the complete entries of an {@link UndoLog}. They serve two purposes: to hash the entries of a
 * call, by which a replay is compared with the original, and to find the objects that the entries have changed.
 *
 * <p>An entry occupies a range in each of the two arrays of the {@link EntryStack}:
 *
 * <pre>
 * references: | value | ... | value | Undo  |
 * numbers:    | value | ... | value | start |
 * </pre>
 *
 * <p>The start packs the indexes at which both ranges begin, which is where those of the previous entry end. So each
 * scan walks from the newest entry, which ends at {@code log.endPosition()}, to the oldest. An entry's reference
 * values lie from {@code first} up to but excluding {@code undoAt}, and its number values from {@code firstNumber} up
 * to but excluding {@code startAt}. The values that this class reads directly are:
 *
 * <ul>
 *   <li>{@code FIELDS}: the old references, and then the object.
 *   <li>{@code ELEMENT}: the old reference and the array; the last number is the index.
 *   <li>{@code WHOLE}: the copy and the array.
 *   <li>{@code SNAPSHOT}: the snapshot, which copies untracked objects.
 * </ul>
 *
 * <p>For all other entries, the fields of the {@link Undo} describe the values.
 */
final class LoggedEntries {
    private final EntryStack log;

    LoggedEntries(EntryStack log) {
        this.log = log;
    }

    // ---- hashing

    /**
     * Sums the hashes of the entries from a position on, so that their order does not matter. This single hash is that
     * of the first journal format. It omits dropped entries, and those that only announce a {@code Touch}.
     */
    long digestSince(int from) {
        long sum = 0;
        @Nullable Object[] references = log.references;
        long[] numbers = log.numbers;
        int undoAt = log.endPosition() - 1;
        int startAt = log.numbersDone() - 1;
        while (undoAt >= from) {
            long start = numbers[startAt];
            int first = EntryStack.firstReference(start);
            int firstNumber = EntryStack.firstNumber(start);
            Undo undo = (Undo) Objects.requireNonNull(references[undoAt]);
            if (undo != EntryStack.NOTHING && !(undo instanceof TouchUndo) && !isOfTransient(undo, first, undoAt)) {
                sum += digest(undo, first, undoAt, firstNumber, startAt);
            }
            undoAt = first - 1;
            startAt = firstNumber - 1;
        }
        return sum;
    }

    /**
     * Sums the hashes of a call's entries separately for fields and for collections. The entry of a touch belongs to
     * neither sum. If the call has a snapshot, the hash of collections is unknown: a copied collection logs no entries,
     * but the replaying process may track that collection.
     *
     * @param opened the position at which the call's scope opened, and its snapshots begin
     * @param from the position, at or after {@code opened}, at which the changes of its body begin
     * @param written receives the written locations, to hash their new values; null if those are not hashed
     */
    void digestSince(int opened, int from, Digests into, @Nullable WrittenValues written) {
        long fields = 0;
        long collections = 0;
        boolean hasSnapshot = false;
        @Nullable Object[] references = log.references;
        long[] numbers = log.numbers;
        int undoAt = log.endPosition() - 1;
        int startAt = log.numbersDone() - 1;
        while (undoAt >= opened) {
            long start = numbers[startAt];
            int first = EntryStack.firstReference(start);
            int firstNumber = EntryStack.firstNumber(start);
            Undo undo = (Undo) Objects.requireNonNull(references[undoAt]);
            if (undo == SnapshotUndo.SNAPSHOT) {
                hasSnapshot = true;
                if (written != null) {
                    ((GraphSnapshot) Objects.requireNonNull(references[first])).reportChanged(written);
                }
            } else if (undoAt >= from && undo != EntryStack.NOTHING && !isOfTransient(undo, first, undoAt)) {
                if (undo.isOfFields) {
                    fields += digest(undo, first, undoAt, firstNumber, startAt);
                } else if (undo.isOfCollections) {
                    collections += digest(undo, first, undoAt, firstNumber, startAt);
                }
                if (written != null) {
                    reportWritten(undo, first, undoAt, startAt, written);
                }
            }
            undoAt = first - 1;
            startAt = firstNumber - 1;
        }
        into.set(fields, hasSnapshot ? 0 : Digests.known(collections)); // 0 means unknown.
    }

    /** Returns whether an entry is {@linkplain TransientLog about a transient field}, which no store has. */
    private boolean isOfTransient(Undo undo, int first, int undoAt) {
        if (undo == FieldsUndo.FIELDS || !undo.isAboutState || first == undoAt) {
            return false;
        }
        Object last = log.references[undoAt - 1];
        return undo == TransientLog.FIELD
                || TransientLog.isUnsaved(undo.commutes() ? last : null)
                || TransientLog.isUnsaved(undo.changed(log.references[first], last));
    }

    /** Hashes the values of one entry. Journals store these hashes, so the formula must not change. */
    private long digest(Undo undo, int first, int undoAt, int firstNumber, int startAt) {
        @Nullable Object[] references = log.references;
        long digest = 0;
        // The holder is the changed object itself, which is not hashed as a value.
        int endOfValues = undo.endsWithHolder ? undoAt - 1 : undoAt;
        for (int i = first; i < endOfValues; i++) {
            digest = Digest.mix(digest, Digest.of(references[i]));
        }
        if (undo.endsWithHolder) {
            digest = Digest.mix(digest, Digest.ofHolder(references[endOfValues]));
        }
        // The last numbers may be bookkeeping that differs between processes, such as a stamp.
        int endOfState = startAt - undo.unhashedNumbers;
        for (int i = firstNumber; i < endOfState; i++) {
            digest = Digest.mix(digest, log.numbers[i]);
        }
        return Digest.mix(1, digest); // With the 1, an entry whose values are all 0 still changes the sum.
    }

    /** Reports the locations that one entry has logged, so that their new values can be hashed. */
    private void reportWritten(Undo undo, int first, int undoAt, int startAt, WrittenValues to) {
        @Nullable Object[] references = log.references;
        if (undo == FieldsUndo.FIELDS) {
            to.fields(Objects.requireNonNull(references[undoAt - 1]), references, first, undoAt - 1);
        } else if (undo == ArrayLog.ELEMENT) {
            Object array = Objects.requireNonNull(references[undoAt - 1]);
            int index = (int) log.numbers[startAt - 1];
            ArrayLog.report(array, index, to);
        } else if (undo == ArrayLog.WHOLE) {
            Object array = Objects.requireNonNull(references[undoAt - 1]);
            Object copy = Objects.requireNonNull(references[first]);
            ArrayLog.report(array, copy, to);
        } else if (to.isWhole() && undo.isAboutState && !hashIdentifiesPosition(undo, first, undoAt)) {
            // The hashes have covered every write so far (isWhole), but none covers this change of state.
            to.passedOver();
        }
    }

    /**
     * Returns whether an entry's hash identifies the changed position in a collection. That is not the case for an
     * entry with many elements, any of which may have been removed or moved.
     */
    private boolean hashIdentifiesPosition(Undo undo, int first, int undoAt) {
        if (!undo.isOfCollections) {
            return false;
        }
        if (hasKey(undo)) {
            Object key = key(undo, first, undoAt);
            return key == null || Digest.tells(key); // Only keys such as strings and numbers are hashed by value.
        }
        return undo.hasIndex() && !(log.references[undoAt - 1] instanceof Object[] many && many.length > 0);
    }

    /** Returns whether an entry covers one key of a map, or one element of a set. */
    private static boolean hasKey(Undo undo) {
        return undo.key != 0;
    }

    /** Returns the changed key. {@code undo.key} is its offset from the first value, or from the Undo if negative. */
    private @Nullable Object key(Undo undo, int first, int undoAt) {
        return log.references[undo.key > 0 ? first + undo.key : undoAt + undo.key];
    }

    // ---- finding the changed objects

    /** Reports the objects that the entries from a position on have changed, possibly with duplicates. */
    void changedSince(int from, ChangedObjects to, @Nullable BitSet skipped) {
        @Nullable Object[] references = log.references;
        long[] numbers = log.numbers;
        int undoAt = log.endPosition() - 1;
        int startAt = log.numbersDone() - 1;
        while (undoAt >= from) {
            long start = numbers[startAt];
            int first = EntryStack.firstReference(start);
            int firstNumber = EntryStack.firstNumber(start);
            Undo undo = (Undo) Objects.requireNonNull(references[undoAt]);
            if ((skipped != null && skipped.get(undoAt)) || isOfTransient(undo, first, undoAt)) {
                undo = EntryStack.NOTHING;
            }
            if (undo == ArrayLog.ELEMENT) {
                Object array = Objects.requireNonNull(references[undoAt - 1]);
                int index = (int) numbers[startAt - 1];
                to.changedElement(array, index);
            } else if (undo.isAboutState) { // Skips dropped entries, and those that are only bookkeeping.
                reportChanged(undo, first, undoAt, to);
            }
            undoAt = first - 1;
            startAt = firstNumber - 1;
        }
    }

    /** Reports the object that one entry has changed, through the callback for that kind of entry. */
    private void reportChanged(Undo undo, int first, int undoAt, ChangedObjects to) {
        @Nullable Object[] references = log.references;
        boolean hasValues = first != undoAt;
        Object changed = hasValues ? undo.changed(references[first], references[undoAt - 1]) : undo.changed(null, null);
        if (changed == null) {
            return;
        }
        if (changed instanceof UndoGroup group) { // A group of objects, as in a snapshot.
            to.copied(group);
        } else if (undo == ArrayLog.WHOLE) {
            to.copiedArray(changed, Objects.requireNonNull(references[first]));
        } else if (undo == TouchUndo.PART) {
            to.touched(changed);
        } else if (undo == TouchUndo.POSSIBLE_PART) {
            to.touchedUnknown(changed);
        } else if (hasKey(undo)) {
            to.changed(changed, key(undo, first, undoAt));
        } else {
            undo.report(changed, references[first], to);
        }
    }

    /** Returns the position of each object's oldest entry, among the entries from a position on. */
    Map<Object, Integer> oldestPositions(int from) {
        Map<Object, Integer> oldest = new IdentityHashMap<>();
        int undoAt = log.endPosition() - 1;
        int startAt = log.numbersDone() - 1;
        while (undoAt >= from) {
            long start = log.numbers[startAt];
            int first = EntryStack.firstReference(start);
            Undo undo = (Undo) Objects.requireNonNull(log.references[undoAt]);
            boolean hasValues = first != undoAt;
            Object changed = hasValues ? undo.changed(log.references[first], log.references[undoAt - 1]) : null;
            if (changed instanceof GraphSnapshot snapshot) {
                snapshot.forEach(each -> oldest.put(each, first));
            } else if (changed != null) {
                oldest.put(changed, first);
            }
            undoAt = first - 1;
            startAt = EntryStack.firstNumber(start) - 1;
        }
        return oldest;
    }

    /**
     * Returns the woven objects that the entries from a log position on refer to, including objects that were removed
     * from the state.
     */
    List<Object> wovenObjectsSince(int from) {
        List<Object> woven = new ArrayList<>();
        for (int i = from; i < log.endPosition(); i++) {
            Object reference = log.references[i];
            for (Object each : reference instanceof Object[] many ? many : new Object[] {reference}) {
                if (each instanceof Tracked) {
                    woven.add(each);
                }
            }
        }
        return woven;
    }
}
