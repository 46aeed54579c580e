package dev.reknit.cluster;

import dev.reknit.runtime.durable.ReplicaCheckpoints;
import dev.reknit.runtime.encoding.StateHash;
import dev.reknit.runtime.store.ReplicatedStore;
import dev.reknit.runtime.store.SharedStore.Member;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Finds objects that hold something else here than in the other members, and makes them anew from one of those. The leader appends an entry at which each member saves its objects. Each
 * hashes them while calls go on, and asks the others for theirs. The majority is right. Where all have a hash and there is none, the most votes are, then the first member by name: all
 * have to go on from one state. One thread {@linkplain #goOn goes on}; any may ask.
 */
final class Comparison {
    private static final Duration TRANSFER = Duration.ofMinutes(2);
    private static final String WHAT = "A comparison of states";

    private final ClusterSettings settings;
    private final Node node;
    private final ReplicatedState state;
    private final Connections connections;
    private final Reads reads;
    private final Monitor monitor;

    /** Those of the same entry as {@link #own}, by the names of their members. */
    private final Map<Peer, Hashes> known = new TreeMap<>(Comparator.comparing(Peer::name));

    private final Set<Member> undecided = new HashSet<>();

    /** Objects that have diverged, and who has them right. */
    private final Map<Member, List<Peer>> diverged = new HashMap<>();

    private volatile Hashes own = new Hashes(0, Map.of());
    private long indexBefore;
    private long comparedNanos = System.nanoTime();

    private record Hashes(long index, Map<Member, StateHash> objects) {
        void write(DataOutput to) throws IOException {
            to.writeInt(objects.size());
            for (Map.Entry<Member, StateHash> each : objects.entrySet()) {
                Wire.write(each.getKey(), to);
                to.writeInt(each.getValue().classes().size());
                for (Map.Entry<String, Integer> type : each.getValue().classes().entrySet()) {
                    to.writeUTF(type.getKey());
                    to.writeInt(type.getValue());
                }
                to.writeLong(each.getValue().value());
            }
        }

        static Hashes read(long index, DataInput from) throws IOException {
            Map<Member, StateHash> objects = new HashMap<>();
            for (int left = from.readInt(); left > 0; left--) {
                Member object = Wire.readObject(from);
                Map<String, Integer> classes = new HashMap<>();
                for (int more = from.readInt(); more > 0; more--) {
                    classes.put(from.readUTF(), from.readInt());
                }
                objects.put(object, new StateHash(from.readLong(), classes));
            }
            return new Hashes(index, objects);
        }
    }

    Comparison(
            ClusterSettings settings,
            Node node,
            ReplicatedState state,
            Connections connections,
            Reads reads,
            Monitor monitor) {
        this.settings = settings;
        this.node = node;
        this.state = state;
        this.connections = connections;
        this.reads = reads;
        this.monitor = monitor;
    }

    void answer(Reception reception) {
        reception.on(Question.HASHES, from -> {
            Hashes last = own;
            if (last.index != from.readLong()) {
                throw Unanswered.notNow("its hashes are of entry " + last.index);
            }
            return Wire.bytes(last::write);
        });
        reception.on(Question.OBJECT, from -> {
            reads.awaitNewest(WHAT);
            ReplicatedStore.Saved whole = state.whole(Wire.readObject(from));
            if (whole == null) {
                throw Unanswered.notNow("it has not made all calls of the object");
            }
            return Wire.bytes(to -> Wire.write(whole, to));
        });
    }

    /** Does what is next. */
    void goOn() {
        ReplicatedState.Sample sample = state.takeSample();
        if (sample != null) {
            begin(sample);
        }
        if (!undecided.isEmpty()) {
            List<Peer> peers = node.peers();
            peers.stream().filter(each -> !known.containsKey(each)).forEach(this::ask);
            undecided.removeIf(each -> decide(each, peers.size()));
        }
        diverged.entrySet().removeIf(each -> mend(each.getKey(), each.getValue()));
        if (node.leads()
                && state.isUncompared()
                && System.nanoTime() - comparedNanos >= settings.compareEvery().toNanos()) {
            comparedNanos = System.nanoTime();
            var unused = node.append(new Command.Compare().encoded());
        }
    }

    private void begin(ReplicatedState.Sample sample) {
        Map<Member, StateHash> hashes = new HashMap<>();
        sample.states().forEach((object, saved) -> hashes.put(object, ReplicaCheckpoints.hash(saved)));
        indexBefore = own.index;
        own = new Hashes(sample.index(), hashes);
        known.clear();
        undecided.clear();
        undecided.addAll(hashes.keySet());
        shorten(settings.snapshotEvery());
        comparedNanos = System.nanoTime();
    }

    private void ask(Peer peer) {
        long index = own.index;
        try {
            byte[] answer = Connections.await(
                    connections.ask(peer, Question.HASHES, to -> to.writeLong(index), settings.answerTimeout()));
            known.put(peer, Wire.read(answer, from -> Hashes.read(index, from)));
        } catch (Unanswered notYet) {
            // It is asked again.
        }
    }

    /** False if that takes more answers. */
    private boolean decide(Member object, int members) {
        StateHash here = Objects.requireNonNull(own.objects.get(object));
        Map<Long, List<Peer>> votes = new LinkedHashMap<>();
        known.forEach((peer, hashes) -> {
            StateHash there = hashes.objects.get(object);
            if (there != null && there.isComparableTo(here)) {
                votes.computeIfAbsent(there.value(), any -> new ArrayList<>()).add(peer);
            }
        });
        List<Peer> right =
                votes.values().stream().reduce(List.of(), (best, each) -> each.size() > best.size() ? each : best);
        if (right.isEmpty() || (right.size() <= members / 2 && known.size() < members)) {
            return false;
        }
        if (right.size() <= members / 2
                && votes.values().stream().mapToInt(List::size).sum() < members) {
            if (votes.size() > 1) {
                monitor.troubled(ClusterCode.CLUSTER_DIVERGENCE_UNRESOLVED.with(Calls.text(object), votes.values()));
            }
        } else if (!right.equals(votes.get(here.value()))) {
            state.with(object, ObjectState::diverge);
            diverged.put(object, right);
            monitor.diverged(object, indexBefore, own.index);
        }
        return true;
    }

    private boolean mend(Member object, List<Peer> right) {
        for (Peer each : right) {
            if (adopt(object, each)) {
                monitor.mended(object, each);
                node.machine().saveSoon();
                return true;
            }
        }
        return false;
    }

    /** Of objects that this program has not constructed, takes the state of a member that has, in place of so many calls or more. */
    void shorten(int calls) {
        for (Member object : state.objects(each -> each.gathered() >= calls)) {
            boolean unused =
                    node.peers().stream().anyMatch(each -> !each.name().equals(settings.self()) && adopt(object, each));
        }
    }

    private boolean adopt(Member object, Peer from) {
        try {
            if (!monitor.reaches(from)) {
                return false;
            }
            byte[] answer =
                    Connections.await(connections.ask(from, Question.OBJECT, to -> Wire.write(object, to), TRANSFER));
            ReplicatedStore.Saved saved = Wire.read(answer, in -> Wire.readSaved(in, true));
            if (!reads.await(() -> node.machine().place() >= saved.index())) {
                return false;
            }
            AtomicBoolean adopted = new AtomicBoolean();
            state.with(object, here -> adopted.set(here.adopt(saved)));
            return adopted.get();
        } catch (Unanswered away) {
            return false;
        }
    }
}
