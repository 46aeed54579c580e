package dev.reknit.runtime.durable.replica;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.ReadGate;
import dev.reknit.runtime.durable.changes.ClosedParts;
import dev.reknit.runtime.durable.context.DataLoss;
import dev.reknit.runtime.durable.context.DurableClass;
import dev.reknit.runtime.durable.outbox.OutboxFields;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.read.ConstructedObjects;
import dev.reknit.runtime.encoding.read.GraphDecoding;
import dev.reknit.runtime.encoding.types.AddedFields;
import dev.reknit.runtime.encoding.types.Saveable;
import dev.reknit.runtime.encoding.types.StateOwners;
import dev.reknit.runtime.encoding.types.StateTypes;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.journal.LogIndex;
import dev.reknit.runtime.journal.commands.Journal;
import dev.reknit.runtime.journal.commands.JournalOwner;
import dev.reknit.runtime.journal.commands.OrderedCalls;
import dev.reknit.runtime.state.ChangeTracker;
import dev.reknit.runtime.state.CheckpointGate;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.Scope;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.store.ReplicatedStore;
import dev.reknit.runtime.store.ReplicatedStore.Outcome;
import dev.reknit.runtime.store.SharedStore.Member;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The runtime's counterpart of an object of which each member of a cluster holds a replica. Its journaled calls go to
 * the {@link ReplicatedStore}, which executes them here in log order. Any other change is rolled back.
 *
 * <p>The object is used from two sides:
 *
 * <ul>
 *   <li>The application's calls find this instance as the listener of the object's lock. A journaled call is encoded by
 *       {@link #ordered}, and sent to the cluster instead of running its body. Any other call waits in
 *       {@link #entering} for the newest state, and then reads it locally.
 *   <li>The store executes the calls of the log by {@link #make}, or by {@link #tentatively} if the members compare
 *       their effects before they commit. It transfers whole states by {@link #save} and {@link #load}.
 * </ul>
 *
 * <p>The lock normally rejects changes. Only {@code make}, {@code tentatively} and {@code load} allow them, while they
 * hold the lock. The cluster's log has every change, so the local {@code journal} has no store, and the callbacks that
 * would write to it do nothing.
 *
 * <p>The object is in use from {@link #construct} until {@link #release}, {@link #close} or {@link #removed} sets
 * {@code whyClosed}. It is <i>spoiled</i> if its state may differ from that of the other members, and then needs a
 * {@code load}. A {@link StandIn} is a temporary instance that joins no store; here it provides an initial state.
 */
public final class ReplicatedObject implements JournalOwner, ReplicatedStore.Replica {
    /** These methods read the local copy without asking other members. */
    private static final Set<String> LOCAL_METHODS = Set.of("toString()", "hashCode()", "equals(Object)");

    private static final String UNJOURNALED_CHANGE =
            "the object is replicated, and only journaled calls reach other members;"
                    + " annotate the method with @Journaled";
    private static final String CALL_HOLDS_MONITOR =
            "it is replicated, and a call must not hold its monitor while it waits for the cluster; remove"
                    + " synchronized from the method. If there is none, weave the class with this version of Reknit";

    /** The application's object. */
    private final Object self;

    private final InstanceLock lock;
    private final Identity identity;
    private final ReplicatedStore store;
    private final Environment environment;
    private final Journal journal;
    private final StateTypes types;
    /** Encodes journaled calls for the cluster, and runs those that arrive from its log. */
    private final OrderedCalls calls;

    private final DurableClass type;
    private final Member member;
    /**
     * Tracks the objects of the state; its {@code changeTracker()} is notified of writes to them. Each {@link #load}
     * replaces it.
     */
    private volatile ReplicaParts parts;

    // ---- for the running call

    /** Whether a journaled call is running. Guarded by the object's lock. */
    private boolean isExecuting;

    /** Whether the running call is that of another process. Guarded by the object's lock. */
    private boolean isRemoteCall;

    /** The scope around the calls of the running trial. Guarded by the object's lock. */
    private @Nullable Scope trialScope;

    /** Opens the scope of {@link #tentatively}; created on first use. */
    private @Nullable CheckpointGate trialGate;

    // ---- for the life cycle

    /** The reason why the object rejects calls; null while it is in use. */
    private volatile @Nullable String whyClosed;

    /**
     * Whether a container has constructed the object, which may be a proxy for another instance. Such an object is
     * released if another instance needs its identity. Cleared by the first use or lookup.
     */
    private volatile boolean provisional;

    /** The key and factory of the latest lookup; null if it was never obtained by key. */
    private volatile @Nullable Object lookupKey;

    private volatile @Nullable Function<Object, ?> factory;

    // ---- about the last saved or loaded state

    private volatile int stateBytes;

    private ReplicatedObject(
            Object self, DurableClass type, Identity identity, ReplicatedStore store, Environment environment) {
        this.self = self;
        this.lock = InstanceLock.of(self);
        this.identity = identity;
        this.store = store;
        this.environment = environment;
        this.journal = new Journal(null, new LogIndex(), identity.name(), identity.key(), type.methods());
        this.types = StateTypes.ofDurable(type.type(), type.classes()).with(new Owners());
        types.constructed(self);
        this.calls = new OrderedCalls(journal, types, (call, method, memory) -> {
            checkInUse(method);
            beginUse(method);
            return store.call(this, call, method, memory);
        });
        this.type = type;
        this.member = identity.member();
        this.parts = new ReplicaParts(self, identity, types);
        // Calls go to the cluster; one that reaches this journal directly is rejected.
        journal.close(CALL_HOLDS_MONITOR);
    }

    // ---- life cycle

    /**
     * Takes control of a constructed object. The result has yet to {@linkplain ReplicatedStore#join join} its store.
     *
     * @throws IllegalStateException if the object's class cannot be replicated
     */
    public static ReplicatedObject construct(
            Object self, DurableClass type, Identity identity, ReplicatedStore store, Environment environment) {
        if (!OutboxFields.of(type).isEmpty()) {
            throw new IllegalStateException(type.type().getName() + " has an Outbox, which every machine would"
                    + " deliver. Let the caller of the journaled method send its messages");
        }
        guardReads(type.type());
        ReplicatedObject replica = new ReplicatedObject(self, type, identity, store, environment);
        replica.lock.lock();
        try {
            replica.lock.listener(replica);
            replica.rejectChanges();
        } finally {
            replica.lock.unlock();
        }
        // Only a container instantiates a generated subclass of the durable class.
        replica.provisional = self.getClass() != type.type();
        return replica;
    }

    /**
     * Rejects a class with a method that has neither a scope nor a {@link ReadGate}, since it would read stale state.
     */
    private static void guardReads(Class<?> type) {
        for (Class<?> each = type; Saveable.class.isAssignableFrom(each); each = each.getSuperclass()) {
            ReadGate.switchOn(each);
            Method method = ReadGate.unguardedMethod(each);
            if (method != null) {
                throw new IllegalStateException(type.getName() + " is replicated, but its method "
                        + method.getName() + " could read stale state. Make sure that " + each.getName()
                        + " is @Checkpointed, and weave it with this version of Reknit");
            }
        }
    }

    /** Returns the runtime's side of an object; null if it is not replicated. */
    public static @Nullable ReplicatedObject of(Object object) {
        return InstanceLock.of(object).listener() instanceof ReplicatedObject replicated && replicated.self == object
                ? replicated
                : null;
    }

    /** Resolves saved references to durable objects. Only a reference to this object itself is allowed. */
    private final class Owners implements StateOwners {
        @Override
        public Object find(Class<?> type, @Nullable String key) {
            if (type == type().type() && Objects.equals(key, identity.key())) {
                return self;
            }
            throw new StateReadException("it refers to a " + type.getName()
                    + ", which is a separate durable object; keep its key, and let the caller look it up");
        }
    }

    public boolean isProvisional() {
        return provisional;
    }

    /** Records how to construct the object's successor, in case another member removes the object. */
    public void obtainedByKey(Object key, Function<Object, ?> by) {
        provisional = false;
        lookupKey = key;
        factory = by;
    }

    public boolean isClosed() {
        return whyClosed != null;
    }

    /** Detaches the instance from its store, so that another can be constructed. */
    public void release() {
        rejectChanges(); // Waits for readers, and detects a deadlock with a reader.
        store.leave(this);
        ClosedParts.mark(self, parts.changeTracker()); // Later writes to these parts are reported as lost.
        close("was released; construct another object, which gets the current state");
    }

    /** Rejects all further calls. */
    void close(String why) {
        whyClosed = identity + " " + why;
        parts.changeTracker().retire(); // Another object may now track the parts.
    }

    @Override
    public void removed() {
        whyClosed = identity + " was removed; construct another object";
        // The state is gone, so no part is flagged as it is in release(), and no later write is reported as lost.
        parts.changeTracker().endFinalState();
    }

    /** An object that was obtained by key starts again with a {@link #newState} if another member removes it. */
    @Override
    public boolean outlivesRemoval() {
        return factory != null;
    }

    /** Returns the initial state, which it saves from a temporary instance that the factory constructs. */
    @Override
    public byte @Nullable [] newState() {
        Function<Object, ?> by = Objects.requireNonNull(factory);
        Object key = Objects.requireNonNull(lookupKey);
        try (Environment.Binding _ = Environment.current() == environment ? null : environment.bind()) {
            return new StandIn(identity, store, environment).with(() -> by.apply(key), ReplicatedObject::save);
        }
    }

    // ---- the application's calls (JournalOwner)

    @Override
    public OrderedCalls ordered() {
        return calls;
    }

    /** Before a local call takes the lock, waits until this replica has the newest state. */
    @Override
    public void entering(Site site) {
        checkInUse(site.toString());
        if (JournalOwner.isInCall()) {
            throw new IllegalStateException(
                    site + " of " + identity + " is called by a journaled call on another object, whose replay"
                            + " could see a different state. Read the value before that call, and pass it in");
        }
        if (!LOCAL_METHODS.contains(site.member())) {
            beginUse(site.toString());
            store.awaitNewest(this, site.toString());
        }
    }

    private void checkInUse(String method) {
        String why = whyClosed;
        if (why != null) {
            throw new IllegalStateException(method + " was not called: " + why);
        }
    }

    /** Checks that this thread may wait for the cluster, and records that the object has been used. */
    private void beginUse(String method) {
        rejectNestedCall(method);
        StandIn.usesAnotherObject(); // Disqualifies a stand-in that this thread may be constructing.
        if (provisional) {
            provisional = false;
        }
    }

    /**
     * Rejects a call that is nested in a call on another replicated object. The log may first need to apply a call to
     * that other object, whose lock this thread holds, which would deadlock.
     */
    private void rejectNestedCall(String method) {
        UndoLog log = UndoLog.current();
        if (log != null && log.isWithin(ReplicatedObject.class)) {
            throw new IllegalStateException(
                    method + " of " + identity + " is called by a method of another replicated object,"
                            + " which could deadlock. Call both from outside");
        }
    }

    @Override
    public boolean isReplicated() {
        return true;
    }

    @Override
    public boolean reportsRollback() {
        return !isRemoteCall;
    }

    /** Sets whether the running call came from another process, in which case its rollback is not reported here. */
    void setRemoteCall(boolean value) {
        isRemoteCall = value;
    }

    @Override
    public Journal journal() {
        return journal;
    }

    @Override
    public void beforeCall(UndoLog log, int from) {}

    @Override
    public long numberOf(Object argument, UndoLog log) {
        return 0;
    }

    @Override
    public void committed(UndoLog log, int from, boolean settled) {
        if (isExecuting) {
            parts.committed(log, from);
        }
    }

    @Override
    public boolean isChanged(UndoLog log, int from) {
        return parts.detectChange(log, from);
    }

    @Override
    public void settled() {}

    @Override
    public void rolledBack() {}

    /**
     * Returns null outside of journaled calls: objects that a read creates, such as a copy for its caller, are not
     * state.
     */
    @Override
    public @Nullable ChangeTracker changeTracker() {
        return isExecuting ? parts.changeTracker() : null;
    }

    @Override
    public boolean isOf(Object object) {
        return object == self;
    }

    @Override
    public @Nullable String key() {
        return identity.key();
    }

    /** Returns why the recovery of another object cannot construct this one from its key. */
    @Override
    public @Nullable String whyNotMade() {
        return "is replicated";
    }

    // ---- executing the calls of the cluster's log (ReplicatedStore.Replica)

    /** Executes an encoded call of the cluster's log. Changes are allowed only for its duration. */
    @Override
    public Outcome make(byte[] call, long millis) {
        return locked(() -> {
            allowChanges();
            isExecuting = true;
            // Members compare the effects of tentative calls by fingerprints. Note that this call changes the state
            // without one.
            parts.fingerprints().changedOtherwise();
            try {
                return calls.run(self, call, millis, parts::watch);
            } finally {
                isExecuting = false;
                rejectChanges();
            }
        });
    }

    /**
     * Runs the calls of a task in one scope, which is rolled back unless the task returns true. The members compare
     * such calls by fingerprints. They never advance the journal's hash of the calls, even if they commit.
     */
    @Override
    public boolean tentatively(Predicate<ReplicatedStore.Trial> task) {
        return locked(() -> {
            long hashBefore = journal.hash();
            parts.fingerprints().begin();
            allowChanges();
            isExecuting = true;
            try {
                return runTrial(task);
            } finally {
                isExecuting = false;
                rejectChanges();
                journal.hash(hashBefore);
            }
        });
    }

    private boolean runTrial(Predicate<ReplicatedStore.Trial> task) {
        if (trialGate == null) {
            trialGate = type.methods().enclosingGate();
        }
        ReplicaTrial trial = new ReplicaTrial(this, parts);
        Scope scope = trialGate.open(self, null);
        trialScope = scope;
        boolean commits = false;
        try {
            commits = task.test(trial);
            return commits;
        } finally {
            trialScope = null;
            if (commits) {
                scope.succeeded();
            } else {
                rollBack(scope, trial);
            }
            parts.fingerprints().end(commits);
        }
    }

    @Override
    public boolean isTrial(Scope scope) {
        return scope == trialScope;
    }

    private void rollBack(Scope scope, ReplicaTrial trial) {
        if (!scope.rollBack()) {
            parts.spoil(); // The rollback was incomplete, so the state must be reloaded.
        } else if (trial.hasSaved()) {
            parts.watchAll(); // Saving has filled the table of parts from the state that is now rolled back.
        }
    }

    @Override
    public byte @Nullable [] encode(@Nullable Object result) {
        return calls.encode(result);
    }

    @Override
    public @Nullable Object decode(byte[] result) {
        return calls.decode(result);
    }

    /** Returns whether the state must be reloaded, after a write outside of calls or an incomplete rollback. */
    @Override
    public boolean isSpoiled() {
        return parts.isSpoiled();
    }

    // ---- saving and loading the whole state

    /** Returns whether a checkpoint is due, given the number of unsaved calls and the age of the oldest. */
    @Override
    public boolean isDue(long unsavedCalls, long nanos) {
        return (type.every() > 0 && unsavedCalls >= type.every())
                || (type.intervalNanos() > 0 && nanos >= type.intervalNanos());
    }

    @Override
    public byte[] save() {
        return locked(() -> {
            byte[] state = parts.save(journal.hash(), types).bytes();
            stateBytes = state.length;
            return state;
        });
    }

    @Override
    public void load(byte[] state) {
        exclusively(() -> {
            // Check and parse the new state before the object is changed.
            ReplicaImage image = ReplicaImage.read(state);
            image.check(types);
            GraphDecoding decoding = new GraphDecoding(types);
            image.records().forEach(decoding::record);
            ClosedParts.mark(self, parts.changeTracker()); // Later writes to these parts are reported as lost.
            fill(decoding, image);
            decoding.loader().finals().discarded().forEach(this::reportReplaced);
            stateBytes = state.length;
            // Retire the change tracker only now: filling the parts of a retired tracker is reported as a lost write.
            parts.changeTracker().retire();
            parts = new ReplicaParts(self, identity, types);
            parts.watchAll();
            parts.fingerprints().loadLabels(image.labels(), decoding);
            calls.goOnFrom(image.hash()); // Gives the journal the loaded state's hash of the calls.
        });
    }

    private void fill(GraphDecoding decoding, ReplicaImage image) {
        allowChanges(); // Methods with @AfterRecovery may write.
        try {
            decoding.fill(self, image.root());
            DataLoss loss = new DataLoss(type, environment);
            loss.check(decoding.loader(), /* failure= */ null);
            decoding.loader().stored().classes().forEach(each -> AddedFields.checkAlikeOnReplicas(each, types));
            loss.settle(self, decoding.loader());
        } finally {
            rejectChanges();
        }
    }

    private void reportReplaced(Field field) {
        Reported reported = environment.part(Reported.class, _ -> new Reported(ConcurrentHashMap.newKeySet()));
        String name = ConstructedObjects.names(List.of(field));
        if (!isClosed() && reported.fields().add(name)) {
            environment.publish(StoreCode.RECOVERY_FINAL_OBJECT_REPLACED.at(store, this, name));
        }
    }

    /** The final fields that were reported in an environment, so that each is reported once. */
    private record Reported(Set<String> fields) {}

    /** Returns the size of the state that was last loaded or saved. */
    public int stateBytes() {
        return stateBytes;
    }

    // ---- locking

    private void allowChanges() {
        lock.refuse(/* why= */ null);
    }

    private void rejectChanges() {
        lock.refuse(UNJOURNALED_CHANGE);
    }

    @Override
    public void exclusively(Runnable task) {
        boolean _ = locked(() -> {
            task.run();
            return true;
        });
    }

    @Override
    public boolean tryExclusively(long nanos, Runnable task) {
        try {
            if (!lock.tryLock() && !lock.tryLock(nanos, TimeUnit.NANOSECONDS)) {
                return false;
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
        try {
            task.run();
            return true;
        } finally {
            lock.unlock();
        }
    }

    /** Runs a task with the object's lock and environment, and outside of any scope of this thread. */
    private <T> T locked(Supplier<T> task) {
        @Nullable Object[] result = new Object[1];
        lock.lock();
        // Binding an environment disables the fast path of all guarded methods, so it is avoided if possible.
        try (Environment.Binding _ = Environment.current() == environment ? null : environment.bind()) {
            if (UndoLog.isOutside()) {
                result[0] = task.get();
            } else {
                UndoLog.apart(() -> result[0] = task.get());
            }
            @SuppressWarnings("unchecked")
            T typed = (T) result[0];
            return typed;
        } finally {
            lock.unlock();
        }
    }

    // ---- accessors

    public ReplicatedStore store() {
        return store;
    }

    public Object self() {
        return self;
    }

    public DurableClass type() {
        return type;
    }

    @Override
    public Member member() {
        return member;
    }

    @Override
    public List<String> formerNames() {
        return type.formerNames();
    }

    /** Returns the object's identity, such as {@code Inventory "main"}. */
    @Override
    public String toString() {
        return identity.toString();
    }
}
