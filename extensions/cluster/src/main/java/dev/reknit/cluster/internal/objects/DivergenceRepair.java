package dev.reknit.cluster.internal.objects;

import dev.reknit.cluster.ClusterCode;
import dev.reknit.cluster.internal.config.ClusterSettings;
import dev.reknit.cluster.internal.monitor.Monitor;
import dev.reknit.cluster.internal.protocol.Command;
import dev.reknit.cluster.internal.protocol.Messages;
import dev.reknit.cluster.internal.protocol.Peer;
import dev.reknit.cluster.internal.protocol.Protocol;
import dev.reknit.cluster.internal.protocol.Wire;
import dev.reknit.cluster.internal.raft.Node;
import dev.reknit.cluster.internal.rpc.Connections;
import dev.reknit.cluster.internal.rpc.Futures;
import dev.reknit.cluster.internal.rpc.PeerService;
import dev.reknit.cluster.internal.rpc.Request;
import dev.reknit.cluster.internal.rpc.RequestException;
import dev.reknit.cluster.internal.state.ObjectState;
import dev.reknit.cluster.internal.state.ReplicatedState;
import dev.reknit.runtime.durable.ReplicaCheckpoints;
import dev.reknit.runtime.encoding.compare.StateHash;
import dev.reknit.runtime.store.SharedStore.Member;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;

/**
 * Finds and repairs objects that differ between members. The leader appends an entry at which each member samples its
 * objects. Each member hashes its sample while calls continue, and asks the other members for their hashes. All members
 * pick the same winner: the state from which the last caller got its result. One thread {@linkplain #step drives} the
 * comparison; any thread may ask for the hashes.
 */
public final class DivergenceRepair {
    /**
     * The order of preference if no member is known to have answered the last call. The first criterion is how many
     * instances of the application have computed a state, since stand-ins and copies answer no caller. The second is
     * which state most recently answered a caller, and the third is how many members have the state. The first member
     * by name breaks a tie.
     */
    private static final Comparator<Map<Peer, Vote>> PREFERRED = Comparator.<Map<Peer, Vote>>comparingLong(
                    group -> group.values().stream().filter(Vote::executed).count())
            .thenComparingLong(group ->
                    group.values().stream().mapToLong(Vote::answered).max().orElse(0))
            .thenComparingInt(Map::size);

    private final ClusterSettings settings;
    private final Node node;
    private final ReplicatedState state;
    private final Connections connections;
    private final Compaction compaction;
    private final StateTransfers transfers;
    private final Monitor monitor;

    /** The hashes that each member has reported for the log entry that {@link #own} describes. */
    private final Map<Peer, Hashes> known = new TreeMap<>(Comparator.comparing(Peer::name));

    /** Cached hashes, keyed by the identity of the encoded state, so that unchanged objects are not hashed again. */
    private final Map<Object, StateHash> cache = new WeakHashMap<>();

    private final Set<ObjectState> undecided = new HashSet<>();

    /** The objects that have diverged, and the members to repair them from. */
    private final Map<ObjectState, Set<Peer>> diverged = new HashMap<>();

    private volatile Hashes own = new Hashes(0, Map.of());

    /** The place of each object's last call in the sample. Empty before {@link Protocol#OUTCOMES}. */
    private final Map<Member, Long> lastCalls = new HashMap<>();

    private boolean ranked;
    private long indexBefore;
    private long comparedNanos = System.nanoTime();

    /** A member's hash of an object, with its rank as in {@link ObjectState.View}. */
    private record Vote(StateHash hash, boolean executed, long answered) {}

    private record Hashes(long index, Map<Member, Vote> objects) {
        /** Writes the hashes, and then their ranks. */
        void write(DataOutput to) throws IOException {
            to.writeInt(objects.size());
            for (Map.Entry<Member, Vote> each : objects.entrySet()) {
                StateHash hash = each.getValue().hash;
                Wire.write(each.getKey(), to);
                to.writeInt(hash.classes().size());
                for (Map.Entry<String, Integer> type : hash.classes().entrySet()) {
                    to.writeUTF(type.getKey());
                    to.writeInt(type.getValue());
                }
                to.writeLong(hash.value());
            }
            for (Vote each : objects.values()) {
                to.writeBoolean(each.executed);
                to.writeLong(each.answered);
            }
        }

        static Hashes read(long index, DataInputStream from) throws IOException {
            Map<Member, Vote> objects = new LinkedHashMap<>();
            Map<Map<String, Integer>, Map<String, Integer>> distinct = new HashMap<>();
            for (int left = from.readInt(); left > 0; left--) {
                Member object = Wire.readObject(from);
                Map<String, Integer> classes = new HashMap<>();
                for (int more = from.readInt(); more > 0; more--) {
                    classes.put(from.readUTF(), from.readInt());
                }
                StateHash hash = new StateHash(from.readLong(), distinct.computeIfAbsent(classes, same -> same));
                objects.put(object, new Vote(hash, false, 0));
            }
            for (Map.Entry<Member, Vote> each : objects.entrySet()) {
                each.setValue(new Vote(each.getValue().hash, from.readBoolean(), from.readLong()));
            }
            return new Hashes(index, objects);
        }
    }

    public DivergenceRepair(
            ClusterSettings settings,
            Node node,
            ReplicatedState state,
            Connections connections,
            Compaction compaction,
            StateTransfers transfers,
            Monitor monitor) {
        this.settings = settings;
        this.node = node;
        this.state = state;
        this.connections = connections;
        this.compaction = compaction;
        this.transfers = transfers;
        this.monitor = monitor;
    }

    public void answer(PeerService service) {
        service.on(Request.HASHES, from -> {
            Hashes last = own;
            if (last.index != from.readLong()) {
                throw RequestException.retryable("its hashes are of entry " + last.index);
            }
            return Wire.bytes(last::write);
        });
    }

    /** Takes the next step of the comparison and its repairs. */
    public void step() {
        ReplicatedState.Sample sample = state.takeSample();
        if (sample != null) {
            begin(sample);
        }
        if (undecided.isEmpty()) {
            known.clear();
        } else {
            List<Peer> peers = node.peers();
            int before = known.size();
            peers.stream().filter(each -> !known.containsKey(each)).forEach(this::ask);
            if (known.size() > before) {
                undecided.removeIf(each -> decide(each, peers.size()));
            }
        }
        diverged.entrySet().removeIf(each -> repair(each.getKey(), each.getValue()));
        if (node.leads()
                && state.isUncompared()
                && System.nanoTime() - comparedNanos >= settings.compareEvery().toNanos()) {
            comparedNanos = System.nanoTime();
            var _ = node.append(new Command.Compare().encoded());
        }
    }

    private void begin(ReplicatedState.Sample sample) {
        state.instances().awaitBacklogs(TimeUnit.SECONDS.toNanos(1));
        ranked = sample.protocol() >= Protocol.REMOVAL;
        lastCalls.clear();
        known.clear();
        undecided.clear();
        Map<Member, Vote> votes = new HashMap<>();
        for (ObjectState.View each : sample.objects()) {
            byte[] saved = compaction.stateOf(each);
            if (saved != null && state.view(each.of()).revision() == each.revision()) {
                StateHash hash = cache.computeIfAbsent(saved, _ -> ReplicaCheckpoints.hash(saved));
                votes.put(each.of().object(), new Vote(hash, ranked && each.executed(), ranked ? each.answered() : 0));
                undecided.add(each.of());
                if (sample.protocol() >= Protocol.OUTCOMES) {
                    lastCalls.put(each.of().object(), each.lastIndex());
                }
            }
        }
        indexBefore = own.index;
        own = new Hashes(sample.index(), votes);
        comparedNanos = System.nanoTime();
    }

    private void ask(Peer peer) {
        long index = own.index;
        try {
            byte[] answer = Futures.join(
                    connections.ask(peer, Request.HASHES, to -> to.writeLong(index), settings.answerTimeout()));
            known.put(peer, Wire.read(answer, from -> Hashes.read(index, from)));
        } catch (RequestException notYet) {
            // The peer will be asked again.
        }
    }

    /**
     * Picks the winning state of an object from the known hashes. Returns false if more answers could change the
     * result.
     */
    private boolean decide(ObjectState object, int members) {
        StateHash here = Objects.requireNonNull(own.objects.get(object.object())).hash;
        Map<Long, Map<Peer, Vote>> groups = new LinkedHashMap<>();
        known.forEach((peer, hashes) -> {
            Vote vote = hashes.objects.get(object.object());
            if (vote != null && vote.hash.isComparableTo(here)) {
                groups.computeIfAbsent(vote.hash.value(), _ -> new LinkedHashMap<>())
                        .put(peer, vote);
            }
        });
        long lastAnswer = 2 * lastCalls.getOrDefault(object.object(), Long.MAX_VALUE / 2);
        Comparator<Map<Peer, Vote>> preferred = Comparator.<Map<Peer, Vote>>comparingLong(
                        group -> group.values().stream()
                                .mapToLong(Vote::answered)
                                .filter(each -> each >= lastAnswer)
                                .max()
                                .orElse(0))
                .thenComparing(PREFERRED);
        Map<Peer, Vote> winner = groups.values().stream().reduce(Map.of(), BinaryOperator.maxBy(preferred));
        boolean complete = known.size() >= members;
        boolean majority = winner.size() > members / 2;
        if (winner.isEmpty() || winner.equals(groups.get(here.value())) || (!majority && !complete)) {
            return complete;
        }
        if (!ranked && !majority && groups.values().stream().mapToInt(Map::size).sum() < members) {
            monitor.reportProblem(ClusterCode.CLUSTER_DIVERGENCE_UNRESOLVED.with(
                    Messages.text(object.object()),
                    groups.values().stream().map(Map::keySet).toList()));
            return true;
        }
        state.with(object, ObjectState::diverge);
        if (object.repaired() != null) {
            diverged.put(object, winner.keySet());
            monitor.diverged(object.object(), indexBefore, own.index);
        }
        return true;
    }

    /**
     * Repairs a diverged object by copying it from one of the sources. Returns false if the repair has to be tried
     * again.
     */
    private boolean repair(ObjectState object, Set<Peer> sources) {
        for (Peer source : sources) {
            if (object.repaired() != null
                    && transfers.copy(List.of(object), List.of(source), each -> each.repaired() != null)
                    && object.repaired() == null) {
                monitor.repaired(object.object(), source);
                node.machine().saveSoon();
            }
        }
        return object.repaired() == null;
    }
}
