package dev.reknit.runtime.quorum;

import static dev.reknit.runtime.quorum.SimulatedWorld.MS;

import dev.reknit.runtime.internal.KeyedLockNames;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * One random history of a quorum. Three processes append to lists and contend for a lease, two operators change the
 * members, and stores are wiped. Appending reveals the order of all changes, so linearizability is checked directly:
 * all observed lists are prefixes of one list, and none is shorter than a list observed before its request began.
 */
final class QuorumSchedule {
    private static final long LEASE_MILLIS = 200;
    private static final List<String> PLACES = List.of("a", "b", "c", "d", "e", "f", "g");
    private static final List<String> LISTS = List.of("x", "y", "z");

    final SimulatedWorld world;
    final Set<String> violations = new TreeSet<>();
    final Map<String, Long> counts = new TreeMap<>();

    private final Defect defect;
    private final Map<String, String> longest = new TreeMap<>();
    private final Set<String> refused = new HashSet<>();
    private final Map<Long, Long> heldUntil = new TreeMap<>();
    private final List<Proposer> proposers = new ArrayList<>();
    private final Rounds rounds;

    /** Whether the clock of member a jumps. Then b stays, so that a is never a majority. */
    private final boolean clockJumps;

    /** Every other schedule uses a keyed lock, beside a neighbour in the same register. */
    private final String lock;

    private char nextItem = '!';
    private long highestToken;
    private long acknowledgedEpoch;

    enum Defect {
        NONE,
        /** One vote fewer than a majority decides. */
        QUORUMS_DO_NOT_MEET,
        /** The old members are not asked during a change. */
        NO_JOINT_MAJORITY,
        /** A store that was wiped keeps its incarnation. */
        WIPED_MEMBER_COUNTS
    }

    QuorumSchedule(long seed, Defect defect) {
        this.defect = defect;
        lock = defect == Defect.NONE && seed % 2 == 1 ? "lock a[key=Aa]" : "lock";
        world = new SimulatedWorld(seed);
        rounds = new Rounds(world, world, world, world.random, 400 * MS);
        clockJumps = draw(4) == 0;
    }

    QuorumSchedule run() {
        Proposer founder = proposer();
        var founded = new Reconfiguration(rounds, founder).found(PLACES.subList(0, draw(3) == 0 ? 5 : 3));
        world.run();
        founder.learn(founded.join());
        world.rough = true;
        for (int i = 0; i < 3; i++) {
            Proposer program = proposer();
            repeat(7, 500, () -> useList(program));
            repeat(5, 700, () -> useLease(new LeaseRegisters(program, world, "a program", LEASE_MILLIS)));
            if (KeyedLockNames.isKeyed(lock)) {
                repeat(
                        3,
                        700,
                        () -> new LeaseRegisters(program, world, "a neighbour", 1)
                                .take("lock a[key=BB]", 0)
                                .thenAccept(answer -> {}));
            }
        }
        for (int i = 0; i < 2; i++) {
            Reconfiguration operator = new Reconfiguration(rounds, proposer());
            repeat(1 + draw(3), 1_000, () -> changeMembers(operator));
        }
        repeat(4, 800, this::strike);
        world.run();
        world.rough = false;
        readAll();
        return this;
    }

    private Proposer proposer() {
        Proposer proposer = new Proposer(
                rounds,
                PLACES,
                switch (defect) {
                    case QUORUMS_DO_NOT_MEET ->
                        (members, votes) -> votes.size() >= members.members().size() / 2;
                    case NO_JOINT_MAJORITY ->
                        (members, votes) -> members.settled().isMajority(votes);
                    default -> Membership::isMajority;
                });
        if (!proposers.isEmpty() && draw(4) > 0) {
            proposer.learn(proposers.get(0).known());
        }
        proposers.add(proposer);
        return proposer;
    }

    private void repeat(int times, int pauseMillis, Supplier<CompletableFuture<?>> action) {
        if (times > 0) {
            world.schedule(
                    draw(3) == 0 ? 0 : draw(pauseMillis) * MS,
                    () -> action.get().whenComplete((done, failure) -> {
                        if (failure != null) {
                            count("given up");
                            check(failure.getCause() instanceof QuorumException, "unexpected " + failure);
                        }
                        repeat(times - 1, pauseMillis, action);
                    }));
        }
    }

    private CompletableFuture<?> useList(Proposer program) {
        String name = LISTS.get(draw(1 + draw(3)));
        String before = longest.getOrDefault(name, "");
        String item = String.valueOf(nextItem++);
        int kind = draw(4);
        Proposer.Change change =
                (bytes, age) -> kind == 0 || kind == 1 && !text(bytes).equals(before)
                        ? null
                        : (text(bytes) + item).getBytes(StandardCharsets.US_ASCII);
        return program.change(name, change).thenAccept(outcome -> {
            if (outcome.changed()) {
                count("values");
                check(text(outcome.bytes()).endsWith(item), "lost value");
            } else {
                refused.add(item);
            }
            see(name, before, text(outcome.bytes()));
        });
    }

    private void see(String name, String before, String seen) {
        String known = longest.getOrDefault(name, "");
        check(seen.startsWith(before) && (seen.startsWith(known) || known.startsWith(seen)), "lost value");
        check(seen.chars().distinct().count() == seen.length(), "change made twice");
        check(refused.stream().noneMatch(seen::contains), "refused change made");
        longest.put(name, seen.length() > known.length() ? seen : known);
    }

    /** Acquires the lease, renews it early or late, and releases it or dies. */
    private CompletableFuture<?> useLease(LeaseRegisters leases) {
        long asked = world.nanoTime();
        long highestBefore = highestToken;
        world.store("a").clockOffset += clockJumps ? draw(10_000) : 0;
        return leases.take(lock, 0).thenAccept(answer -> {
            long token = answer.token();
            if (token != 0) {
                count("leases");
                check(token > highestBefore && !heldUntil.containsKey(token), "token does not rise");
                highestToken = Math.max(highestToken, token);
                hold(token, asked);
                repeat(draw(3), 250, () -> keep(leases, token));
            }
        });
    }

    private CompletableFuture<?> keep(LeaseRegisters leases, long token) {
        long asked = world.nanoTime();
        if (draw(3) == 0 || heldUntil.get(token) == 0) {
            heldUntil.put(token, 0L);
            return leases.release(lock, token).thenAccept(released -> {});
        }
        return leases.renew(lock, token).thenAccept(renewed -> {
            if (renewed) {
                hold(token, asked);
            }
        });
    }

    private void hold(long token, long asked) {
        heldUntil.put(token, asked + LEASE_MILLIS * MS);
        check(
                heldUntil.values().stream()
                                .filter(each -> each > world.nanoTime())
                                .count()
                        <= 1,
                "two holders");
    }

    private CompletableFuture<?> changeMembers(Reconfiguration operator) {
        List<String> places = new ArrayList<>(PLACES);
        Collections.shuffle(places, new Random(world.random.nextLong()));
        List<String> admitted = places.subList(0, 1 + draw(3));
        List<String> removed = places.stream()
                .skip(3)
                .filter(latest().members()::containsKey)
                .filter(each -> !clockJumps || !each.equals("b"))
                .limit(draw(admitted.size() + 1))
                .toList();
        return operator.change(admitted, removed).thenAccept(members -> {
            count("changes of members");
            acknowledgedEpoch = Math.max(acknowledgedEpoch, members.epoch());
        });
    }

    private CompletableFuture<?> strike() {
        SimulatedWorld.Cells store = world.store(PLACES.get(draw(PLACES.size())));
        if (draw(2) == 0) {
            store.downUntil = world.nanoTime() + draw(800) * MS;
        } else if (latest().has(store.incarnation()) && (isAliveWithout(store) || draw(20) == 0)) {
            count("wipes");
            MemberMetadata blank = new MemberMetadata(store.incarnation(), Membership.NONE, new TreeMap<>());
            store.cells.clear();
            if (defect == Defect.WIPED_MEMBER_COUNTS) {
                store.cells.put(0L, blank.bytes());
            }
        }
        return CompletableFuture.completedFuture(true);
    }

    /**
     * Without faults, a new process finds every value, unless a majority was wiped. It may then find none, but never a
     * wrong one.
     */
    private void readAll() {
        for (String name : LISTS) {
            var read = proposer().change(name, Proposer.Change.NONE);
            world.run();
            if (read.isCompletedExceptionally()) {
                count("last reads without a majority");
                check(!isAliveWithout(null) || isLastChangeUntold(), "no answer from a majority");
            } else {
                see(name, longest.getOrDefault(name, ""), text(read.getNow(null).bytes()));
            }
        }
    }

    /** Whether the change failed before any store received it, so that the previous members are still needed. */
    private boolean isLastChangeUntold() {
        return acknowledgedEpoch < latest().epoch()
                && world.stores.values().stream()
                        .noneMatch(each -> each.metadata().membership().equals(latest()));
    }

    private boolean isAliveWithout(SimulatedWorld.Cells wiped) {
        return latest().isMajority(world.stores.values().stream()
                .filter(each -> each != wiped)
                .map(SimulatedWorld.Cells::incarnation)
                .collect(Collectors.toSet()));
    }

    private Membership latest() {
        return proposers.stream()
                .map(Proposer::known)
                .max(Comparator.comparingLong(Membership::epoch))
                .orElseThrow();
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.US_ASCII);
    }

    private int draw(int bound) {
        return world.random.nextInt(bound);
    }

    private void count(String what) {
        counts.merge(what, 1L, Long::sum);
    }

    private void check(boolean holds, String otherwise) {
        if (!holds) {
            violations.add(otherwise);
        }
    }
}
