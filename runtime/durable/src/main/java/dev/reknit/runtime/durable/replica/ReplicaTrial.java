package dev.reknit.runtime.durable.replica;

import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.store.ReplicatedStore;
import dev.reknit.runtime.store.ReplicatedStore.Outcome;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Runs calls on a {@link ReplicatedObject} tentatively, so that the members of a cluster can compare fingerprints of
 * the effects while the calls can still be rolled back. Used by the holder of the object's lock.
 */
final class ReplicaTrial implements ReplicatedStore.Trial {
    private final ReplicatedObject replica;
    private final ReplicaParts parts;
    /** The time of the latest call. It is the same on all members, so it serves as the fingerprint's salt. */
    private long lastMillis;

    private boolean saved;

    ReplicaTrial(ReplicatedObject replica, ReplicaParts parts) {
        this.replica = replica;
        this.parts = parts;
    }

    /** Executes an encoded call with the given time. Its arguments are watched, since they may become state. */
    @Override
    public Outcome make(byte[] call, long millis) {
        lastMillis = millis;
        Outcome outcome = replica.ordered()
                .run(replica.self(), call, millis, arguments -> UndoLog.apart(() -> parts.watch(arguments)));
        if (outcome.failure() != null) {
            parts.checkRolledBack();
            parts.fingerprints().rolledBack();
        }
        return outcome;
    }

    /** Executes the call of another process. Only that process reports a rollback. */
    @Override
    public Outcome makeForAnother(byte[] call, long millis) {
        replica.setRemoteCall(true);
        try {
            return make(call, millis);
        } finally {
            replica.setRemoteCall(false);
        }
    }

    @Override
    public boolean hasReadAllArguments() {
        return replica.ordered().hasReadAllArguments();
    }

    @Override
    public byte[] fingerprint() {
        return fingerprint(/* model= */ null);
    }

    @Override
    public boolean matches(byte[] fingerprint) {
        return Arrays.equals(fingerprint(fingerprint), fingerprint);
    }

    /**
     * Hashes the changes so far.
     *
     * @param model another member's fingerprint, or null. It lists the large objects that this other member has hashed
     *     in full instead of by their changes; the hashes can only match if the same is done here
     */
    private byte[] fingerprint(byte @Nullable [] model) {
        return parts.fingerprints().take(Objects.requireNonNull(UndoLog.current()), lastMillis, model);
    }

    @Override
    public byte[] save() {
        saved = true;
        return replica.save();
    }

    /**
     * Returns whether the state was saved during this trial, so that the table of parts describes a tentative state.
     */
    boolean hasSaved() {
        return saved;
    }
}
