package dev.reknit.runtime.durable.exhaustion;

import static dev.reknit.runtime.durable.exhaustion.Child.require;

import dev.reknit.Checkpointed;
import dev.reknit.runtime.durable.exhaustion.Visits.Kind;
import dev.reknit.runtime.time.SystemTime;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The heap is really full for a while, and then free again. */
@Tag("integration")
class ExhaustedHeapTest {
    private static final String OPTIONS = "-Xmx16m -XX:+UseSerialGC -XX:TieredStopAtLevel=1";

    @Test
    void callThatEndsWithoutHeap_releasesItsLock(@TempDir Path folder) throws Exception {
        Child.assertPasses(folder, OPTIONS, Calls.class, "");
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

    static final class Calls {
        private static final IllegalStateException DECLINED = new IllegalStateException("declined");

        private Calls() {}

        public static void main(String[] arguments) {
            Child.run(() -> {
                for (Kind kind : Kind.values()) {
                    for (boolean fails : new boolean[] {false, true}) {
                        Visits visits = new Visits(kind + " " + fails);
                        Visits.visit(visits, kind, () -> {});
                        Runnable end = () -> {
                            Ballast.fill();
                            if (fails) {
                                throw DECLINED;
                            }
                        };
                        check(visits, kind + ", fails: " + fails, () -> Visits.visit(visits, kind, end));
                    }
                }
                Rows rows = new Rows();
                Runnable fill = Ballast::fill;
                check(rows, "a large call", () -> rows.add(20_000, fill));
            });
        }

        private static void check(Object object, String what, Runnable call) {
            try {
                call.run();
            } catch (RuntimeException | Error failed) {
                // Either outcome is allowed.
            }
            Ballast.release();
            require(!Visits.isLeftOpen(object), what + ": left open");
        }
    }

    static final class Rows {
        private final List<String> rows = new ArrayList<>();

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
