package dev.reknit.runtime.store;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The result of scanning one segment.
 *
 * @param first the number in its name
 * @param header null if it is invalid
 * @param next the number after that of the last valid record
 * @param lastBatch the start offset of that record's batch
 * @param end the offset after that record
 * @param closed whether that record is the mark of a cleanly closed log
 * @param flaw the problem found, or null
 */
record SegmentScan(
        long first,
        @Nullable FileHeader header,
        long next,
        long lastBatch,
        long end,
        boolean closed,
        @Nullable Flaw flaw,
        SegmentOffsets offsets) {
    /**
     * Scans a segment.
     *
     * @param first the number in its name
     * @param following the first number of the next segment, or 0 if this is the last
     * @param recordSelection selects the records to read
     */
    static SegmentScan of(Folder folder, long first, long following, RecordSelection recordSelection)
            throws IOException {
        String name = Segments.name(first);
        try (DataFile file = folder.open(name)) {
            FileHeader header = FileHeader.read(file, FileHeader.Kind.SEGMENT, first);
            if (header == null) {
                String flaw = "" + FileHeader.flaw(file, FileHeader.Kind.SEGMENT, first);
                return new SegmentScan(
                        first, null, first, 0, 0, false, Flaw.damaged(name, 0, flaw), new SegmentOffsets(first));
            }
            long size = Math.min(file.size(), header.extent());
            SegmentScan scan = of(header, new Frames(file, size, header.id(), first), following, recordSelection);
            return size == header.extent()
                    ? scan
                    : scan.with(Flaw.damaged(name, size, "the file ends here, its header says at " + header.extent()));
        }
    }

    private static SegmentScan of(FileHeader header, Frames frames, long following, RecordSelection recordSelection)
            throws IOException {
        String name = header.file();
        Contents contents = new Contents(header, recordSelection.secrets());
        SegmentOffsets offsets = new SegmentOffsets(header.number());
        boolean closed = false;
        long lastBatch = FileHeader.BYTES;
        long offset = lastBatch;
        while ((following == 0 || frames.nextSequence() < following) && frames.next()) {
            closed = frames.type() == Frame.CLOSED;
            long sequence = frames.nextSequence() - 1;
            if (closed && frames.isLost()) {
                offsets.addLost(sequence);
            }
            try {
                if (!closed && sequence >= recordSelection.from()) {
                    recordSelection.reader().read(sequence, frames.type(), frames.data(contents));
                }
            } catch (Contents.AlteredException e) {
                Flaw altered = Flaw.damaged(name, offset, "" + e.getMessage());
                return new SegmentScan(header.number(), header, sequence, lastBatch, offset, false, altered, offsets);
            }
            lastBatch = frames.beginsBatch() ? offset : lastBatch;
            offsets.add((int) (frames.nextOffset() - offset));
            offset = frames.nextOffset();
        }
        Flaw flaw = following == 0 ? frames.rest(name) : missing(name, frames, following);
        return new SegmentScan(
                header.number(), header, frames.nextSequence(), lastBatch, offset, closed, flaw, offsets);
    }

    private static @Nullable Flaw missing(String name, Frames frames, long following) {
        return frames.nextSequence() == following
                ? null
                : Flaw.damaged(
                        name,
                        frames.nextOffset(),
                        "record " + frames.nextSequence() + " is not valid, and all before record " + following
                                + " were durable");
    }

    /** Returns this scan, marked as damaged if its segment and the previous one belong to different logs. */
    SegmentScan after(SegmentScan before) {
        boolean other = header != null && before.header != null && header.id() != before.header.id();
        return other
                ? with(Flaw.damaged(name(), 0, "this segment belongs to a different journal than the one before it"))
                : this;
    }

    private SegmentScan with(Flaw other) {
        return new SegmentScan(first, header, next, lastBatch, end, closed, other, offsets);
    }

    String name() {
        return Segments.name(first);
    }

    boolean isDamaged() {
        return flaw != null && flaw.isDamage();
    }
}
