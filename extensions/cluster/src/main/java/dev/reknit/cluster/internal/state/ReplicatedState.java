package dev.reknit.cluster.internal.state;

import dev.reknit.OutcomeUnknownException;
import dev.reknit.cluster.internal.config.ClusterSettings;
import dev.reknit.cluster.internal.protocol.Answer;
import dev.reknit.cluster.internal.protocol.Command;
import dev.reknit.cluster.internal.protocol.Command.Call;
import dev.reknit.cluster.internal.protocol.Command.Found;
import dev.reknit.cluster.internal.protocol.Messages;
import dev.reknit.cluster.internal.protocol.Protocol;
import dev.reknit.cluster.internal.protocol.Wire;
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
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state machine: all objects, the calls already applied, the leases and the time. It is the same on all members at
 * the same log index. Thread-safe; one thread {@linkplain #apply applies} the entries. Methods that are not
 * synchronized also answer while a call runs.
 *
 * <p>A call is identified by its <i>place</i>: the index that its entry would have without batching. Objects, messages
 * and operators use only places, so one call of a batch can be skipped.
 */
public final class ReplicatedState {
    private static final int VERSION = 6;

    /** The snapshot format that is written while the protocol is older than {@link Protocol#OUTCOMES}. */
    private static final int WITHOUT_OUTCOMES = 5;

    /** The snapshot format that is written while the protocol is older than {@link Protocol#REMOVAL}. */
    private static final int WITHOUT_REMOVAL = 4;

    /** The snapshot format used until the protocol is upgraded, so that older members can read the snapshots. */
    private static final int WITHOUT_PROTOCOL = 3;

    /** The snapshot format used until the log contains a batch, so that members without batching can read it. */
    private static final int WITHOUT_BATCHES = 2;

    private final StateListener listener;
    private final Set<Long> givenUp;
    private final Sessions sessions = new Sessions();
    private final LeaseTable leases = new LeaseTable();
    private final InitialStates initialStates = new InitialStates();
    private volatile Map<Member, ObjectState> objects = new ConcurrentHashMap<>();

    /** The objects that are still in a member's former store, each with the name of that member. */
    private final Map<Member, String> reserved = new ConcurrentHashMap<>();

    private final LiveReplicas instances = new LiveReplicas(this);

    /** The objects that were called since the last snapshot, or have calls in it. */
    private final Set<ObjectState> changed = new LinkedHashSet<>();

    /** The sorted keys for each object name whose keys have been listed page by page. */
    private final Map<String, NavigableSet<String>> keys = new HashMap<>();

    /** The fingerprints of the objects imported from former stores. They outlive removal, and reveal no key. */
    private final Set<Long> imports = new HashSet<>();

    /** Whether the cluster had objects before it recorded imports. */
    private boolean unrecordedImports;

    private volatile boolean hasRemovals;
    private volatile long erasedAt;
    private final AtomicInteger generation = new AtomicInteger();
    private boolean snapshotHasCalls;
    private volatile Runnable beforeSnapshot = () -> {};

    /** The names of all current and former voting members. */
    private volatile Set<String> admitted = Set.of();

    /** The time of the last call, which never goes back. */
    private volatile long millis;

    /** The number of batched calls that were not the first call of their entry. */
    private volatile long batched;

    /** How many proposals this process has applied. */
    private volatile long proposals;

    private volatile int protocol = Protocol.INITIAL;

    private @Nullable Sample sample;
    private volatile boolean uncompared;

    /** The objects as of a log entry. An object whose lock is held is added when the lock is released. */
    public record Sample(long index, int protocol, Queue<ObjectState.View> objects) {}

    /** The outcome of a call whose object was removed before the call was applied. */
    public static final class ObjectRemoved extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    /** Creates an empty state. {@code givenUp} holds the places of the calls that {@code skipEntries} skips. */
    public ReplicatedState(StateListener listener, Set<Long> givenUp) {
        this.listener = listener;
        this.givenUp = givenUp;
    }

    // ---- the log

    /**
     * Applies an entry.
     *
     * @param answered whether this member leads, so that a caller in another process may wait for the answer
     */
    public synchronized Answer apply(long index, Command command, boolean answered) {
        byte[] result = null;
        switch (command) {
            case Call call -> result = make(place(index), call, answered);
            case Command.Batch batch -> result = make(index, batch, answered);
            case Found found -> found(found, place(index));
            case Command.Reserve reserve -> reserved.put(reserve.object(), reserve.member());
            case Command.Skip skip -> skip(skip.index());
            case Command.Take take -> {
                leases.take(take, index);
                advance(take.millis());
            }
            case Command.Hold hold -> leases.hold(hold, index);
            case Command.Upgrade upgrade -> {
                if (protocol < Protocol.REMOVAL) {
                    unrecordedImports = !objects.isEmpty() || !reserved.isEmpty();
                }
                protocol = Math.max(protocol, upgrade.protocol());
            }
            case Command.Remove remove -> remove(remove, index);
            case Command.Imported imported -> imports.addAll(imported.fingerprints());
            case Command.Decide decide -> decide(decide);
            case Command.Differ differ ->
                differ.objects()
                        .forEach(object ->
                                with(find(object), each -> each.decisions().differ(millis)));
            case Command.Compare _ -> sample(place(index));
            case Command.Padding _ -> {}
        }
        return new Answer(index, result == null ? Wire.NOTHING : result);
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // The caller holds the monitor.
    private byte[] make(long index, Command.Batch batch, boolean answered) {
        List<byte[]> results = new ArrayList<>();
        for (Command each : batch.commands()) {
            batched += results.isEmpty() ? 0 : 1;
            results.add(apply(index, each, answered).result());
        }
        return answered ? Answer.joined(results) : Wire.NOTHING;
    }

    private byte @Nullable [] make(long place, Call call, boolean answered) {
        if (!sessions.add(call.process(), call.number())) {
            return null;
        }
        ObjectState object = objects.get(call.object());
        if (object == null) {
            fail(call, new ObjectRemoved());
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
                fail(call, Messages.lockLost(call.object(), "another holder has come after token " + each));
                return null;
            }
        }
        changed.add(object);
        // Stays null if the call is queued; the caller's member then computes the result itself.
        byte[] @Nullable [] result = {null};
        object.apply(
                call, new TimedCall(place, millis, call.call()), protocol >= Protocol.OUTCOMES, (replica, outcome) -> {
                    ObjectState.Stuck stuck = object.stuck();
                    if (outcome == null) {
                        if (stuck != null) {
                            fail(
                                    call,
                                    new OutcomeUnknownException("The call is in the log, but " + stuck, stuck.why()));
                        }
                    } else if (listener.made(call, outcome, replica)) {
                        object.answered(place, true);
                    } else if (answered && outcome.failure() == null) {
                        object.answered(place, false);
                        result[0] = replica.encode(outcome.result());
                    }
                });
        return result[0];
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // The caller holds the monitor.
    private void decide(Command.Decide proposal) {
        proposals++;
        with(find(proposal.object()), each -> each.decide(proposal));
        uncompared = true;
    }

    private void advance(long to) {
        millis = Math.max(millis, to);
    }

    private void fail(Call call, RuntimeException why) {
        boolean _ = listener.made(call, new Outcome(null, why), null);
    }

    private void found(Found found, long place) {
        if (objects.containsKey(found.object())) {
            initialStates.drop(found.founding());
            return;
        }
        byte[] whole = initialStates.add(found);
        if (whole == null) {
            return;
        }
        // The place orders the new state after any removed object with the same key.
        Saved saved = found.withCalls()
                ? Wire.read(whole, from -> Wire.readSaved(from, true))
                : new Saved(whole, hasRemovals ? place : 0, List.of());
        boolean original = !hasRemovals || reserved.containsKey(found.object());
        objects.put(found.object(), begin(new ObjectState(found.object(), saved, original, listener)));
        reserved.remove(found.object());
        updateKeys(found.object());
    }

    private ObjectState begin(ObjectState object) {
        if (object.hasCalls()) {
            changed.add(object);
        }
        LiveReplica instance = instances.get(object.object());
        if (instance != null) {
            object.attach(instance);
        }
        return object;
    }

    private void remove(Command.Remove remove, long index) {
        if (!sessions.add(remove.process(), remove.number())) {
            return;
        }
        hasRemovals = true;
        for (Member each : remove.objects()) {
            reserved.remove(each);
            ObjectState removed = objects.remove(each);
            updateKeys(each);
            if (removed != null) {
                changed.remove(removed);
                removed.retire();
            }
            instances.removed(each, index);
        }
        if (remove.erase()) {
            initialStates.clear();
            erasedAt = index;
        }
    }

    private void skip(long index) {
        objects.forEach((object, state) -> {
            if (state.skip(index)) {
                listener.skipped(object, index);
            }
        });
    }

    private void sample(long index) {
        Sample taken = new Sample(index, protocol, new ConcurrentLinkedQueue<>());
        for (ObjectState each : objects.values()) {
            if (!each.isPassive()) {
                each.save(taken.objects::add);
            } else if (protocol >= Protocol.REMOVAL && each.repaired() == null) {
                taken.objects.add(each.view());
            }
        }
        sample = taken;
        uncompared = false;
    }

    /** Records the voting members that a log entry lists. */
    public synchronized void admit(Collection<String> names) {
        Set<String> all = new HashSet<>(admitted);
        all.addAll(names);
        admitted = all;
    }

    // ---- status

    /** Returns the place that corresponds to an entry index. The index must be that of the last fully applied entry. */
    public long place(long index) {
        return index + batched;
    }

    /** Like {@link #place}, but does not count proposals. Only the difference between two values is meaningful. */
    public long countCalls(long index) {
        return place(index) - proposals;
    }

    /** Returns the difference between places and entry indexes; 0 until the log contains a batch. */
    public long batched() {
        return batched;
    }

    /** The {@link Protocol} version that all members have agreed on. */
    public int protocol() {
        return protocol;
    }

    /** Returns whether the founding member has admitted the other members. No call is acknowledged before then. */
    public boolean isFormed(ClusterSettings settings) {
        return hasCalls() || admitted.size() >= settings.members().size();
    }

    public Set<String> admitted() {
        return admitted;
    }

    /** Whether an object was ever called, or a lock taken. */
    public boolean hasCalls() {
        return millis != 0;
    }

    /** Returns the time of the last call. */
    public long millis() {
        return millis;
    }

    /** Returns the index of the last erasure; 0 if there was none. */
    public long erasedAt() {
        return erasedAt;
    }

    public boolean hasRemovals() {
        return hasRemovals;
    }

    public synchronized boolean isImported(long fingerprint) {
        return imports.contains(fingerprint);
    }

    public synchronized boolean hasUnrecordedImports() {
        return unrecordedImports;
    }

    /** Returns a number that changes when the whole state is replaced, possibly by an earlier one. */
    public int generation() {
        return generation.get();
    }

    /** Whether there were calls since the last sample. */
    public boolean isUncompared() {
        return uncompared;
    }

    /** Removes and returns the latest sample; null if there is no new sample. */
    public synchronized @Nullable Sample takeSample() {
        Sample taken = sample;
        sample = null;
        return taken;
    }

    public LeaseTable leases() {
        return leases;
    }

    /** Returns this member's copy of an object, or null if the object does not exist. */
    @Nullable
    public ObjectState find(Member object) {
        return objects.get(object);
    }

    /** Returns why objects have stopped here. {@code gapNanos} is the time allowed for copying a state. */
    public List<String> problems(long gapNanos) {
        List<String> all = new ArrayList<>();
        objects.forEach((object, state) -> {
            ObjectState.Stuck stuck = state.stuck();
            if (stuck != null) {
                all.add(stuck.toString());
            } else if (state.repaired() != null) {
                all.add(Messages.text(object) + " has diverged, and waits for the state of another member");
            } else if (state.hasGapFor(gapNanos)) {
                all.add("it " + Messages.gap(object, state.gap()));
            }
        });
        return all;
    }

    /** Returns the member whose former store still has an object; null if there is none. */
    @Nullable
    public String reservedFor(Member object) {
        return reserved.get(object);
    }

    public boolean exists(Member object) {
        return reserved.containsKey(object) || objects.containsKey(object);
    }

    public synchronized List<Member> objects() {
        return Stream.concat(objects.keySet().stream(), reserved.keySet().stream())
                .distinct()
                .toList();
    }

    /** Returns one page of the keys with a name. The first page builds the index. */
    public synchronized List<String> keys(String name, @Nullable String after, int limit) {
        NavigableSet<String> sorted = keys.computeIfAbsent(
                name,
                _ -> objects().stream()
                        .filter(each -> each.name().equals(name) && each.key() != null)
                        .map(Member::key)
                        .collect(Collectors.toCollection(TreeSet::new)));
        return (after == null ? sorted : sorted.tailSet(after, false))
                .stream().limit(limit).toList();
    }

    private void updateKeys(Member object) {
        Set<String> sorted = keys.get(object.name());
        if (sorted != null && object.key() != null) {
            boolean _ = exists(object) ? sorted.add(object.key()) : sorted.remove(object.key());
        }
    }

    /**
     * Returns the objects that match the predicate, among those that were called since the last snapshot or have calls
     * in that snapshot.
     */
    public synchronized List<ObjectState> changed(Predicate<ObjectState> which) {
        return changed.stream().filter(which).toList();
    }

    /** Returns all objects as of the last applied entry. */
    public synchronized Map<Member, Saved> saved() {
        Map<Member, Saved> all = new HashMap<>();
        objects.forEach((object, state) -> all.put(object, state.export()));
        return all;
    }

    /** Returns an object's state for another member; null if the local copy is missing, diverged or unconfirmed. */
    public synchronized @Nullable Saved transferable(Member object) {
        ObjectState known = objects.get(object);
        if (known == null || known.repaired() != null || known.isUnconfirmed()) {
            return null;
        }
        known.save();
        return known.view().saved();
    }

    public synchronized ObjectState.View view(ObjectState object) {
        return object.view();
    }

    /** Runs a task on an object while no log entry is being applied, unless the object was removed or replaced. */
    public synchronized void with(@Nullable ObjectState object, Consumer<ObjectState> task) {
        if (object != null && objects.get(object.object()) == object) {
            task.accept(object);
        }
    }

    /** Tests an object while no log entry is being applied; returns false if the object was removed or replaced. */
    public synchronized boolean test(ObjectState object, Predicate<ObjectState> condition) {
        return objects.get(object.object()) == object && condition.test(object);
    }

    /** Queries an object while no log entry is being applied; returns null if the object was removed or replaced. */
    public synchronized <T> @Nullable T get(ObjectState object, Function<ObjectState, @Nullable T> query) {
        return objects.get(object.object()) == object ? query.apply(object) : null;
    }

    /** Runs a task while no log entry is being applied, unless the given object exists. */
    public synchronized void ifAbsent(Member object, Runnable task) {
        if (!objects.containsKey(object)) {
            task.run();
        }
    }

    // ---- the application's instances

    public LiveReplicas instances() {
        return instances;
    }

    public @Nullable Replica replica(Member object) {
        return instances.replica(object);
    }

    public synchronized void join(Replica replica) {
        instances.join(replica);
    }

    public synchronized void leave(Replica replica) {
        instances.leave(replica);
    }

    public synchronized void close(Replica replica) {
        instances.close(replica);
    }

    // ---- snapshots

    /** Sets a task that runs before a snapshot is written, without the monitor. */
    public void beforeSnapshot(Runnable task) {
        beforeSnapshot = task;
    }

    /** Returns whether a class requests a snapshot, or a new snapshot would eliminate the calls in the last one. */
    public synchronized boolean isSnapshotDue() {
        return changed.stream().anyMatch(ObjectState::isDue)
                || (snapshotHasCalls && changed.stream().noneMatch(each -> each.hasCalls() || each.isUnconfirmed()));
    }

    public void write(DataOutput to) throws IOException {
        beforeSnapshot.run();
        writeState(to);
    }

    /** Returns the oldest format that holds the state, which every member can read. */
    private int version() {
        if (protocol >= Protocol.OUTCOMES) {
            return VERSION;
        } else if (protocol > Protocol.INITIAL) {
            return protocol >= Protocol.REMOVAL ? WITHOUT_OUTCOMES : WITHOUT_REMOVAL;
        }
        return batched > 0 ? WITHOUT_PROTOCOL : WITHOUT_BATCHES;
    }

    private synchronized void writeState(DataOutput to) throws IOException {
        int version = version();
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
            if (version > WITHOUT_REMOVAL) {
                to.writeBoolean(each.isOriginal());
            }
            if (version > WITHOUT_OUTCOMES) {
                each.decisions().write(to);
            }
        }
        changed.removeIf(each -> !each.hasCalls() && !each.isUnconfirmed());
        snapshotHasCalls = !changed.isEmpty();
        initialStates.write(to);
        leases.write(to);
        to.writeUTF(String.join(",", admitted));
        to.writeInt(reserved.size());
        for (Map.Entry<Member, String> each : reserved.entrySet()) {
            Wire.write(each.getKey(), to);
            to.writeUTF(each.getValue());
        }
        if (version > WITHOUT_REMOVAL) {
            to.writeBoolean(hasRemovals);
            to.writeLong(erasedAt);
            to.writeBoolean(unrecordedImports);
            Wire.writeLongs(imports, to);
        }
    }

    /**
     * Replaces this state by a snapshot, and reloads the application's instances.
     *
     * @throws UnsupportedOperationException if a later release has written it
     */
    public synchronized void read(DataInput from) throws IOException {
        int version = from.readInt();
        if (version > VERSION) {
            throw new UnsupportedOperationException("Its snapshot is of version " + version
                    + ", and this version of Reknit reads up to " + VERSION + ". Update it");
        }
        generation.incrementAndGet();
        protocol = version > WITHOUT_PROTOCOL ? Protocol.checkKnown(from.readInt()) : Protocol.INITIAL;
        long ahead = version > WITHOUT_BATCHES ? from.readLong() : 0;
        millis = from.readLong();
        sessions.read(from);
        readObjects(from, version);
        initialStates.read(from);
        reserved.clear();
        if (version > 1) {
            leases.read(from);
            String names = from.readUTF();
            admitted = names.isEmpty() ? Set.of() : Set.of(names.split(",", -1));
            for (int left = from.readInt(); left > 0; left--) {
                reserved.put(Wire.readObject(from), from.readUTF());
            }
        }
        boolean current = version > WITHOUT_REMOVAL;
        hasRemovals = current && from.readBoolean();
        erasedAt = current ? from.readLong() : 0;
        unrecordedImports = current && from.readBoolean();
        imports.clear();
        imports.addAll(current ? Wire.readLongs(from) : List.of());
        batched = ahead;
        generation.incrementAndGet();
    }

    private void readObjects(DataInput from, int version) throws IOException {
        Map<Member, ObjectState> read = new ConcurrentHashMap<>();
        for (int left = from.readInt(); left > 0; left--) {
            ObjectState object = new ObjectState(
                    Wire.readObject(from),
                    Wire.readSaved(from, version > 1),
                    version <= WITHOUT_REMOVAL || from.readBoolean(),
                    listener);
            if (version > WITHOUT_OUTCOMES) {
                object.decisions().read(from);
            }
            for (long each : givenUp) {
                if (object.skip(each)) {
                    listener.skipped(object.object(), each);
                }
            }
            object.unconfirmed(object.hasUnrecordedCalls());
            read.put(object.object(), object);
        }
        Collection<ObjectState> before = objects.values();
        changed.clear();
        keys.clear();
        instances.unpinAll();
        read.values().forEach(this::begin);
        objects = read;
        snapshotHasCalls = !changed.isEmpty();
        uncompared = !read.isEmpty();
        before.forEach(ObjectState::retire);
    }

    /** Resets this state machine to the state before the first entry. */
    public void clear() throws IOException {
        byte[] empty = Wire.bytes(new ReplicatedState(listener, givenUp)::write);
        read(new DataInputStream(new ByteArrayInputStream(empty)));
    }
}
