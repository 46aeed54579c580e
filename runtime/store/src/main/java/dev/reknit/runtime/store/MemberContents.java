package dev.reknit.runtime.store;

import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * The data in the folder of a stopped cluster member.
 *
 * @param voters the voting members, as last recorded; empty if that is unknown
 * @param term the Raft term of the last readable entry
 * @param lastEntry the number of that entry, as {@link MemberStatus#applied} counts
 * @param snapshotEntry the last entry in the snapshot; -1 if there is none
 * @param written when the log or snapshot was last written
 * @param losses data that is known to be missing or unreadable
 * @hidden Internal; not part of the API.
 */
public record MemberContents(
        String member,
        List<String> voters,
        long term,
        long lastEntry,
        long snapshotEntry,
        Instant written,
        Map<SharedStore.Member, ReplicatedStore.Saved> objects,
        List<String> losses) {}
