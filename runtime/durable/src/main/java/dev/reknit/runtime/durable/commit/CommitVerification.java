package dev.reknit.runtime.durable.commit;

import dev.reknit.runtime.durable.changes.CommitView;
import dev.reknit.runtime.durable.changes.EncodedCheckpoint;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.durable.format.LoggedCheckpoints;
import dev.reknit.runtime.durable.format.ObjectSource;
import dev.reknit.runtime.durable.format.RecoveryRule;
import dev.reknit.runtime.durable.pack.PackLeases;
import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.read.GraphDecoding;
import dev.reknit.runtime.encoding.types.StateOwner;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.VerificationMode;
import dev.reknit.runtime.store.StoreException;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks one commit in the {@linkplain VerificationMode verification mode}. It reads the object's newest checkpoint and
 * its records from the store, applies the record that is about to be appended, and decodes the result. So a wrong
 * record is never written. The caller holds the object's lock.
 */
final class CommitVerification {

    /**
     * The maximum number of attempts to read the stored state. Retries are needed because the checkpoint writer may
     * merge or prune files while they are being read.
     */
    private static final int ATTEMPTS = 5;

    private final ObjectContext object;

    /** The position up to which the stored records have to reach. */
    private final long requiredPosition;

    /** The encoded state that recovery would read, and the number of the durable object within it. */
    private final List<Chunk> chunks = new ArrayList<>();

    private long root;

    private record Chunk(int type, byte[] bytes) {}

    private CommitVerification(ObjectContext object, long requiredPosition) {
        this.object = object;
        this.requiredPosition = requiredPosition;
    }

    /**
     * Checks an object.
     *
     * @param unset the transient fields that its constructor has left unset
     * @param pending the encoded changes; null if the call commits none
     * @throws AssertionError if recovery would find another state
     * @throws StoreException if the store cannot be read
     */
    static void check(Object call, CommitView state, Set<Field> unset, @Nullable EncodedCheckpoint pending) {
        ObjectContext object = state.object();
        Object self = object.object();
        if (self == null) {
            return;
        }
        CommitVerification stored =
                new CommitVerification(object, state.pending().baseline().position());
        try {
            boolean isWholeState = pending != null && pending.base() == 0; // Then nothing stored is needed.
            if (!isWholeState && !stored.read()) {
                return;
            }
            if (pending != null) {
                pending.records().forEach(stored::add);
                stored.root = pending.root();
            }
            VerificationMode.checkCommit(
                    call, self, state.table()::number, unset, referredObjects -> stored.decode(self, referredObjects));
        } catch (StateReadException unreadable) {
            String path = self.getClass().getSimpleName();
            throw VerificationMode.failure(
                    call, path, "recovery of " + object + " would fail. " + unreadable.getMessage(), unreadable);
        }
    }

    /**
     * Reads the stored state. Returns false if the store has failed; the append then decides whether the call continues
     * without the store.
     */
    private boolean read() {
        for (int attempt = 1; object.store().storage().failure() == null; attempt++) {
            try (PackLeases.Lease lease = object.store().contents().leases().acquire()) {
                read(object.store().contents().source(object.identity(), lease.packs()));
                return true;
            } catch (StoreException | StateReadException changing) {
                if (attempt == ATTEMPTS) {
                    throw changing;
                }
            }
        }
        return false;
    }

    private void read(ObjectSource source) {
        chunks.clear();
        LoggedCheckpoints log = new LoggedCheckpoints(source.logged(), readBase(source), chunks::clear, this::add);
        log.read(source, object.store().storage());
        if (log.isAny()) {
            root = log.root();
        }
        if (log.gap() != 0 || log.position() < requiredPosition) {
            throw new StateReadException(
                    "its records end at position " + log.position() + " instead of " + requiredPosition);
        }
    }

    /** Reads the newest whole state, from checkpoint files or from a pack. */
    private RecoveryRule.Base readBase(ObjectSource source) {
        RecoveryRule.Base base = source.base();
        source.read(base, this::add);
        if (base.hasState()) {
            root = base.root();
        }
        return base;
    }

    private void add(int type, byte[] bytes) {
        chunks.add(new Chunk(type, bytes));
    }

    private VerificationMode.Decoded decode(Object self, List<Object> referredObjects) {
        GraphDecoding decoding =
                new GraphDecoding(object.types().with((type, key) -> find(referredObjects, type, key)));
        chunks.forEach(each -> decoding.record(each.type, each.bytes));
        return new VerificationMode.Decoded(decoding.readFields(self, root), decoding.numbers());
    }

    /** Resolves a reference to another durable object without loading anything. */
    private static Object find(List<Object> referredObjects, Class<?> type, @Nullable String key) {
        for (Object each : referredObjects) {
            if (type.isInstance(each)
                    && InstanceLock.of(each).listener() instanceof StateOwner owner
                    && Objects.equals(owner.key(), key)) {
                return each;
            }
        }
        return new StaleReference(type.getName(), key);
    }

    /** A placeholder for a durable object that only the stored state refers to. */
    private record StaleReference(String type, @Nullable String key) {}
}
