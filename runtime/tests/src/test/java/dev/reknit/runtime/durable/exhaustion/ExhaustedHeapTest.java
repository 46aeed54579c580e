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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The heap is really full for a while, and then free again. */
@Tag("integration")
class ExhaustedHeapTest {
    private static final String OPTIONS = "-Xmx16m -XX:+UseSerialGC -XX:TieredStopAtLevel=1";

    /** Each call has its own JVM, since the store fails if its writer runs while the heap is full. */
    @ParameterizedTest
    @EnumSource
    void callThatReturnsWithoutHeap_releasesItsLock(Kind kind, @TempDir Path folder) throws Exception {
        Child.assertPasses(folder, OPTIONS, ReturningCall.class, kind);
    }

    @ParameterizedTest
    @EnumSource
    void callThatThrowsWithoutHeap_releasesItsLock(Kind kind, @TempDir Path folder) throws Exception {
        Child.assertPasses(folder, OPTIONS, ThrowingCall.class, kind);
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

    private static void checkVisit(Kind kind, Runnable end) {
        Visits visits = new Visits("v");
        Visits.visit(visits, kind, () -> {});
        check(visits, () -> Visits.visit(visits, kind, end));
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

    static final class ReturningCall {
        private ReturningCall() {}

        public static void main(String[] arguments) {
            Child.run(() -> checkVisit(Kind.valueOf(arguments[0]), Ballast::fill));
        }
    }

    static final class ThrowingCall {
        private ThrowingCall() {}

        public static void main(String[] arguments) {
            IllegalStateException declined = new IllegalStateException("declined");
            Child.run(() -> checkVisit(Kind.valueOf(arguments[0]), () -> {
                Ballast.fill();
                throw declined;
            }));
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
