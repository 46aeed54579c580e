package dev.reknit.sites;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.CheckpointEvent;
import dev.reknit.runtime.event.StoreEvent;
import dev.reknit.runtime.lock.LeaseRegistry;
import dev.reknit.runtime.metrics.Meter;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.Clock;
import dev.reknit.runtime.time.SystemTime;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** An application with its own settings, stores and locks. */
final class Program implements AutoCloseable {
    final List<String> notices = new CopyOnWriteArrayList<>();
    final AtomicLong skippedNanos = new AtomicLong();

    private final Environment environment = new Environment(
            new Clock() {
                @Override
                public long nanoTime() {
                    return System.nanoTime() + skippedNanos.get();
                }

                @Override
                public void sleep(long nanos) throws InterruptedException {
                    SystemTime.INSTANCE.sleep(nanos);
                }
            },
            SystemTime.INSTANCE,
            null);

    /** Settings are {@code key=value}; a later one replaces an earlier one. */
    Program(String prefix, List<String> settings) {
        settings.forEach(
                each -> environment.configuration().set(prefix + each.split("=", 2)[0], each.split("=", 2)[1]));
        environment.add(event -> {
            if (event instanceof StoreEvent.Noticed noticed) {
                notices.add(noticed.what());
            } else if (event instanceof CheckpointEvent.Failed) {
                notices.add(event.toString());
            }
        });
    }

    <T> T get(Supplier<T> work) {
        try (Environment.Binding bound = environment.bind()) {
            return work.get();
        }
    }

    Stores stores() {
        return Stores.of(environment);
    }

    long meter(String name) {
        return environment.metrics().meters().stream()
                .filter(each -> each.type().name().equals(name))
                .mapToLong(Meter::value)
                .reduce(Long::sum)
                .orElseThrow();
    }

    /** Waits for threads that work on real files. The test's timeout limits the wait. */
    static void await(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            assertThat(Thread.currentThread().isInterrupted()).isFalse();
            LockSupport.parkNanos(5_000_000);
        }
    }

    @Override
    public void close() {
        stores().close();
        LeaseRegistry.of(environment).close();
    }
}
