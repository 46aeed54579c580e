package dev.reknit.runtime.durable.exhaustion;

import static dev.reknit.runtime.durable.exhaustion.Child.require;

import dev.reknit.runtime.durable.exhaustion.Visits.Kind;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Any allocation can fail while a call ends, because other threads use the heap too. This test makes each of them fail
 * in turn: alone, and together with all later ones.
 */
@Tag("integration")
class FailedAllocationTest {
    @Test
    void callWhoseEndCannotAllocate_releasesItsLock(@TempDir Path folder) throws Exception {
        Child.assertPasses(folder, "-XX:TieredStopAtLevel=1", Main.class, "");
    }

    static final class Main {
        private Main() {}

        public static void main(String[] arguments) {
            Child.run(() -> {
                ClassLoader loader = new FailingAllocations();
                Thread.currentThread().setContextClassLoader(loader);
                Class<? extends Runnable> sweep =
                        loader.loadClass(Sweep.class.getName()).asSubclass(Runnable.class);
                sweep.getConstructor().newInstance().run();
            });
        }
    }

    /** Runs on the rewritten runtime. */
    public static final class Sweep implements Runnable {
        private int objects;

        @Override
        public void run() {
            for (Kind kind : Kind.values()) {
                for (boolean throwing : new boolean[] {false, true}) {
                    visit(kind, throwing, 0, 0); // Initializes the classes.
                    for (int failures : new int[] {1, Integer.MAX_VALUE}) {
                        int allowed = 0;
                        while (visit(kind, throwing, allowed, failures)) {
                            allowed++;
                        }
                        require(allowed > 0 || !throwing, kind + ": no allocation has failed");
                    }
                }
            }
        }

        /** Returns whether an allocation has failed. */
        private boolean visit(Kind kind, boolean throwing, int allowed, int failures) {
            Visits visits = new Visits("visits-" + objects++);
            boolean hasReturned = false;
            try {
                Visits.visit(visits, kind, () -> {
                    FailingAllocations.failAfter(allowed, failures);
                    if (throwing) {
                        throw new IllegalStateException("declined");
                    }
                });
                hasReturned = true;
            } catch (RuntimeException | OutOfMemoryError failed) {
                // Either outcome is allowed.
            }
            String place = FailingAllocations.stop();
            require(!Visits.isLeftOpen(visits), kind + " is left open after a failure at " + place);
            require(!hasReturned || visits.count() == 1, kind + " has lost its change after a failure at " + place);
            return place != null;
        }
    }
}
