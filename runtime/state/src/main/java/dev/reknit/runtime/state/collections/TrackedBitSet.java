package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.ChangeTracker;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.NewObjects;
import dev.reknit.runtime.state.ScopeSlot;
import dev.reknit.runtime.state.TrackedCollection;
import dev.reknit.runtime.state.Undo;
import dev.reknit.runtime.state.UndoLog;
import java.util.BitSet;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A {@link BitSet} that logs its changes. The bits stay in the superclass, since other sets read them from there. A
 * change logs one bit, a range of bits, or all words. A range can only be restored run by run, so a range that covers
 * much of the set is logged as all words.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class TrackedBitSet extends BitSet implements TrackedCollection, Marked {
    private static final long serialVersionUID = 1;

    private transient volatile long mark;
    private transient long creation = NewObjects.now();

    {
        long initialMark = UndoLog.initialMark(); // The initial mark; 0 unless created in a call on a durable object.
        if (initialMark != 0) {
            mark = initialMark;
        }
    }

    private static final Undo BIT = new BitUndo();
    private static final Undo RANGE = new RangeUndo();
    private static final Undo ALL = new AllUndo();

    private transient SpliceSource splices = new SpliceSource();

    /** Creates an empty set. */
    public TrackedBitSet() {}

    /** Creates an empty set with room for some bits. */
    public TrackedBitSet(int nbits) {
        super(nbits);
    }

    @Override
    public boolean get(int bitIndex) {
        ScopeSlot.beforeRead(this);
        return super.get(bitIndex);
    }

    @Override
    public BitSet get(int fromIndex, int toIndex) {
        ScopeSlot.beforeRead(this);
        return super.get(fromIndex, toIndex);
    }

    @Override
    public int nextSetBit(int fromIndex) {
        ScopeSlot.beforeRead(this);
        return super.nextSetBit(fromIndex);
    }

    @Override
    public int nextClearBit(int fromIndex) {
        ScopeSlot.beforeRead(this);
        return super.nextClearBit(fromIndex);
    }

    @Override
    public int previousSetBit(int fromIndex) {
        ScopeSlot.beforeRead(this);
        return super.previousSetBit(fromIndex);
    }

    @Override
    public int previousClearBit(int fromIndex) {
        ScopeSlot.beforeRead(this);
        return super.previousClearBit(fromIndex);
    }

    @Override
    public int length() {
        ScopeSlot.beforeRead(this);
        return super.length();
    }

    @Override
    public int cardinality() {
        ScopeSlot.beforeRead(this);
        return super.cardinality();
    }

    @Override
    public boolean isEmpty() {
        ScopeSlot.beforeRead(this);
        return super.isEmpty();
    }

    @Override
    public boolean intersects(BitSet set) {
        ScopeSlot.beforeRead(this);
        return super.intersects(set);
    }

    @Override
    public byte[] toByteArray() {
        ScopeSlot.beforeRead(this);
        return super.toByteArray();
    }

    @Override
    public long[] toLongArray() {
        ScopeSlot.beforeRead(this);
        return super.toLongArray();
    }

    @Override
    public IntStream stream() {
        ScopeSlot.beforeRead(this);
        return super.stream();
    }

    @Override
    public boolean equals(@Nullable Object o) {
        ScopeSlot.beforeRead(this);
        return super.equals(o);
    }

    @Override
    public int hashCode() {
        ScopeSlot.beforeRead(this);
        return super.hashCode();
    }

    @Override
    public String toString() {
        ScopeSlot.beforeRead(this);
        return super.toString();
    }

    @Override
    public void set(int bitIndex) {
        UndoLog log = save(bitIndex);
        super.set(bitIndex);
        reportWrite(log, bitIndex, bitIndex);
    }

    @Override
    public void clear(int bitIndex) {
        UndoLog log = save(bitIndex);
        super.clear(bitIndex);
        reportWrite(log, bitIndex, bitIndex);
    }

    @Override
    public void flip(int bitIndex) {
        UndoLog log = save(bitIndex);
        super.flip(bitIndex);
        reportWrite(log, bitIndex, bitIndex);
    }

    private @Nullable UndoLog save(int bitIndex) {
        UndoLog log = UndoLog.current(this);
        if (log != null && bitIndex >= 0 && NewObjects.logs(this, log)) {
            log.beginEntry(1, 2);
            log.put(this);
            log.put((long) bitIndex);
            log.put(super.get(bitIndex) ? 1L : 0L);
            log.endChange(BIT);
        }
        return log;
    }

    @Override
    public void set(int fromIndex, int toIndex) {
        UndoLog log = save(fromIndex, toIndex);
        super.set(fromIndex, toIndex);
        reportWrite(log, fromIndex, toIndex - 1);
    }

    @Override
    public void clear(int fromIndex, int toIndex) {
        UndoLog log = save(fromIndex, toIndex);
        super.clear(fromIndex, toIndex);
        reportWrite(log, fromIndex, toIndex - 1);
    }

    @Override
    public void flip(int fromIndex, int toIndex) {
        UndoLog log = save(fromIndex, toIndex);
        super.flip(fromIndex, toIndex);
        reportWrite(log, fromIndex, toIndex - 1);
    }

    private @Nullable UndoLog save(int fromIndex, int toIndex) {
        UndoLog log = UndoLog.current(this);
        if (log == null || fromIndex < 0 || toIndex <= fromIndex) {
            return log;
        }
        if (toIndex - fromIndex >= super.length() >> 5) { // At least 1/32 of the set.
            return saveAll(log);
        }
        if (NewObjects.logs(this, log)) {
            log.beginEntry(2, 2);
            log.put(this);
            log.put(super.get(fromIndex, toIndex));
            log.put((long) fromIndex);
            log.put((long) toIndex);
            log.endChange(RANGE);
        }
        return log;
    }

    @Override
    public void clear() {
        UndoLog log = saveAll(UndoLog.current(this));
        super.clear();
        reportWrite(log);
    }

    @Override
    public void and(BitSet set) {
        UndoLog log = saveAll(UndoLog.current(this));
        super.and(set);
        reportWrite(log);
    }

    @Override
    public void or(BitSet set) {
        UndoLog log = saveAll(UndoLog.current(this));
        super.or(set);
        reportWrite(log);
    }

    @Override
    public void xor(BitSet set) {
        UndoLog log = saveAll(UndoLog.current(this));
        super.xor(set);
        reportWrite(log);
    }

    @Override
    public void andNot(BitSet set) {
        UndoLog log = saveAll(UndoLog.current(this));
        super.andNot(set);
        reportWrite(log);
    }

    private @Nullable UndoLog saveAll(@Nullable UndoLog log) {
        if (log != null && NewObjects.logs(this, log)) {
            log.beginEntry(2, 0);
            log.put(this);
            log.put(toLongArray());
            log.endChange(ALL);
        }
        return log;
    }

    /** Reports a completed change to the {@link SpliceRecorder}, and to the change tracker if no scope is open. */
    private void reportWrite(@Nullable UndoLog log) {
        splices.reportChangeAtUnknownIndex();
        notifyTracker(log);
    }

    /** Reports a completed change of the bits from {@code first} to {@code last}, inclusive. */
    private void reportWrite(@Nullable UndoLog log, int first, int last) {
        SpliceRecorder recorder = splices.recorder;
        if (recorder != null) {
            // The recorder counts 64-bit words. Record the overwritten ones, then those gained or lost at the end.
            int before = recorder.size();
            int now = wordCount();
            int kept = Math.min(before, now);
            int from = first / Long.SIZE;
            int count = Math.min(kept, last / Long.SIZE + 1) - from;
            if (count > 0) {
                recorder.record(from, count, count);
            }
            recorder.record(kept, before - kept, now - kept);
        }
        notifyTracker(log);
    }

    SpliceSource splices() {
        return splices;
    }

    /** Returns the length of {@link #toLongArray}. */
    int wordCount() {
        return Integer.divideUnsigned(super.length() + Long.SIZE - 1, Long.SIZE); // The sum may overflow.
    }

    long word(int index) {
        long word = 0;
        for (int bit = 0; bit < Long.SIZE; bit++) {
            word |= (super.get(index * Long.SIZE + bit) ? 1L : 0L) << bit;
        }
        return word;
    }

    private void notifyTracker(@Nullable UndoLog log) {
        if (log == null && mark < 0) { // A negative mark means watched.
            ChangeTracker.written(this);
        }
    }

    // ---- the mark

    @Override
    public long reknit$birth() {
        return creation;
    }

    @Override
    public long reknit$mark() {
        return mark;
    }

    @Override
    public void reknit$mark(long now) {
        mark = now;
    }

    @Override
    public Object clone() {
        ScopeSlot.beforeRead(this);
        TrackedBitSet copy = (TrackedBitSet) super.clone();
        copy.splices = new SpliceSource();
        copy.mark = UndoLog.initialMark();
        copy.creation = NewObjects.now();
        return copy;
    }

    private Object writeReplace() {
        BitSet plain = new BitSet();
        plain.or(this);
        return plain;
    }

    private static final class BitUndo extends CollectionUndo {
        @Override
        protected @Nullable Undo repeatsAs() {
            return this;
        }

        @Override
        protected @Nullable Object location(UndoLog log) {
            log.takeNumber(); // The old bit.
            return log.takeNumber();
        }

        @Override
        protected void undo(UndoLog log) {
            boolean bit = log.takeNumber() != 0;
            int index = (int) log.takeNumber();
            ((BitSet) Objects.requireNonNull(log.takeReference())).set(index, bit);
        }

        @Override
        public String toString() {
            return "a bit of a BitSet";
        }
    }

    private static final class RangeUndo extends CollectionUndo {
        @Override
        protected void undo(UndoLog log) {
            int to = (int) log.takeNumber();
            int from = (int) log.takeNumber();
            BitSet range = (BitSet) Objects.requireNonNull(log.takeReference());
            BitSet set = (BitSet) Objects.requireNonNull(log.takeReference());
            set.clear(from, to);
            for (int i = range.nextSetBit(0); i >= 0; ) {
                int end = range.nextClearBit(i);
                set.set(from + i, from + end);
                i = range.nextSetBit(end);
            }
        }

        @Override
        public String toString() {
            return "bits of a BitSet";
        }
    }

    private static final class AllUndo extends CollectionUndo {
        @Override
        protected void undo(UndoLog log) {
            long[] words = (long[]) Objects.requireNonNull(log.takeReference());
            BitSet set = (BitSet) Objects.requireNonNull(log.takeReference());
            set.clear();
            set.or(BitSet.valueOf(words));
        }

        @Override
        public String toString() {
            return "the bits of a BitSet";
        }
    }
}
