package dev.reknit.jdbc.shared;

import dev.reknit.jdbc.connection.Database;
import dev.reknit.jdbc.folder.ObjectName;
import dev.reknit.jdbc.lease.Leases;
import dev.reknit.jdbc.lease.ProcessLease;
import dev.reknit.jdbc.sql.Durations;
import dev.reknit.jdbc.sql.Table;
import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.durable.shared.VersionedStore;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.InlineStore;
import dev.reknit.runtime.store.IoThread;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.StoreLockedException;
import dev.reknit.runtime.time.Daemons;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A store in a database that several processes use. Each object has a {@linkplain ObjectRows row} and an {@link
 * ObjectFolder}. A call on an object from {@code Checkpoints.get} locks the row in a {@link RowTransaction}, and a read
 * is a {@link RowRead}. An object that was constructed with {@code new} is an {@link OwnedObject} of its process, under
 * one {@link ProcessLease} for all of them. Thread-safe.
 */
public final class JdbcSharedStore implements VersionedStore {
    private static final long RECOVERY_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final Database database;
    private final String name;
    private final FolderStoreSettings settings;
    private final ProcessLease lease;
    private final ObjectRows rows;
    private final long leaseMillis;
    private final LockStatements lockStatements;
    private volatile ApplicationTransactions application = unit -> null;

    /** The objects that this process owns; empty while one is being acquired. */
    private final Map<ObjectName, Optional<OwnedObject>> held = new ConcurrentHashMap<>();

    private final Set<OwnedObject> suspended = ConcurrentHashMap.newKeySet();

    /** Objects whose acquisition or release has failed, so that their rows may still name this process. */
    private final Set<ObjectName> abandoned = ConcurrentHashMap.newKeySet();

    private final AtomicBoolean recovering = new AtomicBoolean();
    private final AtomicBoolean outageReported = new AtomicBoolean();
    private volatile long confirmedTerm;
    private volatile boolean closing;
    private volatile boolean closed;
    private volatile boolean closesWithObject;

    private JdbcSharedStore(Database database, String name, long leaseMillis, FolderStoreSettings settings)
            throws IOException {
        this.database = database;
        this.name = name;
        this.settings = settings;
        this.lease = new ProcessLease(database, leaseMillis, database + "#" + name);
        this.rows = new ObjectRows(database, lease.name());
        this.confirmedTerm = lease.term();
        this.leaseMillis = leaseMillis;
        this.lockStatements = new LockStatements(database, new IdleLimit(leaseMillis));
    }

    /**
     * Opens, creates or migrates a store.
     *
     * @param database belongs to the store from now on
     */
    public static JdbcSharedStore open(Database database, String name, long leaseMillis, FolderStoreSettings settings) {
        JdbcSharedStore opened = null;
        try {
            database.require(Table.LEASE, Table.FILE, Table.PIECE, Table.OBJECT);
            SharedMigration migration = new SharedMigration(database, name);
            if (!migration.mark()) {
                throw new StoreException(
                        "The store " + name + " in " + database + " was created for a single process, and cannot be"
                                + " shared. Convert it with: reknit copy URL#" + name
                                + " URL#NEW --shared --move, and set"
                                + " reknit.store.<name>.name = NEW. Or remove reknit.store.<name>.shared",
                        null);
            }
            migration.listAll();
            opened = new JdbcSharedStore(database, name, leaseMillis, settings);
            opened.lease.afterRenewals(opened::recoverLater);
            return opened;
        } catch (IOException e) {
            throw new StoreException(
                    "Cannot open the store " + name + " in " + database + ": " + e.getMessage() + ".", e);
        } finally {
            if (opened == null) {
                database.close();
            }
        }
    }

    /** Acquires the folder of one object for the command line. Closing it closes the database. */
    public static Folder openFolder(Database database, ObjectName object) {
        JdbcSharedStore store =
                open(database, object.store(), Durations.LEASE.toMillis(), FolderStoreSettings.DEFAULTS);
        try {
            store.closesWithObject = true;
            return store.call(
                    "open " + object.text(),
                    () -> store.own(object, pinned(List.of())).load());
        } catch (RuntimeException e) {
            store.close();
            throw e;
        }
    }

    private static Request pinned(List<String> formerNames) {
        return new Request(formerNames, false, true, () -> {}, () -> {});
    }

    /** Lets atomic calls lock their rows in the transactions of the application. */
    public JdbcSharedStore joining(ApplicationTransactions transactions) {
        application = transactions;
        return this;
    }

    // ---- objects whose rows are locked per call

    @Override
    public Version read(Subject object, @Nullable Image known, @Nullable Transaction running) {
        return call(
                () -> "read " + nameOf(object).text(),
                () -> new RowRead(this, object, (ObjectImage) known).run((RowTransaction) running));
    }

    @Override
    public List<Member> samples() {
        return call("list the classes", () -> rows.samples(name));
    }

    @Override
    public @Nullable Store peek(Member object) {
        Subject subject = new Subject(object, List.of(), /* hasOutbox= */ false);
        RowRead read = call("read " + nameOf(subject).text(), () -> new RowRead(this, subject, null).peek());
        return read.isReadable() ? read.open().store() : null;
    }

    @Override
    public Transaction begin(@Nullable AtomicUnit unit) {
        return new RowTransaction(this, unit == null ? null : () -> application.join(unit));
    }

    @Override
    public long timeoutNanos() {
        return TimeUnit.MILLISECONDS.toNanos(database.timeoutMillis());
    }

    @Override
    public @Nullable Claim claim(Member object, String outbox, int awaitedFailures) {
        return call("deliver the messages of " + object.name(), () -> {
                    lease.renewedTerm();
                    return outboxes().claim(new ObjectName(name, object), outbox, awaitedFailures);
                })
                .orElse(null);
    }

    /**
     * Makes an object's row lockable: creates or migrates the row, or waits until its owner has released it. Returns the
     * id of the row.
     */
    long share(Subject subject) throws IOException {
        ObjectName object = nameOf(subject);
        Request request = new Request(List.of(), true, subject.hasOutbox(), () -> {}, () -> {});
        return new Acquisition(rows, lease, object, request, () -> held.containsKey(object))
                .run()
                .id();
    }

    /**
     * Moves the state that an object has under a former name of its class to the current name. Returns whether such
     * state existed.
     */
    boolean adoptFormerName(Subject subject) throws IOException {
        ObjectName own = nameOf(subject);
        for (String each : subject.formerNames()) {
            ObjectName former =
                    new ObjectName(name, new Member(each, subject.member().key()));
            if (rows.contains(former)) {
                Request request = new Request(List.of(), false, subject.hasOutbox(), () -> {}, () -> {});
                synchronized (rows) { // Two threads of a process cannot own one object.
                    rename(former, own, request);
                }
                return true;
            }
        }
        return false;
    }

    ObjectName nameOf(Subject subject) {
        return new ObjectName(name, subject.member());
    }

    OutboxRows outboxes() {
        return new OutboxRows(database, lease.name());
    }

    LockStatements lockStatements() {
        return lockStatements;
    }

    long leaseMillis() {
        return leaseMillis;
    }

    // ---- objects that this process owns

    @Override
    public Store open(Member object, List<String> formerNames) {
        return acquire(object, pinned(formerNames)).store();
    }

    @Override
    public Ownership acquire(Member object, Request request) {
        ObjectName own = new ObjectName(name, object);
        return call("load " + own.text(), () -> {
            for (String each : request.formerNames()) {
                rename(new ObjectName(name, new Member(each, object.key())), own, request);
            }
            OwnedObject owned = own(own, request);
            try {
                ObjectFolder folder = owned.load();
                return new Loaded(new InlineStore(folder, settings), folder, owned);
            } catch (IOException | RuntimeException | Error e) {
                owned.release(false);
                throw e;
            }
        });
    }

    private OwnedObject own(ObjectName object, Request request) throws IOException {
        if (held.putIfAbsent(object, Optional.empty()) != null) {
            throw new StoreLockedException(database + "#" + object.text(), "this process", "Release it first");
        }
        try {
            OwnedObject owned = new OwnedObject(
                    this, object, request, new Acquisition(rows, lease, object, request, () -> false).run());
            held.put(object, Optional.of(owned));
            return owned;
        } finally {
            if (held.remove(object, Optional.empty())) {
                abandoned.add(object);
                recoverLater();
            }
        }
    }

    /** Renames an object from its former name. If objects exist under both names, each keeps its own state. */
    private void rename(ObjectName former, ObjectName own, Request request) throws IOException {
        if (rows.contains(former) && !rows.contains(own)) {
            OwnedObject owned = own(former, request);
            try {
                owned.rename(own);
            } finally {
                owned.release(owned.isNew());
            }
        }
    }

    private record Loaded(Store store, ObjectFolder folder, OwnedObject owned) implements Ownership {
        @Override
        public void recovered() {
            folder.dropPrefetched();
        }

        @Override
        public void drained() {
            owned.drained();
        }
    }

    @Override
    public List<Member> objects() {
        return call("list the objects", () -> ObjectName.all(database, name)).stream()
                .map(ObjectName::object)
                .toList();
    }

    @Override
    public boolean contains(Member object) {
        return call("look for an object", () -> rows.contains(new ObjectName(name, object)));
    }

    @Override
    public List<String> keys(String type, @Nullable String after, int limit) {
        return call("list the keys of " + type, () -> rows.keys(name, type, after, limit));
    }

    @Override
    public List<String> undelivered(String type, @Nullable String after, int limit) {
        return call("list the outboxes of " + type, () -> {
            database.require(Table.OUTBOX);
            return rows.undelivered(name, type, after, limit);
        });
    }

    @Override
    public void delete(Member object) {
        ObjectName own = new ObjectName(name, object);
        call("delete " + own.text(), () -> {
            if (database.execute((connection, again) -> new Leases(database).find(connection, own.ofLease()) != null)) {
                OwnedObject owned = own(own, pinned(List.of()));
                try {
                    owned.delete();
                } finally {
                    owned.release(false);
                }
            }
            return true;
        });
    }

    private <T> T call(String action, IoThread.Task<T> task) {
        return call(() -> action, task);
    }

    <T> T call(Supplier<String> action, IoThread.Task<T> task) {
        try {
            lease.checkAvailable();
            return task.run();
        } catch (IOException e) {
            throw new StoreException("Cannot " + action.get() + " in " + database + ": " + e.getMessage() + ".", e);
        }
    }

    private void recoverLater() {
        if (!closed
                && (outageReported.get()
                        || !suspended.isEmpty()
                        || !abandoned.isEmpty()
                        || lease.term() > confirmedTerm)
                && !recovering.getAndSet(true)) {
            try {
                var _ = Daemons.schedule(database.environment().scheduler(), RECOVERY_PAUSE_NANOS, this::recover);
            } catch (Error unscheduled) {
                recovering.set(false);
                throw unscheduled;
            }
        }
    }

    /** Resumes objects after an outage, and finds those that were taken while the lease was revoked. */
    private void recover() {
        if (closed) {
            return;
        }
        suspended.forEach(OwnedObject::resume);
        if (suspended.isEmpty() && outageReported.getAndSet(false)) {
            database.environment().publish(StoreCode.DATABASE_AVAILABLE.at(this));
        }
        List.copyOf(abandoned).forEach(this::releaseAbandoned);
        long term = lease.term();
        if (term > confirmedTerm) {
            held.values().forEach(each -> each.ifPresent(JdbcSharedStore::confirm));
            confirmedTerm = term;
        }
        recovering.set(false);
        recoverLater();
    }

    /** Releases an abandoned object. Locking its row waits for any acquisition whose commit is still in flight. */
    private void releaseAbandoned(ObjectName object) {
        abandoned.remove(object);
        try {
            lease.checkAvailable();
            database.transact((connection, again) -> {
                ObjectRows.Row row = rows.lock(connection, object);
                return row != null
                        && !held.containsKey(object)
                        && rows.release(connection, row.id(), row.version(), false) > 0;
            });
        } catch (IOException unavailable) {
            abandoned.add(object);
        } catch (Error broken) {
            abandoned.add(object);
            throw broken;
        }
    }

    private static void confirm(OwnedObject owned) {
        try {
            owned.confirm();
        } catch (IOException reported) {
            // The object has failed, or is suspended.
        }
    }

    void suspended(OwnedObject owned, IOException why) {
        suspended.add(owned);
        if (lease.outage() == null && !outageReported.getAndSet(true)) {
            database.environment().publish(StoreCode.DATABASE_UNAVAILABLE.at(this, why.getMessage()));
        }
        recoverLater();
    }

    void resumed(OwnedObject owned) {
        suspended.remove(owned);
    }

    void released(ObjectName object, OwnedObject owned, boolean inDatabase) {
        suspended.remove(owned);
        held.remove(object);
        if (!inDatabase) {
            abandoned.add(object);
            recoverLater();
        }
        if (closesWithObject) {
            close();
        }
    }

    public Database database() {
        return database;
    }

    public String name() {
        return name;
    }

    public FolderStoreSettings settings() {
        return settings;
    }

    ObjectRows rows() {
        return rows;
    }

    public ProcessLease lease() {
        return lease;
    }

    boolean isClosing() {
        return closing;
    }

    @Override
    public void beginClosing() {
        closing = true;
    }

    @Override
    public void close() {
        try (database;
                lease) {
            closed = true;
            application.close();
        }
    }

    @Override
    public String toString() {
        return database + "#" + name;
    }
}
