package dev.reknit.runtime.quorum;

import dev.reknit.runtime.lock.LeaseStore;
import dev.reknit.runtime.store.SharedFiles;
import dev.reknit.runtime.time.Nanos;
import dev.reknit.runtime.time.SystemTime;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Replicates small values and leases with Paxos across 2f+1 folders or databases, of which f may be lost or slow. It
 * needs no server. All operations on one name are linearizable.
 *
 * <pre>{@code
 * try (Quorum quorum = Quorum.open(List.of("/mnt/a/quorum", "/mnt/b/quorum", "jdbc:postgresql://db/shop"))) {
 *     boolean switched = quorum.compareAndSet("active", "north", "south");
 * }
 * }</pre>
 *
 * <p>Names have 1 to 200 characters, values up to 16,384. A quorum holds 10,000 names, which are never freed. A method
 * that finds no majority in time throws a {@link QuorumException}, which says what is wrong with each member. Safe for
 * use by several threads; interrupts are ignored.
 */
public final class Quorum implements AutoCloseable {
    /** The default timeout of an operation. */
    public static final Duration PATIENCE = Duration.ofSeconds(10);

    private static final String VALUE = "value ";
    private static final int LONGEST_NAME = 200;
    private static final int LONGEST_VALUE = 16_384;

    private final StoreNetwork network;
    private final List<String> seeds;
    private final Rounds rounds;
    private final Proposer proposer;
    private final Reconfiguration reconfiguration;

    /**
     * The status of a member.
     *
     * @param trouble why it is unavailable, with the fix; null if it is available
     */
    public record Member(String place, @Nullable String trouble) {}

    /**
     * The status of all members.
     *
     * @param works whether a majority is available
     * @param changing whether a membership change is unfinished; repeat the change to finish it
     */
    public record Status(List<Member> members, boolean works, boolean changing) {}

    /** The holder of a lease, and its fencing token. */
    public record Holder(String lease, long token, String holder) {}

    private Quorum(List<String> members, Duration timeout, @Nullable ClassLoader loader) {
        if (timeout.toMillis() < 1) {
            throw new IllegalArgumentException("timeout = " + timeout + "; allowed: 1 ms or more");
        }
        network = new StoreNetwork(loader, timeout.toNanos() / 2);
        seeds = members.stream().map(network::introduce).toList();
        if (seeds.isEmpty() || Set.copyOf(seeds).size() < seeds.size()) {
            throw new IllegalArgumentException("the members are " + seeds + "; allowed: one or more, each once");
        }
        rounds = new Rounds(network, SystemTime.INSTANCE, SystemTime.INSTANCE, new SecureRandom(), timeout.toNanos());
        proposer = new Proposer(rounds, seeds, Membership::isMajority);
        reconfiguration = new Reconfiguration(rounds, proposer);
    }

    /**
     * Creates a quorum from empty stores, which must all be reachable, or opens it if it exists. Call it once during
     * setup and not at each start, because unmounted disks also look empty.
     *
     * @throws IllegalArgumentException if there are fewer than three members, or an address cannot be used
     */
    public static Quorum create(List<String> members) {
        if (members.size() < 3) {
            throw new IllegalArgumentException(
                    "a quorum of " + members.size() + " could not lose a member; name three or more");
        }
        Quorum quorum = open(members);
        try {
            quorum.proposer.learn(quorum.await(quorum.reconfiguration.found(quorum.seeds)));
            return quorum;
        } catch (RuntimeException e) {
            quorum.close();
            throw e;
        }
    }

    /** As {@link #open(List, Duration, ClassLoader)}, with {@link #PATIENCE} and the thread's class loader. */
    public static Quorum open(List<String> members) {
        return open(members, PATIENCE, Thread.currentThread().getContextClassLoader());
    }

    /**
     * Opens an existing quorum, without contacting its members.
     *
     * @param members folders and database URLs; one reachable member suffices to learn the current membership
     * @param timeout the timeout of an operation
     * @param loader where drivers are found; null for the runtime's
     * @throws IllegalArgumentException if an address cannot be used
     */
    public static Quorum open(List<String> members, Duration timeout, @Nullable ClassLoader loader) {
        return new Quorum(members, timeout, loader);
    }

    /** The value of a name; null if it has none. */
    public @Nullable String get(String name) {
        byte[] bytes =
                await(proposer.change(register(name), Proposer.Change.NONE)).bytes();
        return bytes.length == 0
                ? null
                : ByteBuffer.wrap(bytes).position(1).asCharBuffer().toString();
    }

    /**
     * Sets the value of a name if its current value is the expected one. Null stands for no value.
     *
     * @return false if the current value differed, in which case nothing has changed
     */
    public boolean compareAndSet(String name, @Nullable String expected, @Nullable String value) {
        byte[] before = bytes(expected);
        byte[] after = bytes(value);
        return await(proposer.change(register(name), (bytes, age) -> Arrays.equals(bytes, before) ? after : null))
                .changed();
    }

    private static String register(String name) {
        if (name.isEmpty() || name.length() > LONGEST_NAME) {
            throw new IllegalArgumentException(
                    "a name of " + name.length() + " characters; allowed: 1 to " + LONGEST_NAME);
        }
        return VALUE + name;
    }

    /** Encodes a value. A leading byte distinguishes the empty string from null. */
    private static byte[] bytes(@Nullable String value) {
        if (value == null) {
            return new byte[0];
        }
        if (value.length() > LONGEST_VALUE) {
            throw new IllegalArgumentException(
                    "a value of " + value.length() + " characters; allowed: up to " + LONGEST_VALUE);
        }
        ByteBuffer bytes = ByteBuffer.allocate(1 + Character.BYTES * value.length());
        bytes.position(1).asCharBuffer().put(value);
        return bytes.array();
    }

    /**
     * Returns a lease store backed by this quorum. Closing it closes the quorum.
     *
     * @param length how long a lease lasts unless it is renewed, 1 s to 1 h
     */
    public LeaseStore leases(Duration length) {
        if (length.toSeconds() < 1 || length.compareTo(Duration.ofHours(1)) > 0) {
            throw new IllegalArgumentException("a lease of " + Nanos.text(length.toNanos()) + "; allowed: 1s to 1h");
        }
        return new QuorumLeaseStore(
                this, new LeaseRegisters(proposer, rounds.clock(), SharedFiles.thisProcess(), length.toMillis()));
    }

    /** Returns the current holders of leases. */
    public List<Holder> holders() {
        List<Holder> holders = new ArrayList<>();
        for (String each : await(proposer.names())) {
            if (each.startsWith(LeaseRegisters.PREFIX) || each.startsWith(KeyedLeases.PREFIX)) {
                addHolders(each, holders);
            }
        }
        return holders;
    }

    /** Reads a register of one lease, or of several keyed ones, and adds the holders of those that are held. */
    private void addHolders(String register, List<Holder> holders) {
        AtomicLong age = new AtomicLong();
        Proposer.Change noteAge = (bytes, ageMillis) -> {
            age.set(ageMillis);
            return null;
        };
        byte[] content = await(proposer.change(register, noteAge)).bytes();
        if (register.startsWith(KeyedLeases.PREFIX)) {
            new KeyedLeases(content, age.get())
                    .held()
                    .forEach((name, held) -> holders.add(new Holder(name, held.token(), held.holder())));
        } else {
            LeaseRegisters.Grant grant = LeaseRegisters.Grant.of(content);
            if (grant.isHeld(age.get())) {
                holders.add(
                        new Holder(register.substring(LeaseRegisters.PREFIX.length()), grant.token(), grant.holder()));
            }
        }
    }

    /**
     * Adds and removes members in one change, while the quorum stays in use. Returns when the new members have caught
     * up. Needs a majority of both the old and the new members. If the call fails, repeat it.
     *
     * @param admitted the empty stores to add; a member that was wiped may be admitted again at the same address
     * @param removed the members to remove, which need not be reachable
     */
    public void changeMembers(List<String> admitted, List<String> removed) {
        Membership _ = await(reconfiguration.change(
                admitted.stream().map(network::introduce).toList(),
                removed.stream().map(StoreNetwork::place).toList()));
    }

    /** Queries the status of each member. Works without a majority. */
    public Status status() {
        Membership asked = await(rounds.persist(proposer::membership));
        Map<String, Reply> replies = await(rounds.askAll(asked.places(), Request.of(Request.Step.DESCRIBE, asked)));
        List<Member> members = new ArrayList<>();
        Set<Long> votes = new HashSet<>();
        replies.forEach((place, reply) -> {
            proposer.learn(reply.metadata().membership());
            members.add(new Member(place, reply.isGranted() ? null : reply.trouble()));
            votes.add(reply.metadata().incarnation());
        });
        // Ask again if the replies have revealed a newer membership.
        return proposer.known().equals(asked)
                ? new Status(members, asked.isMajority(votes), asked.isJoint())
                : status();
    }

    <T> T await(CompletableFuture<T> operation) {
        network.checkOpen();
        try {
            return operation.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof QuorumException refused) {
                // Rethrown as a new exception, so that it has the caller's stack trace.
                throw new QuorumException(String.valueOf(refused.getMessage()));
            }
            throw e;
        }
    }

    /** Closes the connections. Unreleased leases expire. */
    @Override
    public void close() {
        network.close();
    }

    /** Returns the comma-separated addresses that it was opened with, without passwords. */
    @Override
    public String toString() {
        return String.join(",", seeds);
    }
}
