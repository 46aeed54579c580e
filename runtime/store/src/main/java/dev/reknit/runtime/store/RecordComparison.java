package dev.reknit.runtime.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Compares the records of two copies of a journal whose histories do not distinguish them. They
 * may still have diverged, if one is a copy of the files or was restored by an earlier release. Needs no keys.
 */
final class RecordComparison {
    private RecordComparison() {}

    /**
     * Returns whether a journal and an older copy have the same records as far as they overlap.
     */
    static boolean agree(Folder one, Folder other) throws IOException {
        FileHeader ones = JournalRepair.typicalHeader(one);
        FileHeader others = JournalRepair.typicalHeader(other);
        if (ones == null || others == null) {
            return true;
        }
        if (ones.id() != others.id() || splitsSegmentOf(one, other) || splitsSegmentOf(other, one)) {
            return false;
        }
        if (Segments.in(other).get(0) > Collections.max(Segments.in(one))) {
            // The other journal begins after this one ends. So the other journal is a clone that has advanced further,
            // unless this store has lost its newest segments.
            return !JournalBounds.check(one).isEmpty();
        }
        for (long first : new TreeSet<>(Segments.in(one)).descendingSet()) {
            FileHeader header = JournalRepair.header(one, first);
            FileHeader same = JournalRepair.header(other, first);
            if (header != null && same != null && header.id() == ones.id()) {
                return haveSameRecords(one, header, other, same);
            }
        }
        return true;
    }

    /** Returns whether one journal starts a segment at a position that the other has within a segment. */
    private static boolean splitsSegmentOf(Folder one, Folder other) throws IOException {
        NavigableSet<Long> others = new TreeSet<>(Segments.in(other));
        long scanned = 0;
        for (long first : Segments.in(one)) {
            Long around = others.floor(first);
            if (around != null && around != first && around != scanned) {
                scanned = around;
                if (SegmentScan.of(other, around, 0, Reading.NOTHING).next() > first) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Compares two copies of a segment at the positions where both have an intact record. */
    private static boolean haveSameRecords(Folder one, FileHeader header, Folder other, FileHeader same)
            throws IOException {
        try (DataFile oneFile = one.open(header.file());
                DataFile otherFile = other.open(same.file())) {
            Frames ones = new Frames(oneFile, Math.min(oneFile.size(), header.extent()), header.id(), header.number());
            Frames others = new Frames(otherFile, Math.min(otherFile.size(), same.extent()), same.id(), same.number());
            boolean hasOther = others.nextIntact(Long.MAX_VALUE);
            while (ones.nextIntact(Long.MAX_VALUE)) {
                while (hasOther && others.nextSequence() < ones.nextSequence()) {
                    hasOther = others.nextIntact(Long.MAX_VALUE);
                }
                if (hasOther
                        && others.nextSequence() == ones.nextSequence()
                        && !(others.type() == Frame.CLOSED || isErased(ones, others) || isSame(ones, others))) {
                    return false;
                }
            }
            return true;
        }
    }

    /**
     * Returns whether a later copy of a segment has all records of an earlier one.
     *
     * @param first the number in the segment's name
     * @param allowsErasure whether a record may have been erased, or a clean-shutdown marker replaced
     */
    static boolean continues(DataFile earlier, DataFile later, long first, boolean allowsErasure) throws IOException {
        FileHeader header = FileHeader.read(earlier, FileHeader.Kind.SEGMENT, first);
        FileHeader same = FileHeader.read(later, FileHeader.Kind.SEGMENT, first);
        if (header == null || same == null || !header.equals(same.with(header.key(), header.check()))) {
            return false;
        }
        Frames before = new Frames(earlier, header.extent(), header.id(), first);
        Frames after = new Frames(later, header.extent(), header.id(), first);
        while (before.next()) {
            if (!after.next()) {
                return false;
            }
            // The earlier copy may end with a clean close that was not shipped before a takeover.
            boolean isExcused = allowsErasure && (before.type() == Frame.CLOSED || isErased(after, before));
            if (!isExcused && !isSame(after, before)) {
                return false;
            }
        }
        return true;
    }

    /** Implements {@link StoreFiles#lostBytes}. */
    static long lostBytes(DataFile segment, long end, DataFile copy, long copyEnd, long first) throws IOException {
        FileHeader header = FileHeader.read(segment, FileHeader.Kind.SEGMENT, first);
        FileHeader same = FileHeader.read(copy, FileHeader.Kind.SEGMENT, first);
        // The header of a segment that was missing has a new date, and possibly another extent.
        if (header == null
                || same == null
                || header.version() != same.version()
                || header.id() != same.id()
                || header.check() != same.check()
                || !header.key().equals(same.key())) {
            return 0;
        }
        Frames own = new Frames(segment, header.extent(), header.id(), first);
        Frames copied = new Frames(copy, same.extent(), same.id(), first);
        while (copied.next()) {
            if (!own.next() || !(own.isLost() || own.stored().equals(copied.stored()))) {
                return 0;
            }
        }
        return copied.nextOffset() == copyEnd && own.nextOffset() <= end ? copyEnd - own.nextOffset() : 0;
    }

    /** Returns whether a record may be the remains of another. An erasure replaces it with a mark, or shortens it. */
    private static boolean isErased(Frames later, Frames earlier) {
        return later.type() == Frame.CLOSED
                || (later.type() == earlier.type()
                        && later.stored().remaining() < earlier.stored().remaining());
    }

    /** An encrypted record is identified by its random nonce, which a change of the key preserves. */
    private static boolean isSame(Frames one, Frames other) {
        return identity(one.stored()).equals(identity(other.stored()));
    }

    private static ByteBuffer identity(ByteBuffer record) {
        boolean hasNonce = (Frame.form(record, record.position()) & Frame.ENCRYPTED) != 0
                && record.remaining() >= Frame.HEADER + FileCipher.NONCE;
        return hasNonce ? record.slice(record.position() + Frame.HEADER, FileCipher.NONCE) : record;
    }
}
