package dev.reknit.runtime.state;

import java.util.Arrays;
import java.util.BitSet;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The entries of an {@link UndoLog}, the newest on top.
 *
 * <p>An entry consists of references, numbers (any {@code long} values, not the ids of parts), and an {@link Undo} that
 * interprets them:
 *
 * <pre>{@code
 * log.beginEntry(2, 1);     // reserves space; the only step that can run out of memory
 * log.put(list);
 * log.put(element);
 * log.put((long) index);
 * log.endEntry(REMOVED);    // the entry is now complete
 * list.superRemove(index);
 * }</pre>
 *
 * <p>The entries lie one after another in two arrays. The example adds {@code list, element, REMOVED} to
 * {@code references}, and {@code index, start} to {@code numbers}. The start says where the entry begins in both
 * arrays, and so where the previous one ends, which lets readers walk backwards. A <i>position</i> in the log is an
 * index into {@code references}.
 *
 * <p>Belongs to one thread. The memory is kept for the next call, up to {@value #MAX_RETAINED} references and as many
 * numbers.
 */
abstract class EntryStack {
    private static final int INITIAL_CAPACITY = 64;
    private static final int MAX_RETAINED = 1 << 14;

    // clear() runs before a lock is released, and must not run out of memory. So it allocates no new empty arrays.
    private static final @Nullable Object[] NO_REFERENCES = {};
    private static final long[] NO_NUMBERS = {};

    /** Up to this many references, entries are cleared one by one. */
    private static final int MAX_CLEARED_SINGLY = 32;

    /** The placeholder for a dropped entry. */
    static final Undo NOTHING = new Undo() {
        @Override
        protected void undo(UndoLog log) {}

        @Override
        protected boolean isAboutState() {
            return false;
        }

        @Override
        protected boolean isRedundant(UndoLog log, LogScope ending) {
            return true;
        }
    };

    private final LoggedEntries entries = new LoggedEntries(this);

    /** Null until the outermost call changes a table with mutable keys. */
    @Nullable
    TableChanges tableChanges;

    @Nullable
    Object[] references = NO_REFERENCES;

    long[] numbers = NO_NUMBERS;

    /** The cursor for writing or reading an entry: an index into {@link #references}. */
    private int referenceCursor;

    /** The same cursor, as an index into {@link #numbers}. */
    private int numberCursor;

    /** The end of the last complete entry in {@link #references}; the next field is its end in {@link #numbers}. */
    private int referencesDone;

    private int numbersDone;

    public final TableChanges tableChanges() {
        if (tableChanges == null) {
            tableChanges = new TableChanges();
        }
        return tableChanges;
    }

    // ---- writing

    /**
     * Begins an entry, discarding any entry that was begun but not ended.
     *
     * @param moreReferences the number of references that will be added
     * @param moreNumbers the number of numbers that will be added
     * @throws OutOfMemoryError if the log cannot grow; it is unchanged then
     */
    public final void beginEntry(int moreReferences, int moreNumbers) {
        referenceCursor = referencesDone;
        numberCursor = numbersDone;
        // Each array needs one more slot, for the Undo or the start.
        if (references.length - referenceCursor <= moreReferences) {
            references = Arrays.copyOf(references, grown(references.length, referenceCursor + moreReferences + 1));
        }
        if (numbers.length - numberCursor <= moreNumbers) {
            numbers = Arrays.copyOf(numbers, grown(numbers.length, numberCursor + moreNumbers + 1));
        }
    }

    private static int grown(int length, int least) {
        return Math.max(Math.max(INITIAL_CAPACITY, least), length + (length >> 1));
    }

    /** Adds a reference to the current entry. */
    public final void put(@Nullable Object reference) {
        references[referenceCursor++] = reference;
    }

    /** Adds a number to the current entry. */
    public final void put(long number) {
        numbers[numberCursor++] = number;
    }

    /** Ends the entry. Its last reference is the {@link Undo}; its last number packs its start in both arrays. */
    public final void endEntry(Undo undo) {
        if (references[referenceCursor] != undo) { // Often still there; see clearAllButUndos.
            references[referenceCursor] = undo;
        }
        referenceCursor++;
        numbers[numberCursor++] = (long) referencesDone << 32 | numbersDone;
        numbersDone = numberCursor;
        referencesDone = referenceCursor;
    }

    // ---- reading

    /**
     * Positions the cursors on the complete entry that ends just before these indexes.
     *
     * @return the start of the entry, to be decoded with {@link #firstReference} and {@link #firstNumber}
     */
    final long read(int endOfReferences, int endOfNumbers) {
        referenceCursor = endOfReferences;
        numberCursor = endOfNumbers;
        return takeNumber();
    }

    /** Returns the index of an entry's first reference, given its start. */
    static int firstReference(long start) {
        return (int) (start >>> 32);
    }

    /** Returns the index of an entry's first number, given its start. */
    static int firstNumber(long start) {
        return (int) start;
    }

    /** Reads the {@link Undo} with which the entry was ended. */
    final Undo takeUndo() {
        return (Undo) Objects.requireNonNull(takeReference());
    }

    /** Positions the cursors on the newest entry, and reads its {@link Undo}. */
    final Undo undoOfLast() {
        read(referencesDone, numbersDone);
        return takeUndo();
    }

    /** Reads the entry's next reference, in reverse order of writing. */
    public final @Nullable Object takeReference() {
        return references[--referenceCursor];
    }

    /** Reads the entry's next number, in reverse order of writing. */
    public final long takeNumber() {
        return numbers[--numberCursor];
    }

    /** Returns the value that {@link #takeNumber} will read. */
    final long peekNumber() {
        return numbers[numberCursor - 1];
    }

    /** Returns the value that {@link #takeReference} will read. */
    final @Nullable Object peekReference() {
        return references[referenceCursor - 1];
    }

    /** Returns the number that was read last. Just after {@link #read}, that is the start of the entry. */
    final long lastTakenNumber() {
        return numbers[numberCursor];
    }

    /** Returns whether exactly the values of the entry with this start have been read. */
    final boolean isAt(long start) {
        return referenceCursor == firstReference(start) && numberCursor == firstNumber(start);
    }

    // ---- removing

    /** Removes an entry. Unless it is the last, it leaves a gap: an entry without values, of the kind NOTHING. */
    final void drop(long start, int endOfReferences) {
        if (endOfReferences == referencesDone) {
            referencesDone = firstReference(start);
            numbersDone = firstNumber(start);
            Arrays.fill(references, referencesDone, endOfReferences, null);
        } else {
            references[endOfReferences - 1] = NOTHING;
            Arrays.fill(references, firstReference(start), endOfReferences - 1, null);
        }
    }

    /** Removes all entries. */
    final void clear() {

        if (tableChanges != null) {
            tableChanges = null;
        }
        // A short log is cleared entry by entry. A long one is filled with nulls, and so is an incomplete last entry.
        int clearedSingly = referencesDone <= MAX_CLEARED_SINGLY ? referencesDone : 0;
        clearAllButUndos(clearedSingly);
        int used = Math.max(referenceCursor, referencesDone);
        if (used > clearedSingly) {
            Arrays.fill(references, clearedSingly, used, null);
        }
        referenceCursor = 0;
        referencesDone = 0;
        numberCursor = 0;
        numbersDone = 0;
        if (references.length > MAX_RETAINED) {
            references = NO_REFERENCES;
        }
        if (numbers.length > MAX_RETAINED) {
            numbers = NO_NUMBERS;
        }
    }

    /**
     * Clears the entries, but leaves their {@link Undo} references in place. The next call usually has the same kinds
     * of entries at the same positions, and then need not store those references again. This matters because with G1,
     * storing a reference in an old array costs a fence.
     */
    private void clearAllButUndos(int endOfReferences) {
        int endOfNumbers = numbersDone;
        for (int end = endOfReferences; end > 0; ) {
            long start = numbers[endOfNumbers - 1];
            for (int i = firstReference(start); i < end - 1; i++) {
                references[i] = null;
            }
            end = firstReference(start);
            endOfNumbers = firstNumber(start);
        }
    }

    // ---- queries

    /** Returns the position at which the next entry begins. It is unrelated to the mark of a part. */
    public final int endPosition() {
        return referencesDone;
    }

    final int numbersDone() {
        return numbersDone;
    }

    /** Returns whether the log has no entries, and holds no reference to an application object. */
    final boolean isEmpty() {
        return referencesDone == 0 && Arrays.stream(references).allMatch(each -> each == null || each instanceof Undo);
    }

    /** Returns the number of references that fit without growing. */
    final int capacity() {
        return references.length;
    }

    /**
     * Computes separate hashes for fields and for collections, like {@link #digestSince(int)}. The hash for collections
     * is 0 (unknown) if any object was copied.
     *
     * @param opened the position at which the call's scope opened; its copies are considered from there
     * @param from the position from which entries are hashed
     * @param written receives the current values of the fields and arrays in these entries; may be null
     */
    public final void digestSince(int opened, int from, Digests into, @Nullable WrittenValues written) {
        entries.digestSince(opened, from, into, written);
    }

    /**
     * Returns a hash of the numbers, strings, dates and similar values in the entries. It is the same for the same
     * calls on the same state in any process, and independent of the order of the entries.
     *
     * @param from the position from which entries are hashed
     */
    public final long digestSince(int from) {
        return entries.digestSince(from);
    }

    /**
     * Enumerates the objects that the entries refer to, possibly with duplicates.
     *
     * @param from the position of the first entry to consider
     */
    public final void changedSince(int from, ChangedObjects to) {
        changedSince(from, to, /* skipped= */ null);
    }

    /** Like {@link #changedSince(int, ChangedObjects)}, but skips the entries whose Undo is at a given position. */
    final void changedSince(int from, ChangedObjects to, @Nullable BitSet skipped) {
        entries.changedSince(from, to, skipped);
    }
}
