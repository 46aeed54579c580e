package dev.reknit.jdbc.shared;

import dev.reknit.jdbc.Customer;
import dev.reknit.jdbc.DataSources;
import dev.reknit.jdbc.TestDatabase;
import dev.reknit.jdbc.Wallet;
import dev.reknit.jdbc.Warehouse;
import dev.reknit.jdbc.Wire;
import dev.reknit.jdbc.WovenClasses;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.Outbox;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.Severity;
import dev.reknit.runtime.lock.LeaseRegistry;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.Clock;
import dev.reknit.runtime.time.Scheduler;
import dev.reknit.runtime.time.Scheduler.Cancellable;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.testkit.RecordedEvents;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.springframework.jdbc.core.JdbcTemplate;

/** One of several applications on a shared store, in this JVM. Its lease expires only when a test says so. */
public final class SharedNode implements Clock, Scheduler, AutoCloseable {
    public static final Class<?> WALLET = WovenClasses.load("EffectWallet");
    static final Class<?> CUSTOMER = WovenClasses.load("PlainCustomer");
    static final Class<?> BILLED = WovenClasses.load("BilledCustomer");
    private static final Class<?> DEPOT = WovenClasses.load("Depot");
    private static final Class<?> MAILBOX = WovenClasses.load("Mailbox");
    private static final long TIMER_SPEEDUP = 20;

    final Environment environment = new Environment(this, this, null);
    final RecordedEvents events = new RecordedEvents();
    final Wire wire;
    private final AtomicLong skippedNanos = new AtomicLong();
    private final ReadWriteLock timers = new ReentrantReadWriteLock();
    private final AtomicReference<CompletableFuture<Boolean>> resumed =
            new AtomicReference<>(CompletableFuture.completedFuture(true));

    SharedNode(DataSource database) {
        wire = new Wire(database);
        environment.add(events);
        DataSources.of(environment).register(DataSources.DEFAULT, wire);
        set("type", "jdbc").set("shared", "on").set("lease", "1h");
        environment.configuration().set("reknit.locks.lease", "1h");
    }

    private SharedNode(Path folder) {
        wire = new Wire(TestDatabase.emptyInMemory());
        set("folder", folder.toString());
    }

    /** Returns an application with the same classes and a folder store, for comparison. */
    static SharedNode inFolder(Path folder) {
        return new SharedNode(folder);
    }

    SharedNode set(String word, String value) {
        environment.configuration().set("reknit.store.default." + word, value);
        return this;
    }

    <T> T call(Supplier<T> task) {
        try (Environment.Binding here = environment.bind()) {
            return task.get();
        }
    }

    <T> CompletableFuture<T> start(Supplier<T> task) {
        return CompletableFuture.supplyAsync(() -> call(task), each -> new Thread(each).start());
    }

    Wallet.Rich get(String key) {
        return (Wallet.Rich) get(WALLET, key);
    }

    Wallet get(Class<?> type, String key) {
        return (Wallet) call(() -> Checkpoints.get(type, key));
    }

    Warehouse warehouse(String key) {
        return (Warehouse) call(() -> Checkpoints.get(DEPOT, key));
    }

    Customer customer(Class<?> type, String key) {
        return (Customer) call(() -> Checkpoints.get(type, key));
    }

    /** Runs a getter on another thread, while this one holds the object. */
    <T> T whileHeld(Customer held, Supplier<T> getter) {
        AtomicReference<T> result = new AtomicReference<>();
        held.atomically(() -> result.set(start(getter).join()));
        return result.get();
    }

    Wallet construct(String key) {
        return (Wallet) call(() -> construct(WALLET, key));
    }

    private static <T> T construct(Class<T> type, Object... arguments) {
        try {
            return type.cast(Stream.of(type.getConstructors())
                    .filter(each -> each.getParameterTypes()[0] == String.class)
                    .findFirst()
                    .orElseThrow()
                    .newInstance(arguments));
        } catch (ReflectiveOperationException e) {
            throw e.getCause() instanceof RuntimeException thrown ? thrown : new IllegalStateException(e);
        }
    }

    /** Moves 1 between two wallets in an atomic call, which also runs a task. */
    void transfer(String from, String to, Runnable also) {
        call(() -> {
            get(from).atomicallyWith(get(to), () -> {
                get(from).add(-1);
                get(to).add(1);
                also.run();
            });
            return true;
        });
    }

    /** Returns the events that are logged as warnings or errors. */
    List<Event> warnings() {
        return events.all().stream()
                .filter(each -> each.severity() == Severity.WARN || each.severity() == Severity.ERROR)
                .toList();
    }

    SharedNode deliveringTo(Outbox.Handler<String> handler) {
        return call(() -> register(MAILBOX, handler));
    }

    private <T> SharedNode register(Class<T> type, Outbox.Handler<String> handler) {
        Checkpoints.register(type, (String key) -> construct(type, key, handler));
        return this;
    }

    Wallet.Sender constructMailbox(String key, Outbox.Handler<String> handler) {
        return (Wallet.Sender) call(() -> construct(MAILBOX, key, handler));
    }

    Wallet.Sender mailbox(String key) {
        return (Wallet.Sender) call(() -> Checkpoints.get(MAILBOX, key));
    }

    JdbcSharedStore store() {
        return (JdbcSharedStore) call(() -> Stores.of(environment).shared("default", null));
    }

    /** Stops its timers, and waits for those that are running. */
    SharedNode pause() {
        timers.writeLock().lock();
        resumed.updateAndGet(each -> each.isDone() ? new CompletableFuture<>() : each);
        timers.writeLock().unlock();
        return this;
    }

    void resume() {
        resumed.get().complete(true);
    }

    /** Pauses it until its lease has expired on the server. Its own clock shows that only after {@link #skip}. */
    void expire() {
        pause();
        new JdbcTemplate(wire)
                .update(
                        "update reknit_lease set expires = 1 where name = ?",
                        store().lease().name());
    }

    void skip(Duration time) {
        skippedNanos.addAndGet(time.toNanos());
    }

    @Override
    public long nanoTime() {
        return skippedNanos.get();
    }

    /** Its clock advances only by sleeping, so a slow machine does not bring timeouts closer. */
    @Override
    public void sleep(long nanos) throws InterruptedException {
        SystemTime.INSTANCE.sleep(wire.isDown() ? 0 : nanos);
        skippedNanos.addAndGet(nanos);
    }

    @Override
    public Cancellable schedule(long nanos, Runnable task) {
        return SystemTime.INSTANCE.schedule(Math.max(nanos / TIMER_SPEEDUP, 3_000_000), () -> {
            timers.readLock().lock();
            try {
                var unused = resumed.get().thenRun(task);
            } finally {
                timers.readLock().unlock();
            }
        });
    }

    @Override
    public void close() {
        try (Environment.Binding here = environment.bind()) {
            Stores.of(environment).close();
            LeaseRegistry.of(environment).close();
        }
    }
}
