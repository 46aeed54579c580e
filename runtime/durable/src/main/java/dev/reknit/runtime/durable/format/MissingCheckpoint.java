package dev.reknit.runtime.durable.format;

import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.store.Flaw;
import dev.reknit.runtime.store.Snapshot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A checkpoint that the journal records, but that is absent or unrecognizable. A crash cannot cause this: a checkpoint
 * is recorded only after it is durable, and deleted only after a newer one is durable.
 *
 * @param owner the object of the checkpoint
 * @param number the file number of the missing checkpoint
 * @param newest the number of the checkpoint that builds on the missing one, or else {@code number}
 */
public record MissingCheckpoint(Identity owner, long number, long newest) {
    /** Describes this loss as a flaw of a file. */
    public Flaw flaw() {
        return Flaw.damaged(Snapshot.file(number), 0, "this checkpoint of " + owner + " is missing or unrecognizable");
    }

    /**
     * Finds the missing checkpoints.
     *
     * @param except the numbers of the checkpoints that exist but are damaged
     */
    public static List<MissingCheckpoint> in(
            CheckpointDirectory directory, CheckpointIndex checkpointIndex, Set<Long> except) {
        Map<Long, StoredCheckpoint> existing = new HashMap<>();
        checkpointIndex
                .owners()
                .forEach(owner -> checkpointIndex.of(owner).forEach(each -> existing.put(each.number(), each)));
        List<MissingCheckpoint> missing = new ArrayList<>();
        Set<Long> accountedFor = new HashSet<>(except);
        directory.all().forEach((identity, entry) -> {
            for (long chainEnd : expected(identity, entry, checkpointIndex)) {
                long number = firstMissing(chainEnd, existing);
                if (number != 0 && accountedFor.add(number)) {
                    missing.add(new MissingCheckpoint(identity, number, chainEnd));
                }
            }
        });
        return missing;
    }

    /**
     * Returns the checkpoints that must exist. A file that is newer than the entry may have replaced the recorded ones.
     */
    private static List<Long> expected(
            Identity identity, CheckpointDirectory.Entry entry, CheckpointIndex checkpointIndex) {
        long newest = newest(checkpointIndex.of(identity));
        for (String each : entry.formerNames()) {
            newest = Math.max(newest, newest(checkpointIndex.of(identity.named(each))));
        }
        return newest > entry.newest() ? List.of(newest) : entry.checkpoints();
    }

    private static long newest(List<StoredCheckpoint> newestFirst) {
        return newestFirst.isEmpty() ? 0 : newestFirst.get(0).number();
    }

    /** Returns the first missing number among a checkpoint and its bases; 0 if all exist. */
    private static long firstMissing(long chainEnd, Map<Long, StoredCheckpoint> existing) {
        long number = chainEnd;
        while (number != 0) {
            @Nullable StoredCheckpoint at = existing.get(number);
            if (at == null) {
                return number;
            }
            number = at.header().base();
        }
        return 0;
    }
}
