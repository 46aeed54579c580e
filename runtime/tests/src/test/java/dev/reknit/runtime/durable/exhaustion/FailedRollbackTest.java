package dev.reknit.runtime.durable.exhaustion;

import static dev.reknit.runtime.durable.exhaustion.Child.require;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.exhaustion.Visits.Kind;
import dev.reknit.runtime.event.Notice;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nothing of a failed call is stored, even if there is no heap for its rollback. */
@Tag("integration")
class FailedRollbackTest {
    @ParameterizedTest
    @ValueSource(strings = {"-XX:+UseG1GC", "-XX:+UseSerialGC"})
    void callThatExhaustsTheHeap_isRolledBack(String collector, @TempDir Path folder) throws Exception {
        Child.assertPasses(folder, "-Xmx24m -XX:TieredStopAtLevel=1 " + collector, Upload.class, "");
    }

    @Test
    void rollbackThatCannotAllocate_storesNothing(@TempDir Path folder) throws Exception {
        Child.assertPasses(folder, "-XX:TieredStopAtLevel=1", Sweep.class, "");
    }

    @Checkpointed(recoverFinals = true)
    static final class Catalog {
        @Key
        private final String key;

        private final Map<Integer, String> articles = new HashMap<>();
        private int edition;

        Catalog(String key) {
            this.key = key;
        }

        @Journaled
        void replaceAll(int count) {
            edition++;
            articles.clear();
            for (int i = 0; i < count; i++) {
                articles.put(i, "a".repeat(1_000));
            }
        }

        @Journaled
        void nextEdition() {
            edition++;
        }

        @Override
        public String toString() {
            return edition + "/" + articles.size();
        }
    }

    static final class Upload {
        private Upload() {}

        public static void main(String[] arguments) {
            Child.run(() -> {
                Catalog catalog = new Catalog("main");
                catalog.replaceAll(100);
                for (int edition = 2; edition < 5; edition++) {
                    try {
                        catalog.replaceAll(Integer.MAX_VALUE);
                    } catch (OutOfMemoryError expected) {
                        catalog.nextEdition();
                    }
                    require(catalog.toString().equals(edition + "/100"), "in memory: " + catalog);
                }
                Checkpoints.release(catalog);
                require(new Catalog("main").toString().equals("4/100"), "half saved");
            });
        }
    }

    /** Makes each allocation of a rollback fail in turn: alone, and together with all later ones. */
    public static final class Sweep implements Runnable {
        private static final IllegalStateException DECLINED = new IllegalStateException("declined");
        private static int reports;
        private int objects;

        private enum Shape {
            ALONE,
            CAUGHT,
            TRANSACTION,
            CAUGHT_IN_TRANSACTION
        }

        public static void main(String[] arguments) {
            Child.run(() -> {
                ClassLoader loader = new FailingAllocations();
                Thread.currentThread().setContextClassLoader(loader);
                ((Runnable) loader.loadClass(Sweep.class.getName())
                                .getConstructor()
                                .newInstance())
                        .run();
            });
        }

        @Override
        public void run() {
            Environment.current().add(event -> {
                if (event instanceof Notice notice && notice.condition().name().equals("ROLLBACK_FAILED")) {
                    reports++;
                }
            });
            for (Shape shape : Shape.values()) {
                for (Kind kind : List.of(Kind.ASYNC, Kind.NOT_JOURNALED)) {
                    check(shape, kind, 0, 0); // Initializes the classes.
                    for (int failures : new int[] {1, Integer.MAX_VALUE}) {
                        int allowed = 0;
                        while (check(shape, kind, allowed, failures)) {
                            allowed++;
                        }
                    }
                }
            }
            require(reports > 0, "no rollback has failed");
        }

        /** Returns whether an allocation has failed. */
        private boolean check(Shape shape, Kind kind, int allowed, int failures) {
            List<String> keys = List.of("a" + objects, "b" + objects++);
            Visits one = Checkpoints.get(Visits.class, keys.get(0));
            Visits other = Checkpoints.get(Visits.class, keys.get(1));
            one.async(() -> {});
            other.async(() -> {});
            int reportsBefore = reports;
            Runnable failing = () -> Visits.visit(one, kind, () -> {
                FailingAllocations.failAfter(allowed, failures);
                throw DECLINED;
            });
            boolean hasReturned = returns(
                    switch (shape) {
                        case ALONE -> failing;
                        case CAUGHT -> () -> Visits.visit(one, kind, () -> returns(failing));
                        case TRANSACTION -> () -> both(one, other, failing);
                        case CAUGHT_IN_TRANSACTION -> () -> both(one, other, () -> returns(failing));
                    });
            String place = FailingAllocations.stop();
            String where = shape + " " + kind + " at " + place;
            require(!Visits.isLeftOpen(one), "left open: " + where);
            boolean isUsable = returns(() -> one.async(() -> {}));
            require(isUsable == (reports == reportsBefore), "wrong report: " + where);
            require(isUsable || !shape.name().startsWith("CAUGHT"), "not restored by the enclosing call: " + where);
            requireStored(keys.get(0), 1 + (hasReturned ? 1 : 0) + (isUsable ? 1 : 0), where);
            requireStored(keys.get(1), hasReturned && shape != Shape.CAUGHT ? 2 : 1, where);
            return place != null;
        }

        @Atomic
        static void both(Visits one, Visits other, Runnable then) {
            one.async(() -> {});
            other.async(() -> {});
            then.run();
        }

        private static boolean returns(Runnable call) {
            try {
                call.run();
                return true;
            } catch (RuntimeException | OutOfMemoryError failed) {
                return false;
            } finally {
                FailingAllocations.stop();
            }
        }

        private static void requireStored(String key, long count, String where) {
            Visits current = Checkpoints.get(Visits.class, key);
            current.async(() -> {});
            Checkpoints.release(current);
            Visits stored = Checkpoints.get(Visits.class, key);
            require(stored.count() == count + 1 && stored.sumOfPages() == count + 1, "half saved: " + where);
        }
    }
}
