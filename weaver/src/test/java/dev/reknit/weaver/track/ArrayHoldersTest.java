package dev.reknit.weaver.track;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Arrays have no dirty flag, so their holder is notified when code obtains one and may write to it. */
class ArrayHoldersTest {
    /** Does one thing with its arrays. */
    @SuppressWarnings("unused")
    public static final class Holder {
        private final int[] counts = {1, 2, 3};
        private char[][] grid = {{'a'}, {'b'}};

        public void run(String what) {
            switch (what) {
                case "increases" -> increase();
                case "writes a row" -> write();
                case "by a variable" -> byVariable();
                case "fills" -> fill();
                case "copies into" -> copyInto();
                case "gives out" -> counts();
                case "passes on" -> passOn();
                case "by a lambda" -> byLambda();
                case "reads" -> sum();
                case "reads the length" -> length();
                default -> throw new IllegalArgumentException(what);
            }
        }

        private void increase() {
            counts[1]++;
        }

        private void write() {
            grid[1][0] = 'x';
        }

        private void byVariable() {
            int[] local = counts;
            for (int i = 0; i < local.length; i++) {
                local[i] = i;
            }
        }

        private void fill() {
            java.util.Arrays.fill(counts, 0);
        }

        private void copyInto() {
            System.arraycopy(new int[1], 0, counts, 0, 1);
        }

        public int[] counts() {
            return counts;
        }

        private void passOn() {
            java.util.Collections.addAll(new java.util.ArrayList<>(), (Object) counts, grid);
            java.util.Arrays.sort(counts);
        }

        private void byLambda() {
            Runnable lambda = () -> counts[0] = 9;
            lambda.run();
        }

        private int sum() {
            int sum = 0;
            for (int each : counts) {
                sum += each;
            }
            return sum + grid[0][0];
        }

        private int length() {
            return counts.length + grid[0].length;
        }
    }

    private final Written written = new Written();

    /**
     * Runs an operation on a woven holder, and returns whether its change tracker was notified that an array was
     * obtained.
     */
    private boolean isMet(String what) throws Exception {
        Class<?> type = new TrackedLoader(ArrayHoldersTest.class).loadClass(Holder.class.getName());
        Object holder = type.getConstructor().newInstance();
        written.watch(holder);
        type.getMethod("run", String.class).invoke(holder, what);
        assertThat(written.reported()).isEmpty();
        return written.met().contains(holder);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "increases",
                "writes a row",
                "by a variable",
                "fills",
                "copies into",
                "gives out",
                "passes on",
                "by a lambda"
            })
    void arrayThatMayBeWritten_itsHolderIsNotified(String what) throws Exception {
        assertThat(isMet(what)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"reads", "reads the length"})
    void arrayThatIsRead_isNotReported(String what) throws Exception {
        assertThat(isMet(what)).isFalse();
    }
}
