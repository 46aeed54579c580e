package dev.reknit.runtime.quorum;

import dev.reknit.runtime.quorum.Reply.Verdict;
import dev.reknit.runtime.quorum.Request.Step;
import dev.reknit.runtime.store.SharedFiles;
import java.io.IOException;
import java.util.Arrays;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The Paxos acceptor for one member. A member is passive storage, so each client runs the acceptor logic itself, using
 * compare-and-set (as in Chockler and Malkhi, "Active Disk Paxos with infinitely many processes", PODC 2002). Safe for
 * use by several threads.
 *
 * <p>The storage consists of numbered <i>cells</i>. Each <i>register</i>, the Paxos state of one name, has a cell. One
 * more cell has the {@link MemberMetadata}: the list of the registers, the {@link Membership} as this member knows it,
 * and its <i>incarnation</i>. That is a random id, which an empty store gets from the request {@code ENLIST}. A
 * membership lists incarnations, so a store that was wiped, and has forgotten its promises, no longer votes.
 */
final class Acceptor {
    static final int MAX_NAMES = 10_000;

    /**
     * The cell that holds the member's {@link MemberMetadata}. Every register has a cell with a random positive number.
     */
    private static final long ROLL = 0;

    /** The result of an attempt that has changed the store, or has lost a race to change it. */
    private static final @Nullable Reply TRY_AGAIN = null;

    private final MemberStore store;
    private final RandomGenerator random;
    private volatile StoredRoll cachedRoll = new StoredRoll(null, MemberMetadata.EMPTY);

    private record StoredRoll(byte @Nullable [] bytes, MemberMetadata metadata) {}

    Acceptor(MemberStore store, RandomGenerator random) {
        this.store = store;
        this.random = random;
    }

    Reply answer(Request request) {
        try {
            Reply reply = null;
            while (reply == null) {
                reply = attempt(request);
            }
            return reply;
        } catch (IOException | RuntimeException e) {
            return Reply.failed(SharedFiles.explain(e));
        }
    }

    /**
     * Compares the sender's membership with the member's own, and then serves the request. Memberships are ordered by
     * their <i>epoch</i>. An attempt changes the metadata at most once, and then returns {@link #TRY_AGAIN} (null), so
     * that the next one reads the new metadata.
     */
    private @Nullable Reply attempt(Request request) throws IOException {
        StoredRoll stored = readRoll();
        MemberMetadata metadata = stored.metadata;
        Membership theirs = request.membership();
        Membership ours = metadata.membership();
        if (request.step() == Step.ENLIST && metadata.incarnation() == 0) {
            // The incarnation is generated here, not by the sender: a duplicated request must not give a wiped store
            // its old identity.
            store.prepare();
            return replaceMetadata(stored, new MemberMetadata(randomId(), ours, metadata.cells()));
        }
        if (!theirs.exists()) {
            // A sender without a membership gets only the metadata, from which it learns the incarnation and the
            // members.
            return Reply.of(Verdict.GRANTED, metadata);
        }
        if (ours.exists() && ours.quorum() != theirs.quorum()) {
            return Reply.stranger(metadata, "it belongs to another quorum");
        }
        if (ours.epoch() > theirs.epoch()) {
            return Reply.of(Verdict.OVERTAKEN, metadata); // The sender learns the newer membership from the metadata.
        }
        boolean isMember = theirs.has(metadata.incarnation());
        // A member adopts a newer membership. So does a removed one, which then redirects senders with its address. A
        // store that never belonged to the quorum stays free to join any.
        if (ours.epoch() < theirs.epoch() && (isMember || ours.exists())) {
            return replaceMetadata(stored, new MemberMetadata(metadata.incarnation(), theirs, metadata.cells()));
        }
        if (!isMember) {
            return Reply.stranger(
                    metadata, "it is missing or was emptied; bring it back, or admit it again: reknit quorum admit");
        }
        return request.step() == Step.DESCRIBE ? Reply.of(Verdict.GRANTED, metadata) : onRegister(request, stored);
    }

    private @Nullable Reply onRegister(Request request, StoredRoll stored) throws IOException {
        MemberMetadata metadata = stored.metadata;
        Long cell = metadata.cells().get(request.name());
        if (cell == null) {
            return request.step() == Step.READ ? Reply.of(Verdict.GRANTED, metadata) : enrol(request.name(), stored);
        }
        byte[] bytes = store.read(cell);
        if (bytes == null) {
            return Reply.failed("it has lost a register; empty it, and admit it again: reknit quorum admit");
        }
        Register register = Register.of(bytes);
        long now = store.millis();
        if (request.step() != Step.READ) {
            if (request.ballot().compareTo(register.promised()) < 0) {
                return Reply.of(Verdict.OVERTAKEN, metadata);
            }
            register = after(request, register, now);
            if (!store.replace(cell, bytes, register.bytes())) {
                return TRY_AGAIN;
            }
        }
        return new Reply(Verdict.GRANTED, metadata, register, now - register.sinceMillis(), "");
    }

    private static Register after(Request request, Register before, long now) {
        Ballot ballot = request.ballot();
        if (request.step() == Step.PREPARE) {
            return new Register(ballot, before.accepted(), before.value(), before.sinceMillis());
        }
        long since = request.value().isSameAs(before.value()) ? before.sinceMillis() : now;
        return new Register(ballot, ballot, request.value(), since);
    }

    /**
     * Allocates a cell for a new register. Register names and the membership share one cell, so a proposer that
     * installs a new membership sees every name that an older membership can still use.
     */
    private @Nullable Reply enrol(String name, StoredRoll stored) throws IOException {
        // A full store must still allow a change of members, which has a register, and copies all others to new
        // members.
        boolean changesMembers = name.equals(Reconfiguration.REGISTER)
                || stored.metadata.membership().isJoint();
        if (stored.metadata.cells().size() >= MAX_NAMES && !changesMembers) {
            return Reply.failed("it has " + MAX_NAMES + " names, and takes no more; use another quorum for " + name);
        }
        long cell = randomId();
        return store.replace(cell, null, Register.BLANK.bytes())
                ? replaceMetadata(stored, stored.metadata.with(name, cell))
                : TRY_AGAIN;
    }

    private StoredRoll readRoll() throws IOException {
        byte[] bytes = store.read(ROLL);
        StoredRoll known = cachedRoll;
        if (!Arrays.equals(bytes, known.bytes)) {
            known = new StoredRoll(bytes, bytes == null ? MemberMetadata.EMPTY : MemberMetadata.of(bytes));
            cachedRoll = known;
        }
        return known;
    }

    /** Tries to replace the metadata. The next attempt finds out whether this or a concurrent change has won. */
    private @Nullable Reply replaceMetadata(StoredRoll before, MemberMetadata next) throws IOException {
        boolean _ = store.replace(ROLL, before.bytes, next.bytes());
        return TRY_AGAIN;
    }

    private long randomId() {
        return random.nextLong(1, Long.MAX_VALUE);
    }
}
