package dev.reknit.runtime.state;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Read-only queries over the complete entries of an {@link UndoLog}, from the newest to the oldest. An entry occupies a
 * range in each of two arrays. Its last reference is its {@link Undo}. Its last {@code long} is its start: the index of
 * its first reference in the high half, and of its first {@code long} in the low half. {@code log.mark()} is the end of
 * the newest entry.
 *
 * <p>Each scan walks backwards: the start of one entry is the end of the previous one. The private methods receive only
 * an entry's values, from {@code first} up to but excluding {@code end}, without its {@code Undo} and its start. The
 * values that this class reads directly are:
 *
 * <ul>
 *   <li>{@code FIELDS}: the old references, and then the object.
 *   <li>{@code ELEMENT}: the old reference and the array; the last {@code long} is the index.
 *   <li>{@code WHOLE}: the copy and the array.
 *   <li>{@code SNAPSHOT}: the snapshot.
 * </ul>
 */
final class LoggedEntries {
    private final EntryStack log;

    LoggedEntries(EntryStack log) {
        this.log = log;
    }

    /** Sums the hashes of the entries from a position on, so that their order does not matter. */
    long digestSince(int from) {
        long sum = 0;
        @Nullable Object[] references = log.references;
        long[] numbers = log.numbers;
        int end = log.mark();
        int endOfNumbers = log.numbersDone();
        while (end > from) {
            long start = numbers[endOfNumbers - 1];
            Undo undo = (Undo) Objects.requireNonNull(references[end - 1]);
            if (undo != EntryStack.NOTHING && !(undo instanceof TouchUndo)) {
                sum += digest(undo, (int) (start >>> 32), end - 1, (int) start, endOfNumbers - 1);
            }
            end = (int) (start >>> 32);
            endOfNumbers = (int) start;
        }
        return sum;
    }

    /** Hashes fields and collections separately; see {@link UndoLog#digestSince(int, int, Digests, WrittenValues)}. */
    void digestSince(int opened, int from, Digests into, @Nullable WrittenValues written) {
        long fields = 0;
        long collections = 0;
        boolean copied = false;
        @Nullable Object[] references = log.references;
        long[] numbers = log.numbers;
        int end = log.mark();
        int endOfNumbers = log.numbersDone();
        while (end > opened) {
            long start = numbers[endOfNumbers - 1];
            int first = (int) (start >>> 32);
            Undo undo = (Undo) Objects.requireNonNull(references[end - 1]);
            if (undo == SnapshotUndo.SNAPSHOT) {
                copied = true;
                if (written != null) {
                    ((GraphSnapshot) Objects.requireNonNull(references[first])).reportChanged(written);
                }
            } else if (end > from && undo != EntryStack.NOTHING) {
                if (undo.isOfFields) {
                    fields += digest(undo, first, end - 1, (int) start, endOfNumbers - 1);
                } else if (undo.isOfCollections) {
                    collections += digest(undo, first, end - 1, (int) start, endOfNumbers - 1);
                }
                if (written != null) {
                    reportWritten(undo, first, end - 1, endOfNumbers - 1, written);
                }
            }
            end = first;
            endOfNumbers = (int) start;
        }
        into.set(fields, copied ? 0 : Digests.known(collections));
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
            ArrayLog.report(Objects.requireNonNull(references[end - 1]), (int) log.numbers[endOfNumbers - 1], to);
        } else if (undo == ArrayLog.WHOLE) {
            ArrayLog.report(Objects.requireNonNull(references[end - 1]), Objects.requireNonNull(references[first]), to);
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

    /** Reports the objects that the entries from a position on have changed, possibly with duplicates. */
    void changedSince(int from, ChangedObjects to) {
        @Nullable Object[] references = log.references;
        long[] numbers = log.numbers;
        int end = log.mark();
        int endOfNumbers = log.numbersDone();
        while (end > from) {
            long start = numbers[endOfNumbers - 1];
            Undo undo = (Undo) Objects.requireNonNull(references[end - 1]);
            int first = (int) (start >>> 32);
            if (undo == ArrayLog.ELEMENT) {
                to.changedElement(Objects.requireNonNull(references[end - 2]), (int) numbers[endOfNumbers - 2]);
            } else if (undo.isAboutState) {
                reportChanged(undo, first, end - 1, to);
            }
            end = first;
            endOfNumbers = (int) start;
        }
    }

    /** Returns the position of each object's oldest entry, among the entries from a position on. */
    Map<Object, Integer> oldestPositions(int from) {
        Map<Object, Integer> oldest = new IdentityHashMap<>();
        for (int end = log.mark(), numbers = log.numbersDone(); end > from; ) {
            long start = log.numbers[numbers - 1];
            int first = EntryStack.references(start);
            Undo undo = (Undo) Objects.requireNonNull(log.references[end - 1]);
            Object changed = first == end - 1 ? null : undo.changed(log.references[first], log.references[end - 2]);
            if (changed instanceof GraphSnapshot snapshot) {
                snapshot.forEach(each -> oldest.put(each, first));
            } else if (changed != null) {
                oldest.put(changed, first);
            }
            end = first;
            numbers = EntryStack.numbers(start);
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

    /** Reports the object that one entry has changed, through the callback for that kind of entry. */
    private void reportChanged(Undo undo, int first, int end, ChangedObjects to) {
        @Nullable Object[] references = log.references;
        Object changed =
                undo.changed(first == end ? null : references[first], first == end ? null : references[end - 1]);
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
}
