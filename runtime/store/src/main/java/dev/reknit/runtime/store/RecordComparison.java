package dev.reknit.runtime.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Compares the records of two copies of a journal. The recorded histories of the copies may be equal although they have
 * diverged, if one is a copy of the files or was restored by an earlier release. Needs no keys.
 *
 * <p>A record of the type {@link Frame#CLOSED} has no data. It marks a clean shutdown, or takes the place of a record
 * that was erased, or that a repair has found to be lost.
 */
final class RecordComparison {
    private RecordComparison() {}

    /** Returns whether a journal and an older copy have the same records as far as they overlap. */
    static boolean agree(Folder journal, Folder copy) throws IOException {
        // These headers have the id of each journal.
        FileHeader ofJournal = JournalRepair.typicalHeader(journal);
        FileHeader ofCopy = JournalRepair.typicalHeader(copy);
        if (ofJournal == null || ofCopy == null) {
            return true;
        }
        if (ofJournal.id() != ofCopy.id() || splitsSegmentOf(journal, copy) || splitsSegmentOf(copy, journal)) {
            return false;
        }
        boolean copyBeginsAfterJournal = Segments.in(copy).get(0) > Collections.max(Segments.in(journal));
        if (copyBeginsAfterJournal) {
            // An older copy is ahead only if the journal has lost segments. Otherwise it is a clone that has gone on.
            boolean hasLostSegments = !JournalBounds.check(journal).isEmpty();
            return hasLostSegments;
        }
        // Copies that have diverged differ from then on, so it suffices to compare the newest segment that both have.
        for (long first : new TreeSet<>(Segments.in(journal)).descendingSet()) {
            FileHeader header = JournalRepair.header(journal, first);
            FileHeader copyHeader = JournalRepair.header(copy, first);
            if (header != null && copyHeader != null && header.id() == ofJournal.id()) {
                return haveSameRecords(journal, header, copy, copyHeader);
            }
        }
        return true;
    }

    /** Returns whether one journal starts a segment at a position that the other has within a segment. */
    private static boolean splitsSegmentOf(Folder one, Folder other) throws IOException {
        NavigableSet<Long> otherStarts = new TreeSet<>(Segments.in(other));
        // The starts ascend, so a segment that ends before one of them need not be scanned again for the next.
        long lastScanned = 0;
        for (long start : Segments.in(one)) {
            Long preceding = otherStarts.floor(start);
            if (preceding != null && preceding != start && preceding != lastScanned) {
                lastScanned = preceding;
                if (SegmentScan.of(other, preceding, 0, RecordSelection.NOTHING).next() > start) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Compares a segment with its older copy, at the positions where both have an intact record. */
    private static boolean haveSameRecords(Folder journal, FileHeader header, Folder copy, FileHeader copyHeader)
            throws IOException {
        try (DataFile file = journal.open(header.file());
                DataFile copyFile = copy.open(copyHeader.file())) {
            Frames own = framesOf(file, header);
            Frames copied = framesOf(copyFile, copyHeader);
            boolean copyHasRecord = copied.nextIntact(Long.MAX_VALUE);
            while (own.nextIntact(Long.MAX_VALUE)) {
                while (copyHasRecord && copied.nextSequence() < own.nextSequence()) {
                    copyHasRecord = copied.nextIntact(Long.MAX_VALUE);
                }
                boolean isInBoth = copyHasRecord && copied.nextSequence() == own.nextSequence();
                // A record without data in the copy contradicts nothing.
                if (isInBoth && copied.type() != Frame.CLOSED && !isErased(own, copied) && !isSame(own, copied)) {
                    return false;
                }
            }
            return true;
        }
    }

    private static Frames framesOf(DataFile segment, FileHeader header) throws IOException {
        return new Frames(segment, Math.min(segment.size(), header.extent()), header.id(), header.number());
    }

    /**
     * Returns whether a later copy of a segment has all records of an earlier one.
     *
     * @param first the number in the segment's name
     * @param allowsErasure whether a record may have been erased, or a clean-shutdown marker replaced
     */
    static boolean continues(DataFile earlier, DataFile later, long first, boolean allowsErasure) throws IOException {
        FileHeader header = FileHeader.read(earlier, FileHeader.Kind.SEGMENT, first);
        FileHeader laterHeader = FileHeader.read(later, FileHeader.Kind.SEGMENT, first);
        // The headers must be equal, except for the two fields that a change of the encryption key rewrites.
        if (header == null || laterHeader == null || !header.equals(laterHeader.with(header.key(), header.check()))) {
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

    /**
     * Returns by how many bytes a repair has shortened the part of a segment that an earlier copy covers, by replacing
     * lost records with placeholders. Returns 0 unless each record of the copy is either unchanged or replaced in that
     * way.
     *
     * @param end the end of the segment's durable records
     * @param copyEnd the number of bytes that were copied
     */
    static long lostBytes(DataFile segment, long end, DataFile copy, long copyEnd, long first) throws IOException {
        FileHeader header = FileHeader.read(segment, FileHeader.Kind.SEGMENT, first);
        FileHeader copyHeader = FileHeader.read(copy, FileHeader.Kind.SEGMENT, first);
        // The header of a segment that was missing has a new date, and possibly another extent.
        if (header == null
                || copyHeader == null
                || header.version() != copyHeader.version()
                || header.id() != copyHeader.id()
                || header.check() != copyHeader.check()
                || !header.key().equals(copyHeader.key())) {
            return 0;
        }
        Frames own = new Frames(segment, header.extent(), header.id(), first);
        Frames copied = new Frames(copy, copyHeader.extent(), copyHeader.id(), first);
        while (copied.next()) {
            if (!own.next() || !(own.isLost() || own.stored().equals(copied.stored()))) {
                return 0;
            }
        }
        // Both cursors have passed the same positions, so the difference of their offsets is the loss.
        boolean hasComparedWholeCopy = copied.nextOffset() == copyEnd;
        return hasComparedWholeCopy && own.nextOffset() <= end ? copyEnd - own.nextOffset() : 0;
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
