package dev.reknit.runtime.lock;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.BreakerScope;
import dev.reknit.Durability;
import dev.reknit.LeaderOnly;
import dev.reknit.Locked;
import dev.reknit.LockedException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.LogSettings;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.Stores;
import dev.reknit.testkit.VirtualTime;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A store remembers the tokens of the lock holders that have written to it. Each process here has its own lock store,
 * whose tokens start at 1.
 *
 * <p>The store rejects a write by a holder with a lower token. Before each test, holders with token 41 have written,
 * and the journal was pruned beyond their records.
 */
class FencingTest {
    private static final Guard LOCKED = Guard.of("report", policy(Locked.class).with(Locked::value, "report"));
    private static final Guard LEADER =
            Guard.of("reminders", policy(LeaderOnly.class).with(LeaderOnly::value, "reminders"));

    private final SimulatedDisk disk = new SimulatedDisk();
    private final VirtualTime time = VirtualTime.autoAdvancing();

    /** Runs a process with the store, and ends it by a crash. */
    private void program(Consumer<Store> body) {
        Environment environment = new Environment(time, time, null);
        try (Environment.Binding bound = environment.bind();
                Stores stores = Stores.of(environment)) {
            stores.bind(
                    "default",
                    FolderStore.open(
                            disk.open(),
                            FolderStoreSettings.DEFAULTS.withLog(LogSettings.DEFAULTS.withSegmentBytes(2 << 10))));
            body.accept(stores.named("default"));
            disk.crash(0);
        }
    }

    /** Appends a record of the type that tokens use. */
    private static long write(Store store) {
        return store.append(10, buffer -> buffer.put(new byte[200]), Durability.SYNC);
    }

    private static void writeWithToken(long token, Guard guard, Store store) {
        long before = store.durable();
        guard.run(() -> {
            assertThat(Lease.tokens()).containsExactly(token);
            write(store);
        });
        assertThat(store.durable()).isGreaterThan(before);
    }

    @BeforeEach
    void writeAndCutTheLogOff() {
        program(store -> {
            LeaseRegistry.of(Environment.current()).goOnAbove("lock report", 40);
            LeaseRegistry.of(Environment.current()).goOnAbove("leader reminders", 40);
            writeWithToken(41, LOCKED, store);
            writeWithToken(41, LEADER, store);
            for (int i = 0; i < 30; i++) {
                write(store);
            }
            store.prune(store.durable());
            assertThat(store.first()).isGreaterThan(4);
        });
    }

    @Test
    void holderWithALowerToken_isRejected_andTheNextGetsAHigherOne() {
        for (Guard guard : List.of(LOCKED, LEADER)) {
            program(store -> {
                long before = store.durable();
                assertThatThrownBy(() -> guard.run(() -> write(store)))
                        .isInstanceOf(guard == LOCKED ? LockedException.class : StoreException.class)
                        .hasMessageContaining("has token 1, and a holder with token 41 has written already");
                assertThat(store.durable()).isEqualTo(before);
                assertThat(Thread.interrupted()).isFalse();
                time.advance(Duration.ofSeconds(1));
                writeWithToken(42, guard, store);
            });
        }
    }

    @Test
    void keyedLocks_mayOverlap_andAreFencedAfterARestart() {
        Guard keyed =
                Guard.of("keyed", policy(Locked.class).with(Locked::value, "a").with(Locked::scope, BreakerScope.KEY));
        program(store -> {
            keyed.call("slow", () -> {
                for (int i = 0; i < 100; i++) {
                    keyed.call(i, () -> write(store));
                }
                return write(store);
            });
            long end = store.durable();
            store.prune(end);
            assertThat(store.durable() - end).as("tokens carried over").isLessThanOrEqualTo(3);
        });
        program(store -> {
            assertThatThrownBy(() -> keyed.call(7, () -> write(store))).isInstanceOf(LockedException.class);
            writeWithToken(102, keyed, store);
        });
    }

    @Test
    void idleLock_isCollected_andAHeldOneIsNot() {
        program(store -> {
            LeaseRegistry registry = LeaseRegistry.of(Environment.current());
            WeakReference<NamedLock> idle = new WeakReference<>(registry.lock("idle", null));
            LOCKED.run(() -> {
                WeakReference<NamedLock> held = new WeakReference<>(registry.lock("report", null));
                System.gc();
                assertThat(idle.get()).isNull();
                assertThat(registry.lock("report", null)).isSameAs(held.get());
            });
        });
    }

    @Test
    void storeThatWasRead_givesTheFirstHolderAHigherToken() {
        program(store -> {
            store.read(
                    store.first(),
                    (position, type, data) -> assertThat(data.remaining()).isEqualTo(200));
            writeWithToken(42, LOCKED, store);
        });
    }
}
