package dev.reknit.runtime.store;

import java.util.List;

/**
 * The plan for repairing the segments of a journal.
 *
 * @param afterDamage the segments after the damage. They are quarantined first, newest first, so that an interrupted
 *     repair leaves a store that is still detected as damaged, and is repaired again
 * @param targets the segments to which the action then applies
 * @param first the first position of the repaired journal
 * @param last the last position of the repaired journal
 */
record RepairStep(Kind kind, List<SegmentScan> afterDamage, List<SegmentScan> targets, long first, long last) {
    /** The action of a repair. */
    enum Kind {
        NOTHING,
        /** Truncates the damaged segment after its last valid record. */
        CUT_OFF,
        /** Replaces the segments with a new one, because a position that a snapshot covers must not be reused. */
        START_OVER,
        /** Quarantines the segments. */
        SET_ASIDE
    }

    /**
     * Plans the repair.
     *
     * @param reach the last position that an intact snapshot covers; 0 for none
     */
    static RepairStep of(List<SegmentScan> segments, long reach) {
        int damaged = 0;
        while (damaged < segments.size() && !segments.get(damaged).isDamaged()) {
            damaged++;
        }
        long first = segments.isEmpty() ? 1 : segments.get(0).first();
        long last = segments.isEmpty() ? 0 : segments.getLast().next() - 1;
        if (damaged == segments.size()) {
            return last >= reach
                    ? new RepairStep(Kind.NOTHING, List.of(), List.of(), first, last)
                    : new RepairStep(Kind.START_OVER, List.of(), segments, reach + 1, reach);
        }
        int intact = intactFrom(segments);
        if (intact < segments.size() && segments.get(intact).first() <= reach + 1) {
            return new RepairStep(
                    Kind.SET_ASIDE,
                    List.of(),
                    segments.subList(0, intact),
                    segments.get(intact).first(),
                    last);
        }
        return cut(segments, damaged, reach);
    }

    /** Returns the index after the last damaged segment. */
    private static int intactFrom(List<SegmentScan> segments) {
        int from = segments.size();
        while (from > 0 && !segments.get(from - 1).isDamaged()) {
            from--;
        }
        return from;
    }

    private static RepairStep cut(List<SegmentScan> segments, int damaged, long reach) {
        SegmentScan cut = segments.get(damaged);
        List<SegmentScan> afterDamage = segments.subList(damaged + 1, segments.size());
        long first = segments.get(0).first();
        if (cut.header() != null && cut.next() > reach) {
            return new RepairStep(Kind.CUT_OFF, afterDamage, List.of(cut), first, cut.next() - 1);
        }
        if (cut.next() <= reach || damaged == 0) {
            long next = Math.max(cut.next(), reach + 1);
            return new RepairStep(Kind.START_OVER, afterDamage, segments.subList(0, damaged + 1), next, next - 1);
        }
        return new RepairStep(Kind.SET_ASIDE, afterDamage, List.of(cut), first, cut.first() - 1);
    }
}
