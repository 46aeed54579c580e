package dev.reknit.cluster.internal.members;

import dev.reknit.cluster.ClusterCode;
import dev.reknit.cluster.internal.config.ClusterSettings;
import dev.reknit.cluster.internal.monitor.Monitor;
import dev.reknit.cluster.internal.protocol.Command;
import dev.reknit.cluster.internal.protocol.Messages;
import dev.reknit.cluster.internal.protocol.Protocol;
import dev.reknit.cluster.internal.protocol.Wire;
import dev.reknit.cluster.internal.rpc.PeerService;
import dev.reknit.cluster.internal.rpc.Request;
import dev.reknit.cluster.internal.state.ObjectState;
import dev.reknit.cluster.internal.state.ReplicatedState;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.ReplicaCheckpoints;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.ReplicatedStore;
import dev.reknit.runtime.store.SharedStore.Member;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreLockedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The store that this application used before it became a cluster member, or that was restored from a backup. The
 * cluster starts with the objects of this store, and records their fingerprints. The fingerprints reveal data that was
 * never imported, and prevent a removed object from being imported again. The store is open only while it is in use.
 * Thread-safe.
 */
public final class FormerStore {
    /** The suffix of the log files of a folder store. */
    private static final String LOG = ".log";

    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final int FINGERPRINTS_PER_ENTRY = 100_000;
    private static final int EXAMPLES = 5;

    private final ClusterSettings settings;
    private final Environment environment;
    private final ReplicatedState state;
    private final Monitor monitor;
    private final Map<Member, Stored> objects = new ConcurrentHashMap<>();

    /** The objects whose latest instance was recovered from this store. */
    private final Set<Member> recovered = ConcurrentHashMap.newKeySet();

    private final long fingerprint;
    private volatile boolean reconciled;

    /**
     * An object of the store.
     *
     * @param readable false if it has a journal that only its class can replay
     * @param fingerprints more than one if a recovery has written a checkpoint since this member started
     */
    private record Stored(boolean readable, Set<Long> fingerprints) {}

    public FormerStore(ClusterSettings settings, Environment environment, ReplicatedState state, Monitor monitor)
            throws IOException {
        this.settings = settings;
        this.environment = environment;
        this.state = state;
        this.monitor = monitor;
        try (Stream<Path> files = Files.list(settings.folderBefore())) {
            if (files.anyMatch(each -> each.toString().endsWith(LOG))) {
                read(checkpoints -> checkpoints
                        .objects()
                        .forEach((object, readable) -> objects.put(
                                object,
                                new Stored(
                                        readable,
                                        new CopyOnWriteArraySet<>(Set.of(checkpoints.fingerprint(object)))))));
            }
        }
        this.fingerprint =
                fingerprints(objects.keySet()).mapToLong(Long::longValue).sum();
    }

    public void answer(PeerService service) {
        service.on(Request.FORMER, from -> Wire.bytes(to -> to.writeLong(fingerprint)));
    }

    public boolean isEmpty() {
        return objects.isEmpty();
    }

    /**
     * Recovers a new instance from this store, if the object can be read only with its class and the cluster may still
     * need the object.
     */
    public void recover(Member object, Consumer<Store> recovery) {
        Stored stored = objects.get(object);
        if (stored == null || stored.readable || !canImport(object)) {
            recovered.remove(object);
            return;
        }
        with(recovery);
        read(checkpoints -> stored.fingerprints.add(checkpoints.fingerprint(object)));
        recovered.add(object);
        reconciled = false;
    }

    public boolean wasRecovered(Member object) {
        return recovered.contains(object);
    }

    /** Returns whether the cluster lacks an object and should import it from this store. */
    public boolean canImport(Member object) {
        if (!objects.containsKey(object) || state.find(object) != null) {
            return false;
        }
        return state.reservedFor(object) == null
                ? !state.hasRemovals()
                : isImported(object) || state.protocol() < Protocol.REMOVAL;
    }

    private boolean isImported(Member object) {
        return settings.self().equals(state.reservedFor(object))
                || fingerprints(List.of(object)).anyMatch(state::isImported);
    }

    /** Appends all objects to the log, or reserves them for this member. */
    void importAll(Consumer<Command> log) {
        if (!isEmpty()) {
            read(checkpoints -> objects.forEach((object, stored) -> {
                if (stored.readable) {
                    Command.Found.of(object, checkpoints.read(object)).forEach(log);
                } else {
                    log.accept(new Command.Reserve(object, settings.self()));
                }
            }));
            record(objects.keySet(), log);
        }
    }

    /**
     * Appends the initial state of an object to the log. Uses the state in this store if it can be imported, and
     * otherwise the state of the instance.
     */
    public void create(Member object, byte[] initial, Consumer<Command> log) {
        Stored stored = canImport(object) ? objects.get(object) : null;
        if (stored != null && stored.readable) {
            read(checkpoints ->
                    Command.Found.of(object, checkpoints.read(object)).forEach(log));
        } else {
            Command.Found.of(object, new ReplicatedStore.Saved(initial, 0, List.of()))
                    .forEach(log);
        }
        if (stored != null) {
            record(List.of(object), log);
        }
    }

    public boolean needsReconciling() {
        return !reconciled && !isEmpty() && state.protocol() >= Protocol.REMOVAL;
    }

    /**
     * Reports the objects of this store that the cluster has not imported. This member must have caught up with the log
     * first.
     */
    public synchronized void reconcile(Consumer<Command> log) {
        if (!needsReconciling()) {
            return;
        }
        List<Member> imported = new ArrayList<>();
        List<Member> unverified = new ArrayList<>();
        List<Member> missing = new ArrayList<>();
        for (Member each : objects.keySet()) {
            if (isImported(each)) {
                imported.add(each);
            } else {
                (state.hasUnrecordedImports() && isOriginal(each) ? unverified : missing).add(each);
            }
        }
        report(ClusterCode.CLUSTER_IMPORT_UNVERIFIED, unverified);
        report(ClusterCode.CLUSTER_DATA_NOT_IMPORTED, missing);
        record(imported, log);
        record(unverified, log);
        reconciled = true;
    }

    private void report(ClusterCode code, List<Member> found) {
        if (!found.isEmpty()) {
            monitor.reportProblem(code.with(
                    settings.folderBefore(),
                    found.size(),
                    found.stream().map(Messages::text).sorted().limit(EXAMPLES).toList()));
        }
    }

    private void record(Collection<Member> imported, Consumer<Command> log) {
        List<Long> all =
                fingerprints(imported).filter(each -> !state.isImported(each)).toList();
        for (int at = 0; at < all.size() && state.protocol() >= Protocol.REMOVAL; at += FINGERPRINTS_PER_ENTRY) {
            log.accept(new Command.Imported(all.subList(at, Math.min(all.size(), at + FINGERPRINTS_PER_ENTRY))));
        }
    }

    private Stream<Long> fingerprints(Collection<Member> of) {
        return of.stream().map(objects::get).filter(Objects::nonNull).flatMap(each -> each.fingerprints.stream());
    }

    private boolean isOriginal(Member object) {
        synchronized (state) {
            ObjectState known = state.find(object);
            return known == null ? state.reservedFor(object) != null : known.isOriginal();
        }
    }

    /** Erases from this store the objects that the cluster has imported and later removed. */
    public void eraseRemoved() {
        List<Member> removed;
        synchronized (state) {
            removed = objects.keySet().stream()
                    .filter(each -> isImported(each) && !isOriginal(each))
                    .toList();
        }
        if (!removed.isEmpty()) {
            read(checkpoints -> checkpoints.delete(removed));
            removed.forEach(objects::remove);
        }
    }

    private void read(Consumer<ReplicaCheckpoints> reader) {
        with(store -> {
            try (ReplicaCheckpoints checkpoints =
                    new ReplicaCheckpoints(settings.name() + " before", store, environment)) {
                reader.accept(checkpoints);
            }
        });
    }

    private synchronized void with(Consumer<Store> task) {
        try (Store store = open()) {
            task.accept(store);
        }
    }

    /** Retries while the store is locked, since members on one machine may share it. */
    private Store open() {
        long deadline = System.nanoTime() + settings.timeout().toNanos();
        while (true) {
            try {
                return FolderStore.open(settings.folderBefore(), settings.files());
            } catch (StoreLockedException inUse) {
                if (deadline - System.nanoTime() < 0) {
                    throw inUse;
                }
                LockSupport.parkNanos(RETRY_NANOS);
            }
        }
    }
}
