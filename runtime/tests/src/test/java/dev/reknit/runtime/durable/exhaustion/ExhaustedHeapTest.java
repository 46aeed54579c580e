package dev.reknit.runtime.durable.exhaustion;

import static dev.reknit.runtime.durable.exhaustion.Child.require;

import dev.reknit.Checkpointed;
import dev.reknit.Durability;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.exhaustion.Visits.Kind;
import dev.reknit.runtime.store.RecordWriter;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The heap is really full for a while, and then free again. */
@Tag("integration")
class ExhaustedHeapTest {
    private static final String OPTIONS = "-Xmx16m -XX:+UseSerialGC -XX:TieredStopAtLevel=1";

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void callsThatEndWithoutHeap_releaseTheirLocks_andTheStoreGoesOn(boolean isEncrypted, @TempDir Path folder)
            throws Exception {
        Path keys = Files.createTempFile(folder, "keys", ""); // Only its owner can read it.
        Files.writeString(keys, "k1 = " + Base64.getEncoder().encodeToString(new byte[32]));
        String encryption = isEncrypted ? " -Dreknit.store.default.encryption=file:" + keys.getFileName() : "";
        Child.assertPasses(
                folder,
                OPTIONS + encryption + encryption.replace("default", "small")
                        + " -Dreknit.store.small.segmentBytes=65536",
                Calls.class,
                "");
    }

    @Test
    void largeCallThatEndsWithoutHeap_releasesItsLock(@TempDir Path folder) throws Exception {
        Child.assertPasses(folder, OPTIONS, Rows.class, "");
    }

    @Test
    void timersThatAreDueWithoutHeap_run(@TempDir Path folder) throws Exception {
        Child.assertPasses(folder, OPTIONS, Timers.class, "");
    }

    /** Fills the heap through a static field, which no undo log records. */
    static final class Ballast {
        private static Object held = Boolean.TRUE;

        private Ballast() {}

        static void fill() {
            for (int size = 1 << 18; size > 0; size /= 8) {
                try {
                    while (true) {
                        held = List.of(held, new byte[size - 1]);
                    }
                } catch (OutOfMemoryError full) {
                    // Smaller arrays may still fit.
                }
            }
        }

        static void release() {
            held = Boolean.TRUE;
        }
    }

    private static void check(Object object, Runnable call) {
        try {
            call.run();
        } catch (RuntimeException | Error failed) {
            // Either outcome is allowed.
        }
        Ballast.release();
        require(!Visits.isLeftOpen(object), "left open");
    }

    static final class Calls {
        private Calls() {}

        public static void main(String[] arguments) {
            IllegalStateException declined = new IllegalStateException("declined");
            Runnable throwing = () -> {
                Ballast.fill();
                throw declined;
            };
            Child.run(() -> {
                int number = 0;
                for (Kind kind : Kind.values()) {
                    for (Runnable end : List.of(Ballast::fill, throwing)) {
                        Visits visits = new Visits("v" + number++);
                        Visits.visit(visits, kind, () -> {});
                        check(visits, () -> Visits.visit(visits, kind, end));
                        awaitStore();
                    }
                }
                // The writer's thread meets the full heap with records that nobody awaits, and begins new segments.
                Store store = Stores.of(Environment.current()).named("small");
                byte[] bytes = new byte[5_000];
                RecordWriter data = buffer -> buffer.put(bytes);
                for (int round = 0; round < 6; round++) {
                    long last = store.append(1, data, Durability.SYNC);
                    for (int i = 0; i < 20; i++) {
                        last = store.append(1, data, Durability.ASYNC);
                    }
                    Ballast.fill();
                    Ballast.release();
                    while (store.durable() < last) {
                        require(store.failure() == null, "" + store.failure());
                        Thread.yield();
                    }
                }
            });
        }

        private static void awaitStore() {
            Store store = Stores.of(Environment.current()).named(Stores.DEFAULT);
            while (store.outage() != null) {
                Thread.yield();
            }
            require(store.failure() == null, "" + store.failure());
        }
    }

    static final class Rows {
        private final List<String> rows = new ArrayList<>();

        public static void main(String[] arguments) {
            Rows rows = new Rows();
            Runnable fill = Ballast::fill;
            Child.run(() -> check(rows, () -> rows.add(20_000, fill)));
        }

        @Checkpointed
        void add(int count, Runnable then) {
            for (int i = 0; i < count; i++) {
                rows.add("row");
            }
            then.run();
        }
    }

    static final class Timers {
        private Timers() {}

        public static void main(String[] arguments) {
            Child.run(() -> {
                int count = 40;
                CountDownLatch ran = new CountDownLatch(count);
                CountDownLatch first = new CountDownLatch(1);
                SystemTime.INSTANCE.schedule(1, first::countDown);
                first.await();
                for (int i = 0; i < count; i++) {
                    SystemTime.INSTANCE.schedule(TimeUnit.MILLISECONDS.toNanos(50L * i), ran::countDown);
                }
                long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(2);
                while (System.nanoTime() - end < 0) {
                    Ballast.fill();
                }
                Ballast.release();
                require(ran.await(1, TimeUnit.MINUTES), ran.getCount() + " timers are lost");
            });
        }
    }
}
