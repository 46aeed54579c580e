package dev.reknit.runtime.store;

import java.io.IOException;
import java.util.NavigableSet;

/** Reads a range of journal records that are known to exist. */
final class LogReading {
    private LogReading() {}

    /**
     * Reads the records across segments.
     *
     * @param firsts the first positions of all segments
     * @param last the last position to read
     */
    static void read(Folder folder, NavigableSet<Long> firsts, long last, RecordSelection recordSelection) {
        if (recordSelection.from() < firsts.first()) {
            throw new IllegalArgumentException("position " + recordSelection.from() + "; allowed: " + firsts.first()
                    + ", where the journal begins, or later");
        }
        try {
            Long first = firsts.floor(recordSelection.from());
            while (first != null && first <= last) {
                Long following = firsts.higher(first);
                long end = following == null ? last : Math.min(last, following - 1);
                Flaw flaw =
                        SegmentScan.of(folder, first, end + 1, recordSelection).flaw();
                if (flaw != null) {
                    throw new StoreCorruptException(folder.toString(), flaw);
                }
                first = following;
            }
        } catch (IOException e) {
            throw new StoreException("Cannot read the journal in " + folder + ": " + IoErrorAdvice.on(e) + ".", e);
        }
    }
}
