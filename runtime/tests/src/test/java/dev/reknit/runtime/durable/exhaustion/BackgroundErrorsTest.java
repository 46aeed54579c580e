package dev.reknit.runtime.durable.exhaustion;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Durability;
import dev.reknit.LeaderOnly;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.OutboxTest.Letters;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.durable.context.CheckpointWriter;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.runtime.event.StoreEvent;
import dev.reknit.runtime.lock.LeaseRegistry;
import dev.reknit.runtime.lock.LeaseStore;
import dev.reknit.runtime.metrics.Catalogue;
import dev.reknit.runtime.metrics.Meter;
import dev.reknit.runtime.store.DataFile;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.InlineStore;
import dev.reknit.runtime.store.RemoteFolder;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreFailedException;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.store.internal.MemoryFolder;
import dev.reknit.runtime.time.Scheduler;
import dev.reknit.testkit.RecordedEvents;
import dev.reknit.testkit.VirtualTime;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** After an error in a background thread, also one that its handler throws again, a component resumes or fails. */
@Timeout(60)
class BackgroundErrorsTest {
    private final VirtualTime time = VirtualTime.manual();
    private final RecordedEvents events = new RecordedEvents();

    /** The number of timers that the scheduler rejects next. */
    private final AtomicInteger rejections = new AtomicInteger();

    private final Scheduler scheduler = (nanos, task) -> {
        if (rejections.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
            throw new OutOfMemoryError("injected");
        }
        return time.schedule(nanos, task);
    };

    private final Environment environment = new Environment(time, scheduler, null);
    private final Environment.Binding binding = environment.bind();

    /** Whether the next fsync of a file or folder throws. */
    private final AtomicBoolean isSyncBroken = new AtomicBoolean();

    BackgroundErrorsTest() {
        environment.add(events);
    }

    @AfterEach
    void close() {
        Stores.of(environment).close();
        LeaseRegistry.of(environment).close();
        binding.close();
    }

    /** An error that the thread which has thrown it cannot describe at first, as if the heap were still full. */
    private static final class Repeating extends OutOfMemoryError {
        private static final long serialVersionUID = 1;

        private final transient Thread thrower = Thread.currentThread();
        private final AtomicBoolean isHeapFull = new AtomicBoolean(true);

        @Override
        public String getMessage() {
            if (Thread.currentThread() == thrower && isHeapFull.getAndSet(false)) {
                throw new OutOfMemoryError("again");
            }
            return "injected";
        }
    }

    @Test
    void errorInTheJournalWriter_failsTheStoreWithItsEventAndMeter() {
        Stores.of(environment).bind("default", World.open(breakable(Folder.class, new SimulatedDisk().open())));
        Visits visits = new Visits("v");
        visits.async(() -> {});
        Store store = Stores.of(environment).named("default");
        isSyncBroken.set(true);

        long position = store.append(1, data -> {}, Durability.ASYNC);
        store.hasten(position);
        assertThatThrownBy(() -> store.awaitDurable(position, Durability.ASYNC))
                .isInstanceOf(StoreFailedException.class)
                .hasCauseInstanceOf(Repeating.class);

        assertThatThrownBy(() -> visits.sync(() -> {})).isInstanceOf(StoreFailedException.class);
        assertThat(visits.count()).isOne();
        assertThat(events.of(StoreEvent.Ended.class)).hasSize(1);
        assertThat(environment.metrics().meters())
                .filteredOn(each -> each.type() == Catalogue.STORE_ENDED)
                .extracting(Meter::value)
                .containsExactly(1L);
    }

    @Test
    void errorInTheCommitOfAnObjectStore_failsIt() {
        InlineStore store = new InlineStore(
                breakable(RemoteFolder.class, new MemoryFolder("memory")), FolderStoreSettings.DEFAULTS);
        store.suspendTimer(); // Otherwise, the timer's thread may commit first, and get the error.
        isSyncBroken.set(true);

        assertThatThrownBy(() -> store.append(1, data -> {}, Durability.SYNC)).isInstanceOf(OutOfMemoryError.class);

        assertThat(store.failure()).hasCauseInstanceOf(Repeating.class);
    }

    @Test
    void errorInACheckpointOrCompaction_endsItsFutureAndLaterTasksRun() throws Exception {
        CheckpointWriter writer = new CheckpointWriter("test");
        AtomicInteger runs = new AtomicInteger();

        CompletableFuture<?> failed = writer.submit(() -> {
            runs.incrementAndGet();
            throw new Repeating();
        });

        assertThatThrownBy(() -> failed.get(30, TimeUnit.SECONDS)).isInstanceOf(ExecutionException.class);
        writer.submit(runs::incrementAndGet).get();
        assertThat(runs).hasValue(2);
        writer.shutdown();
    }

    @Test
    void errorInTheBackupSchedule_doesNotEndIt(@TempDir Path folder) {
        environment.configuration().set("reknit.store.default.backup.to", folder.toString());
        environment.configuration().set("reknit.store.default.backup.every", "1h");
        Stores.of(environment).bind("default", World.open(new SimulatedDisk().open()));
        Visits visits = new Visits("v");
        visits.sync(() -> {});
        Checkpoints.checkpoint(visits);
        time.advance(Duration.ofMinutes(30));
        List<Duration> timers = time.pending();

        rejections.set(1);
        time.advance(Duration.ofHours(3));

        assertThat(time.pending()).hasSameSizeAs(timers).isNotEmpty();
        assertThat(events.withCode(RuntimeCode.BACKGROUND_TASK_FAILED)).hasSize(1);
    }

    @Test
    void errorInTheBackoffOfAnOutbox_doesNotEndItsDelivery() throws Exception {
        Stores.of(environment).bind("default", World.open(new SimulatedDisk().open()));
        BlockingQueue<String> delivered = new LinkedBlockingQueue<>();
        AtomicBoolean isFirst = new AtomicBoolean(true);
        Letters letters = new Letters(text -> {
            if (isFirst.getAndSet(false)) {
                rejections.set(Integer.MAX_VALUE);
                throw new Repeating();
            }
            rejections.set(0);
            delivered.add(text);
        });

        letters.write("hello", false);

        assertThat(delivered.poll(30, TimeUnit.SECONDS)).isEqualTo("hello");
    }

    @Test
    void errorInALeaseRenewal_keepsTheLease() {
        AtomicInteger renewals = new AtomicInteger();
        LeaseRegistry.of(environment).use(new LeaseStore() {
            @Override
            public Duration length() {
                return Duration.ofSeconds(30);
            }

            @Override
            public Answer take(String name) {
                return new Answer(1, "this process");
            }

            @Override
            public boolean renew(String name, long token) {
                if (renewals.incrementAndGet() == 1) {
                    throw new Repeating();
                }
                return true;
            }

            @Override
            public void release(String name, long token) {}

            @Override
            public void close() {}
        });
        Guard.of("clean", policy(LeaderOnly.class).with(LeaderOnly::value, "cleaner"))
                .run(() -> {});

        time.advance(Duration.ofSeconds(105));

        assertThat(renewals).hasValue(11);
        assertThat(events.withCode(RuntimeCode.LEASE_LOST)).isEmpty();
    }

    @Test
    void errorInThePollOfTheConfiguration_doesNotEndIt() {
        environment.configuration().watchedBy(scheduler);
        environment.configuration().watchNow();
        assertThat(time.pending()).hasSize(1);

        rejections.set(2); // The next poll, and then the repetition.
        time.advance(Duration.ofMinutes(1));

        assertThat(time.pending()).hasSize(1);
        assertThat(events.withCode(RuntimeCode.BACKGROUND_TASK_FAILED)).hasSize(1);
    }

    /** Wraps a folder or file, so that {@link #isSyncBroken} applies to it. A remote folder has no outages. */
    private <T> T breakable(Class<T> type, Object real) {
        return type.cast(Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    if (List.of("force", "sync").contains(method.getName()) && isSyncBroken.getAndSet(false)) {
                        throw new Repeating();
                    }
                    if (!method.getDeclaringClass().isInstance(real)) {
                        return null;
                    }
                    try {
                        Object result = method.invoke(real, arguments);
                        return result instanceof DataFile file ? breakable(DataFile.class, file) : result;
                    } catch (InvocationTargetException thrown) {
                        throw thrown.getCause();
                    }
                }));
    }
}
