package dev.reknit.runtime.state;

import java.util.ArrayList;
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
 * scan walks from the newest entry, which ends at {@code log.mark()}, to the oldest. The private methods receive only
 * an entry's values, from {@code first} up to but excluding {@code end}. The values that this class reads directly are:
 *
 * <ul>
 *   <li>{@code FIELDS}: the old references, and then the object.
 *   <li>{@code ELEMENT}: the old reference and the array; the last number is the index.
 *   <li>{@code WHOLE}: the copy and the array.
 *   <li>{@code SNAPSHOT}: the snapshot.
 * </ul>
 */
final class LoggedEntries {
    private final EntryStack log;

    LoggedEntries(EntryStack log) {
        this.log = log;
    }

    // ---- hashing

    /** Sums the hashes of the entries from a position on, so that their order does not matter. */
    long digestSince(int from) {
        long sum = 0;
        @Nullable Object[] references = log.references;
        long[] numbers = log.numbers;
        int end = log.mark();
        int endOfNumbers = log.numbersDone();
        while (end > from) {
            long start = numbers[endOfNumbers - 1];
            int first = EntryStack.firstReference(start);
            int firstNumber = EntryStack.firstNumber(start);
            Undo undo = (Undo) Objects.requireNonNull(references[end - 1]);
            if (undo != EntryStack.NOTHING && !(undo instanceof TouchUndo)) {
                sum += digest(undo, first, end - 1, firstNumber, endOfNumbers - 1);
            }
            end = first;
            endOfNumbers = firstNumber;
        }
        return sum;
    }

    /** Hashes fields and collections separately; see {@link UndoLog#digestSince(int, int, Digests, WrittenValues)}. */
    void digestSince(int opened, int from, Digests into, @Nullable WrittenValues written) {
        long fields = 0;
        long collections = 0;
        boolean hasSnapshot = false;
        @Nullable Object[] references = log.references;
        long[] numbers = log.numbers;
        int end = log.mark();
        int endOfNumbers = log.numbersDone();
        while (end > opened) {
            long start = numbers[endOfNumbers - 1];
            int first = EntryStack.firstReference(start);
            int firstNumber = EntryStack.firstNumber(start);
            Undo undo = (Undo) Objects.requireNonNull(references[end - 1]);
            if (undo == SnapshotUndo.SNAPSHOT) {
                hasSnapshot = true;
                if (written != null) {
                    ((GraphSnapshot) Objects.requireNonNull(references[first])).reportChanged(written);
                }
            } else if (end > from && undo != EntryStack.NOTHING) {
                if (undo.isOfFields) {
                    fields += digest(undo, first, end - 1, firstNumber, endOfNumbers - 1);
                } else if (undo.isOfCollections) {
                    collections += digest(undo, first, end - 1, firstNumber, endOfNumbers - 1);
                }
                if (written != null) {
                    reportWritten(undo, first, end - 1, endOfNumbers - 1, written);
                }
            }
            end = first;
            endOfNumbers = firstNumber;
        }
        into.set(fields, hasSnapshot ? 0 : Digests.known(collections)); // 0 means unknown.
    }

    /** Hashes one entry, without the trailing numbers that its {@code Undo} excludes from the hash. */
    private long digest(Undo undo, int first, int end, int firstNumber, int endOfNumbers) {
        @Nullable Object[] references = log.references;
        long digest = 0;
        int endOfValues = undo.endsWithHolder ? end - 1 : end;
        for (int i = first; i < endOfValues; i++) {
            digest = Digest.mix(digest, Digest.of(references[i]));
        }
        if (undo.endsWithHolder) {
            digest = Digest.mix(digest, Digest.ofHolder(references[endOfValues]));
        }
        int endOfState = endOfNumbers - undo.unhashedNumbers;
        for (int i = firstNumber; i < endOfState; i++) {
            digest = Digest.mix(digest, log.numbers[i]);
        }
        return Digest.mix(1, digest);
    }

    /** Reports the locations that one entry has logged, so that their new values can be hashed. */
    private void reportWritten(Undo undo, int first, int end, int endOfNumbers, WrittenValues to) {
        @Nullable Object[] references = log.references;
        if (undo == FieldsUndo.FIELDS) {
            to.fields(Objects.requireNonNull(references[end - 1]), references, first, end - 1);
        } else if (undo == ArrayLog.ELEMENT) {
            Object array = Objects.requireNonNull(references[end - 1]);
            int index = (int) log.numbers[endOfNumbers - 1];
            ArrayLog.report(array, index, to);
        } else if (undo == ArrayLog.WHOLE) {
            Object array = Objects.requireNonNull(references[end - 1]);
            Object copy = Objects.requireNonNull(references[first]);
            ArrayLog.report(array, copy, to);
        } else if (to.isWhole() && undo.isAboutState && !hashIdentifiesPosition(undo, first, end)) {
            to.passedOver(); // No hash covers this change.
        }
    }

    /**
     * Returns whether an entry's hash identifies the changed position in a collection. That is not the case for an
     * entry with many elements, any of which may have been removed or moved.
     */
    private boolean hashIdentifiesPosition(Undo undo, int first, int end) {
        if (!undo.isOfCollections) {
            return false;
        }
        if (undo.key != 0) {
            Object key = key(undo, first, end);
            return key == null || Digest.tells(key);
        }
        return undo.hasIndex() && !(log.references[end - 1] instanceof Object[] many && many.length > 0);
    }

    /** Returns the changed key. A negative {@code undo.key} counts from the entry's end; 0 means that it has none. */
    private @Nullable Object key(Undo undo, int first, int end) {
        return log.references[undo.key > 0 ? first + undo.key : end + undo.key];
    }

    // ---- finding the changed objects

    /** Reports the objects that the entries from a position on have changed, possibly with duplicates. */
    void changedSince(int from, ChangedObjects to) {
        @Nullable Object[] references = log.references;
        long[] numbers = log.numbers;
        int end = log.mark();
        int endOfNumbers = log.numbersDone();
        while (end > from) {
            long start = numbers[endOfNumbers - 1];
            int first = EntryStack.firstReference(start);
            int firstNumber = EntryStack.firstNumber(start);
            Undo undo = (Undo) Objects.requireNonNull(references[end - 1]);
            if (undo == ArrayLog.ELEMENT) {
                Object array = Objects.requireNonNull(references[end - 2]);
                int index = (int) numbers[endOfNumbers - 2];
                to.changedElement(array, index);
            } else if (undo.isAboutState) {
                reportChanged(undo, first, end - 1, to);
            }
            end = first;
            endOfNumbers = firstNumber;
        }
    }

    /** Reports the object that one entry has changed, through the callback for that kind of entry. */
    private void reportChanged(Undo undo, int first, int end, ChangedObjects to) {
        @Nullable Object[] references = log.references;
        Object changed = first == end ? undo.changed(null, null) : undo.changed(references[first], references[end - 1]);
        if (changed == null) {
            return;
        }
        if (changed instanceof Several several) {
            to.copied(several);
        } else if (undo == ArrayLog.WHOLE) {
            to.copiedArray(changed, Objects.requireNonNull(references[first]));
        } else if (undo == TouchUndo.PART) {
            to.touched(changed);
        } else if (undo == TouchUndo.POSSIBLE_PART) {
            to.touchedUnknown();
        } else if (undo.key != 0) {
            to.changed(changed, key(undo, first, end));
        } else {
            to.changed(changed);
        }
    }

    /** Returns the position of each object's oldest entry, among the entries from a position on. */
    Map<Object, Integer> oldestPositions(int from) {
        Map<Object, Integer> oldest = new IdentityHashMap<>();
        int end = log.mark();
        int endOfNumbers = log.numbersDone();
        while (end > from) {
            long start = log.numbers[endOfNumbers - 1];
            int first = EntryStack.firstReference(start);
            Undo undo = (Undo) Objects.requireNonNull(log.references[end - 1]);
            boolean hasValues = first != end - 1;
            Object changed = hasValues ? undo.changed(log.references[first], log.references[end - 2]) : null;
            if (changed instanceof GraphSnapshot snapshot) {
                snapshot.forEach(each -> oldest.put(each, first));
            } else if (changed != null) {
                oldest.put(changed, first);
            }
            end = first;
            endOfNumbers = EntryStack.firstNumber(start);
        }
        return oldest;
    }

    /**
     * Returns the woven objects that the entries from a log position on refer to, including objects that were removed
     * from the state.
     */
    List<Object> holders(int from) {
        List<Object> holders = new ArrayList<>();
        for (int i = from; i < log.mark(); i++) {
            Object reference = log.references[i];
            for (Object each : reference instanceof Object[] many ? many : new Object[] {reference}) {
                if (each instanceof Tracked) {
                    holders.add(each);
                }
            }
        }
        return holders;
    }
}
