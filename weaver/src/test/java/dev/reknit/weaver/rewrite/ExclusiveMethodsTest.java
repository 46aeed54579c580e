package dev.reknit.weaver.rewrite;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModelReader;
import dev.reknit.weaver.model.MethodModel;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import net.bytebuddy.jar.asm.ClassReader;
import org.junit.jupiter.api.Test;

/**
 * A method is <i>exclusive</i> if it takes its object's monitor, and cannot wait for another thread outside of it.
 * {@link ExclusiveMethods} finds exactly those methods.
 */
class ExclusiveMethodsTest {
    /** The methods whose names begin with {@code yes} are exclusive, and so is {@code exclusive}. */
    @SuppressWarnings({"unused", "EmptySynchronizedStatement"})
    private static class Cases {
        private final Object lock = new Object();
        private final BlockingQueue<String> queue;
        private int sum;

        Cases(BlockingQueue<String> queue) {
            this.queue = queue;
        }

        synchronized void yesModifier() {
            queue.clear();
        }

        void yesWhole(int amount) {
            synchronized (this) {
                sum += amount;
            }
        }

        int yesResultFromWithin(int amount) {
            synchronized (this) {
                if (amount == 0) {
                    return sum;
                }
                queue.clear();
                return sum += amount;
            }
        }

        int yesLoopWithin(List<Integer> amounts) {
            synchronized (this) {
                for (int each : amounts) {
                    sum += each;
                }
                return sum;
            }
        }

        void yesFinallyWithin(int amount) {
            synchronized (this) {
                try {
                    queue.put("a");
                } catch (InterruptedException e) {
                    throw new IllegalStateException(e);
                } finally {
                    sum += amount;
                }
                queue.clear();
            }
        }

        String yesChecksAround(int amount) {
            if (amount < 0) {
                throw new IllegalArgumentException("is " + amount);
            }
            int before;
            synchronized (this) {
                before = sum;
                sum += amount;
            }
            return "was " + before;
        }

        void yesOwnCheckBefore(int amount) {
            check(amount);
            synchronized (this) {
                sum += amount;
            }
        }

        private static void check(int amount) {
            if (amount < 0) {
                refuse(amount);
            }
        }

        private static void refuse(int amount) {
            throw new IllegalArgumentException("is " + amount);
        }

        void noOwnCallWaits(int amount) {
            awaitNext();
            synchronized (this) {
                sum += amount;
            }
        }

        private void awaitNext() {
            try {
                sum = queue.take().length();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }

        void noOwnCallIsOverridable(int amount) {
            overridable(amount);
            synchronized (this) {
                sum += amount;
            }
        }

        void overridable(int amount) {
            sum += amount;
        }

        void noOwnCallTakesMonitor(Cases other, int amount) {
            other.exclusive(amount);
            synchronized (this) {
                sum += amount;
            }
        }

        private synchronized void exclusive(int amount) {
            sum += amount;
        }

        void noRecursion(int amount) {
            recurse(amount);
            synchronized (this) {
                sum += amount;
            }
        }

        private void recurse(int amount) {
            if (amount > 0) {
                recurse(amount - 1);
            }
        }

        void yesTwoBlocks(int amount) {
            synchronized (this) {
                sum += amount;
            }
            synchronized (this) {
                sum -= amount;
            }
        }

        void yesOtherLockWithin(int amount) {
            synchronized (this) {
                synchronized (lock) {
                    sum += amount;
                }
            }
        }

        void noMonitor(int amount) {
            sum += amount;
        }

        void noOtherMonitor(int amount) {
            synchronized (lock) {
                sum += amount;
            }
        }

        void noOtherMonitorAround(int amount) {
            synchronized (lock) {
                synchronized (this) {
                    sum += amount;
                }
            }
        }

        void noOtherObject(Cases other) {
            synchronized (other) {
                sum++;
            }
        }

        void noWaitsBefore() throws InterruptedException {
            String next = queue.take();
            synchronized (this) {
                sum += next.length();
            }
        }

        void noWaitsBehind(int amount) throws InterruptedException {
            synchronized (this) {
                sum += amount;
            }
            queue.put("" + amount);
        }

        void noWaitsInHandler(int amount) {
            try {
                synchronized (this) {
                    sum += amount;
                }
            } finally {
                queue.clear();
            }
        }

        void noLoopsAround() {
            while (sum == 0) {
                synchronized (this) {
                    sum--;
                }
            }
        }

        static synchronized void noObject() {}
    }

    @Test
    void methodsThatHoldTheMonitorThroughout_areFound() {
        String name = Cases.class.getName().replace('.', '/');
        byte[] bytes = ClassIndex.of(Cases.class.getClassLoader()).read(name);
        ClassReader classFile = new ClassReader(bytes);
        Set<String> all = new TreeSet<>();
        Set<String> expected = new TreeSet<>();
        for (MethodModel each : ClassModelReader.whole(bytes).methods()) {
            all.add(each.name() + each.descriptor());
            if (each.name().startsWith("yes") || each.name().equals("exclusive")) {
                expected.add(each.name() + each.descriptor());
            }
        }
        assertThat(new TreeSet<>(ExclusiveMethods.of(classFile, all))).isEqualTo(expected);
        assertThat(ExclusiveMethods.of(classFile, Set.of("noMonitor(I)V"))).isEmpty();
    }
}
