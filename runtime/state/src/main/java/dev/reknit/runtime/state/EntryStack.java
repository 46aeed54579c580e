package dev.reknit.runtime.state;

import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The entries of an {@link UndoLog}, the newest on top.
 *
 * <p>An entry is references and numbers, and an {@link Undo} that knows what they mean:
 *
 * <pre>{@code
 * log.begin(2, 1);          // reserves; all that can fail for want of memory fails here
 * log.put(list);
 * log.put(element);
 * log.put((long) index);
 * log.end(REMOVED);         // from here on the entry counts
 * list.superRemove(index);
 * }</pre>
 *
 * <p>Belongs to one thread. The memory is kept for the next call, up to {@value #KEPT} references and as many numbers.
 */
abstract class EntryStack {
    private static final int FIRST = 64;
    private static final int KEPT = 1 << 14;

    /** Up to so many references, entries are cleared one by one. */
    private static final int FEW = 32;

    /** In the place of an entry that was dropped. */
    static final Undo NOTHING = new Undo() {
        @Override
        protected void undo(UndoLog log) {}

        @Override
        protected boolean isAboutState() {
            return false;
        }

        @Override
        boolean isNeedless(UndoLog log, LogScope ending) {
            return true;
        }
    };

    private final LoggedEntries entries = new LoggedEntries(this);

    @Nullable
    Object[] references = new @Nullable Object[0];

    long[] numbers = new long[0];

    /** Up to where an entry was put in, or is to be taken out. */
    private int referenceCount;

    private int numberCount;

    /** Up to where there are whole entries. */
    private int referencesDone;

    private int numbersDone;

    // ---- writing

    /**
     * Begins an entry, in place of one that was begun and not ended.
     *
     * @param moreReferences how many references will be put in
     * @param moreNumbers how many numbers
     * @throws OutOfMemoryError if there is no room; the log is as it was
     */
    public final void begin(int moreReferences, int moreNumbers) {
        referenceCount = referencesDone;
        numberCount = numbersDone;
        if (references.length - referenceCount <= moreReferences) {
            references = Arrays.copyOf(references, grown(references.length, referenceCount + moreReferences + 1));
        }
        if (numbers.length - numberCount <= moreNumbers) {
            numbers = Arrays.copyOf(numbers, grown(numbers.length, numberCount + moreNumbers + 1));
        }
    }

    private static int grown(int length, int least) {
        return Math.max(Math.max(FIRST, least), length + (length >> 1));
    }

    /** Puts in a reference. */
    public final void put(@Nullable Object reference) {
        references[referenceCount++] = reference;
    }

    /** Puts in a number. */
    public final void put(long number) {
        numbers[numberCount++] = number;
    }

    /** Ends the entry. */
    public final void end(Undo how) {
        if (references[referenceCount] != how) {
            references[referenceCount] = how;
        }
        referenceCount++;
        numbers[numberCount++] = (long) referencesDone << 32 | numbersDone;
        numbersDone = numberCount;
        referencesDone = referenceCount;
    }

    // ---- taking out

    /**
     * Turns to the whole entry that ends at these counts.
     *
     * @return where it starts: {@link #references} and {@link #numbers}
     */
    final long read(int toReferences, int toNumbers) {
        referenceCount = toReferences;
        numberCount = toNumbers;
        return takeNumber();
    }

    static int references(long start) {
        return (int) (start >>> 32);
    }

    static int numbers(long start) {
        return (int) start;
    }

    /** Takes what the entry ended with. */
    final Undo takeHow() {
        return (Undo) Objects.requireNonNull(takeReference());
    }

    /** Takes the reference that was put in last. */
    public final @Nullable Object takeReference() {
        return references[--referenceCount];
    }

    /** Takes the number that was put in last. */
    public final long takeNumber() {
        return numbers[--numberCount];
    }

    /** Takes away an entry; one that is not the last leaves a place that nobody has use for. */
    final void drop(long start, int toReferences) {
        if (toReferences == referencesDone) {
            referencesDone = references(start);
            numbersDone = numbers(start);
            Arrays.fill(references, referencesDone, toReferences, null);
        } else {
            references[toReferences - 1] = NOTHING;
            Arrays.fill(references, references(start), toReferences - 1, null);
        }
    }

    /** Takes away all. */
    final void clear() {
        int kept = referencesDone <= FEW ? referencesDone : 0;
        clearAllButKinds(kept);
        int used = Math.max(referenceCount, referencesDone);
        if (used > kept) {
            Arrays.fill(references, kept, used, null);
        }
        referenceCount = 0;
        referencesDone = 0;
        numberCount = 0;
        numbersDone = 0;
        if (references.length > KEPT) {
            references = new @Nullable Object[0];
        }
        if (numbers.length > KEPT) {
            numbers = new long[0];
        }
    }

    /**
     * The next call mostly has entries of the same kinds in the same places, and need not store them again: with G1, to store a reference in an old
     * array costs a fence.
     */
    private void clearAllButKinds(int toReferences) {
        int endOfNumbers = numbersDone;
        for (int end = toReferences; end > 0; ) {
            long start = numbers[endOfNumbers - 1];
            for (int i = references(start); i < end - 1; i++) {
                references[i] = null;
            }
            end = references(start);
            endOfNumbers = numbers(start);
        }
    }

    // ---- looking at what was logged

    /** Where the entries begin that are made from now on. */
    public final int mark() {
        return referencesDone;
    }

    final int numbersDone() {
        return numbersDone;
    }

    /** Whether it has no entry and refers to nothing of the program. */
    final boolean isEmpty() {
        return referencesDone == 0 && Arrays.stream(references).allMatch(each -> each == null || each instanceof Undo);
    }

    /** How many references it has room for. */
    final int capacity() {
        return references.length;
    }

    /**
     * Hashes of what entries say, as {@link #digestSince(int)}, of fields and of collections. That of collections is 0, for unknown, if anything
     * was copied.
     *
     * @param opened a mark; what was copied from there on counts
     * @param from a mark; entries from there on count
     * @param written is told what the fields and arrays hold now that these entries are about; null if nobody wants to know
     */
    public final void digestSince(int opened, int from, Digests into, @Nullable WrittenValues written) {
        entries.digestSince(opened, from, into, written);
    }

    /**
     * A hash of what entries say that are numbers, texts, dates and the like; the same for the same calls on the same state in any
     * process. The order of the entries does not matter.
     *
     * @param from a mark; entries from there on count
     */
    public final long digestSince(int from) {
        return entries.digestSince(from);
    }

    /**
     * Tells which objects entries are about, some more than once.
     *
     * @param from a mark; entries from there on count
     */
    public final void changedSince(int from, ChangedObjects to) {
        entries.changedSince(from, to);
    }
}
