package dev.reknit.jdbc;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import dev.reknit.Durability;
import dev.reknit.LeaderOnly;
import dev.reknit.Locked;
import dev.reknit.LockedException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.lock.Lease;
import dev.reknit.runtime.lock.LeaseRegistry;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.testkit.RecordedEvents;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** An application in real time, with its store and locks in a database. Bound to the thread until it is closed. */
public final class Instance implements AutoCloseable {
    public static final Guard LOCK =
            Guard.of("lock", policy(Locked.class).with(Locked::value, "lock").with(Locked::maxWait, 2));
    private static final Guard LEADER =
            Guard.of("leader", policy(LeaderOnly.class).with(LeaderOnly::value, "leader"));

    public final Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
    final RecordedEvents events = new RecordedEvents();
    public final HikariDataSource pool = new HikariDataSource();
    private final Environment.Binding binding = environment.bind();

    /** @param pooled whether to connect through a pool of two without auto-commit */
    public Instance(String url, boolean pooled) {
        environment.add(events);
        pool.setJdbcUrl(url);
        pool.setMaximumPoolSize(2);
        pool.setAutoCommit(false);
        DataSources.of(environment).register("main", pool);
        set("store.default.segmentBytes", "65536");
        for (String each : List.of("store.default.", "locks.")) {
            set(each + "type", "jdbc");
            set(each + "lease", "4s");
            set(each + (pooled ? "dataSource" : "url"), pooled ? "main" : url);
        }
    }

    public Instance set(String key, String value) {
        environment.configuration().set("reknit." + key, value);
        return this;
    }

    public Store store() {
        return Stores.of(environment).named("default");
    }

    public void append(int number) {
        long unused = store().append(1, to -> to.putInt(number), Durability.SYNC);
    }

    /** Reopens the store, and returns its records. */
    public List<Integer> recovered() {
        Stores.of(environment).close();
        List<Integer> numbers = new ArrayList<>();
        store().read(store().first(), (position, type, data) -> numbers.add(data.getInt()));
        return numbers;
    }

    /** Returns the token of a locked call, or 0 if it is rejected. */
    public long lock() {
        try {
            return LOCK.call(Lease::token);
        } catch (LockedException rejected) {
            return 0;
        }
    }

    public boolean leads() {
        AtomicBoolean ran = new AtomicBoolean();
        LEADER.run(() -> ran.set(true));
        return ran.get();
    }

    public static void await(BooleanSupplier condition) {
        long began = System.nanoTime();
        while (!condition.getAsBoolean()) {
            assertThat(Duration.ofNanos(System.nanoTime() - began)).isLessThan(Duration.ofMinutes(1));
            LockSupport.parkNanos(20_000_000);
        }
    }

    @Override
    public void close() {
        try (binding;
                pool) {
            Stores.of(environment).close();
            LeaseRegistry.of(environment).close();
        }
    }
}
