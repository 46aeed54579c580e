package dev.reknit.cluster;

import dev.reknit.OutcomeUnknownException;
import dev.reknit.cluster.Command.Call;
import dev.reknit.cluster.Command.Found;
import dev.reknit.runtime.store.ReplicatedStore.Outcome;
import dev.reknit.runtime.store.ReplicatedStore.Replica;
import dev.reknit.runtime.store.ReplicatedStore.Saved;
import dev.reknit.runtime.store.ReplicatedStore.TimedCall;
import dev.reknit.runtime.store.SharedStore.Member;
import java.io.ByteArrayInputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the log amounts to: all objects, the calls that were made, the leases, and the time. The same for all members that are at the same place in the log. Safe for use by several threads; one
 * thread {@linkplain #apply applies} the entries. What is not synchronized answers also while a call runs.
 *
 * <p>Calls are known by their <i>place</i>: the index that their entry would have if no calls had ever shared one. Objects, messages and operators know no other index, so one call
 * of a batch can be given up.
 */
final class ReplicatedState {
    private static final int VERSION = 4;

    /** Written until the protocol is upgraded, so that older members can be sent a snapshot. */
    private static final int WITHOUT_PROTOCOL = 3;

    /** Is written until there is a batch, so that members which know none can be sent a snapshot. */
    private static final int WITHOUT_BATCHES = 2;

    private final Listener listener;
    private final Set<Long> givenUp;
    private final Sessions sessions = new Sessions();
    private final LeaseTable leases = new LeaseTable();
    private volatile Map<Member, ObjectState> objects = new ConcurrentHashMap<>();

    /** Parts of states that are offered. */
    private final Map<UUID, TreeMap<Integer, byte[]>> offered = new LinkedHashMap<>();

    /** Objects that are still in the former store of a member, with its name. */
    private final Map<Member, String> reserved = new HashMap<>();

    /** Objects of this process that the others do not know yet. */
    private final Map<Member, Replica> unknown = new HashMap<>();

    /** The names of all who are members, or have been. */
    private volatile Set<String> admitted = Set.of();

    /** The time of the last call, which never goes back. */
    private volatile long millis;

    /** How many calls have followed another one within an entry. */
    private volatile long batched;

    private volatile int protocol = Protocol.INITIAL;

    private @Nullable Sample sample;
    private volatile boolean uncompared;

    /** The states that the objects of this process had at an entry. */
    record Sample(long index, Map<Member, byte[]> states) {}

    /** Is told what happens, before the next entry is applied. */
    interface Listener {
        /**
         * A call was made, or never will be.
         *
         * @param replica that has made it; null if the outcome is a failure that no body threw
         * @return whether its caller is in this process
         */
        boolean made(Call call, Outcome outcome, @Nullable Replica replica);

        /** An object does not go on in this process from now on. */
        default void stopped(ObjectState.Stuck stuck) {}

        /** The state of an object cannot be saved, so that its calls are kept. */
        default void unsaved(Member object, RuntimeException why) {}

        /** A call was given up. */
        default void skipped(Member object, long index) {}
    }

    /** {@code givenUp}: the places of calls that are passed over. */
    ReplicatedState(Listener listener, Set<Long> givenUp) {
        this.listener = listener;
        this.givenUp = givenUp;
    }

    // ---- the log

    /**
     * Applies an entry.
     *
     * @param answered whether somebody waits for the answer who may be in another process
     */
    synchronized Answer apply(long index, Command command, boolean answered) {
        byte[] result = null;
        if (command instanceof Call call) {
            result = make(place(index), call, answered);
        } else if (command instanceof Command.Batch batch) {
            result = make(index, batch, answered);
        } else if (command instanceof Found found) {
            found(found);
        } else if (command instanceof Command.Reserve reserve) {
            reserved.put(reserve.object(), reserve.member());
        } else if (command instanceof Command.Skip skip) {
            skip(skip.index());
        } else if (command instanceof Command.Take take) {
            leases.take(take, index);
            advance(take.millis());
        } else if (command instanceof Command.Hold hold) {
            leases.hold(hold, index);
        } else if (command instanceof Command.Upgrade upgrade) {
            protocol = Math.max(protocol, upgrade.protocol());
        } else {
            sample(place(index));
        }
        return new Answer(index, result == null ? Wire.NOTHING : result);
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // It has the monitor.
    private byte[] make(long index, Command.Batch batch, boolean answered) {
        List<byte[]> results = new ArrayList<>();
        for (Call each : batch.calls()) {
            batched += results.isEmpty() ? 0 : 1;
            results.add(Objects.requireNonNullElse(make(place(index), each, answered), Wire.NOTHING));
        }
        return answered ? Answer.joined(results) : Wire.NOTHING;
    }

    private byte @Nullable [] make(long place, Call call, boolean answered) {
        ObjectState object = objects.get(call.object()); // Whoever sends a call has seen that it is there.
        if (!sessions.add(call.process(), call.number()) || object == null) {
            return null;
        }
        advance(call.millis());
        uncompared = true;
        if (givenUp.contains(place)) {
            listener.skipped(call.object(), place);
            return null;
        }
        for (long each : call.tokens()) {
            if (!leases.isHeld(each)) {
                fail(call, Calls.lockLost(call.object(), "another holder has come after token " + each));
                return null;
            }
        }
        Outcome outcome = object.make(new TimedCall(place, millis, call.call()));
        Replica replica = object.replica();
        if (outcome != null && replica != null) {
            boolean isOwn = listener.made(call, outcome, replica);
            return answered && !isOwn && outcome.failure() == null ? replica.encode(outcome.result()) : null;
        }
        ObjectState.Stuck stuck = object.stuck();
        if (stuck != null) {
            fail(call, new OutcomeUnknownException("The call is in the log, but " + stuck, stuck.why()));
        }
        return null;
    }

    private void advance(long to) {
        millis = Math.max(millis, to);
    }

    private void fail(Call call, RuntimeException why) {
        boolean unused = listener.made(call, new Outcome(null, why), null);
    }

    private void found(Found found) {
        if (objects.containsKey(found.object())) {
            offered.remove(found.founding());
            return;
        }
        TreeMap<Integer, byte[]> parts = offered.computeIfAbsent(found.founding(), any -> new TreeMap<>());
        parts.put(found.part(), found.bytes());
        if (parts.size() < found.parts()) {
            return;
        }
        offered.remove(found.founding());
        reserved.remove(found.object());
        ByteBuffer whole = ByteBuffer.allocate(
                parts.values().stream().mapToInt(each -> each.length).sum());
        parts.values().forEach(whole::put);
        Saved saved = found.withCalls()
                ? Wire.read(whole.array(), from -> Wire.readSaved(from, true))
                : new Saved(whole.array(), 0, List.of());
        objects.put(found.object(), begin(found.object(), saved));
    }

    private ObjectState begin(Member object, Saved saved) {
        ObjectState begun = new ObjectState(object, saved, listener);
        Replica here = unknown.remove(object);
        if (here != null) {
            begun.join(here);
        }
        return begun;
    }

    private void skip(long index) {
        objects.forEach((object, state) -> {
            if (state.skip(index)) {
                listener.skipped(object, index);
            }
        });
    }

    private void sample(long index) {
        Map<Member, byte[]> states = new HashMap<>();
        objects.forEach((object, state) -> {
            if (state.save(true)) {
                states.put(object, state.saved().state());
            }
        });
        sample = new Sample(index, states);
        uncompared = false;
    }

    /** The log says who the members are. */
    synchronized void admit(Collection<String> names) {
        Set<String> all = new HashSet<>(admitted);
        all.addAll(names);
        admitted = all;
    }

    // ---- how it stands

    /** The place that the state is at, given the last entry that it has as a whole: while a call runs, the one before it. */
    long place(long index) {
        return index + batched;
    }

    /** By how much places are ahead of indexes; 0 until there is a batch. */
    long batched() {
        return batched;
    }

    /** The {@link Protocol} version that all members have agreed on. */
    int protocol() {
        return protocol;
    }

    Set<String> admitted() {
        return admitted;
    }

    /** Whether an object was ever called, or a lock taken. */
    boolean hasCalls() {
        return millis != 0;
    }

    /** Whether there were calls since the last sample. */
    boolean isUncompared() {
        return uncompared;
    }

    /** The last one; null if it was taken before. */
    synchronized @Nullable Sample takeSample() {
        Sample taken = sample;
        sample = null;
        return taken;
    }

    LeaseTable leases() {
        return leases;
    }

    /** Null if the log does not have the object. */
    @Nullable
    ObjectState find(Member object) {
        return objects.get(object);
    }

    /** Why objects do not go on here. */
    List<String> problems() {
        List<String> all = new ArrayList<>();
        objects.forEach((object, state) -> {
            ObjectState.Stuck stuck = state.stuck();
            if (stuck != null) {
                all.add(stuck.toString());
            } else if (state.mended() != null) {
                all.add(Calls.text(object) + " has diverged, and waits for the state of another member");
            }
        });
        return all;
    }

    /** The member in whose former store an object is; null if there is none. */
    synchronized @Nullable String reservedFor(Member object) {
        return reserved.get(object);
    }

    /** The objects of this process that the others do not know yet. */
    synchronized List<Replica> unknown() {
        return List.copyOf(unknown.values());
    }

    synchronized List<Member> objects() {
        return Stream.concat(objects.keySet().stream(), reserved.keySet().stream())
                .distinct()
                .toList();
    }

    synchronized List<Member> objects(Predicate<ObjectState> which) {
        return objects.entrySet().stream()
                .filter(each -> which.test(each.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** All objects at one entry. */
    synchronized Map<Member, Saved> saved() {
        Map<Member, Saved> all = new HashMap<>();
        objects.forEach((object, state) -> all.put(object, state.saved()));
        return all;
    }

    /** What an object holds after all its calls; null if this member cannot tell. */
    synchronized @Nullable Saved whole(Member object) {
        ObjectState known = objects.get(object);
        Saved saved = known == null || known.mended() != null ? null : known.saved();
        return saved != null && saved.later().isEmpty() ? saved : null;
    }

    // ---- the objects of this process

    /**
     * Takes up an object that the program has constructed.
     *
     * @throws IllegalStateException if there is one already
     */
    synchronized void join(Replica replica) {
        ObjectState known = objects.get(replica.member());
        Replica other = known == null ? unknown.get(replica.member()) : known.replica();
        if (other != null) {
            throw new IllegalStateException("There is an object " + other
                    + " in this program already. Only one may be alive: keep it and use it, or give the new one another @Key, or"
                    + " call Checkpoints.release with the other");
        }
        if (known == null) {
            unknown.put(replica.member(), replica);
        } else {
            known.join(replica);
        }
    }

    synchronized void leave(Replica replica) {
        boolean unused = unknown.remove(replica.member(), replica);
        ObjectState known = objects.get(replica.member());
        if (known != null && known.replica() == replica) {
            known.leave();
        }
    }

    /** Does something with an object between two entries, if there is one. */
    synchronized void with(Member object, Consumer<ObjectState> task) {
        ObjectState known = objects.get(object);
        if (known != null) {
            task.accept(known);
        }
    }

    // ---- snapshots

    synchronized void write(DataOutput to) throws IOException {
        int version = protocol > Protocol.INITIAL ? VERSION : batched > 0 ? WITHOUT_PROTOCOL : WITHOUT_BATCHES;
        to.writeInt(version);
        if (version > WITHOUT_PROTOCOL) {
            to.writeInt(protocol);
        }
        if (version > WITHOUT_BATCHES) {
            to.writeLong(batched);
        }
        to.writeLong(millis);
        sessions.write(to);
        to.writeInt(objects.size());
        for (ObjectState each : objects.values()) {
            each.write(to);
        }
        to.writeInt(offered.size());
        for (Map.Entry<UUID, TreeMap<Integer, byte[]>> each : offered.entrySet()) {
            Wire.write(each.getKey(), to);
            to.writeInt(each.getValue().size());
            for (Map.Entry<Integer, byte[]> part : each.getValue().entrySet()) {
                to.writeInt(part.getKey());
                Wire.write(part.getValue(), to);
            }
        }
        leases.write(to);
        to.writeUTF(String.join(",", admitted));
        to.writeInt(reserved.size());
        for (Map.Entry<Member, String> each : reserved.entrySet()) {
            Wire.write(each.getKey(), to);
            to.writeUTF(each.getValue());
        }
    }

    /**
     * Takes another state in place of this one. The objects of the program get it, too.
     *
     * @throws UnsupportedOperationException if a later version has written it
     */
    synchronized void read(DataInput from) throws IOException {
        int version = from.readInt();
        if (version > VERSION) {
            throw new UnsupportedOperationException("Its snapshot is of version " + version
                    + ", and this version of Reknit reads up to " + VERSION + ". Update it");
        }
        protocol = version > WITHOUT_PROTOCOL ? Protocol.checkKnown(from.readInt()) : Protocol.INITIAL;
        long ahead = version > WITHOUT_BATCHES ? from.readLong() : 0;
        millis = from.readLong();
        sessions.read(from);
        readObjects(from, version > 1);
        offered.clear();
        for (int left = from.readInt(); left > 0; left--) {
            TreeMap<Integer, byte[]> parts = new TreeMap<>();
            offered.put(Wire.readId(from), parts);
            for (int more = from.readInt(); more > 0; more--) {
                parts.put(from.readInt(), Wire.readBytes(from));
            }
        }
        reserved.clear();
        if (version > 1) {
            leases.read(from);
            String names = from.readUTF();
            admitted = names.isEmpty() ? Set.of() : Set.of(names.split(",", -1));
            for (int left = from.readInt(); left > 0; left--) {
                reserved.put(Wire.readObject(from), from.readUTF());
            }
        }
        batched = ahead;
    }

    private void readObjects(DataInput from, boolean indexed) throws IOException {
        Map<Member, Saved> saved = new HashMap<>();
        for (int left = from.readInt(); left > 0; left--) {
            saved.put(Wire.readObject(from), Wire.readSaved(from, indexed));
        }
        Collection<ObjectState> before = objects.values();
        before.stream()
                .map(ObjectState::replica)
                .filter(Objects::nonNull)
                .forEach(each -> unknown.put(each.member(), each));
        Map<Member, ObjectState> read = new ConcurrentHashMap<>();
        saved.forEach((object, each) -> read.put(object, begin(object, each)));
        objects = read;
        before.forEach(ObjectState::endDivergence);
    }

    /** Begins before the first entry. */
    void clear() throws IOException {
        byte[] empty = Wire.bytes(new ReplicatedState(listener, givenUp)::write);
        read(new DataInputStream(new ByteArrayInputStream(empty)));
    }
}
