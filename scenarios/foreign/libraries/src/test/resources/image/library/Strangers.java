package org.strange;

import java.util.function.IntSupplier;
import java.util.function.Supplier;

/** Creates objects to which no declared type of the application leads. */
public final class Strangers {
    public static IntSupplier counter() {
        return new Counter();
    }

    public static IntSupplier objectThatKeeps(int[] cells) {
        return new ChangeTracker(cells);
    }

    public static IntSupplier lambdaThatKeeps(int[] cells) {
        return () -> ++cells[1];
    }

    public static void increment(Supplier<int[]> cells) {
        cells.get()[2]++;
    }

    private static final class Counter implements IntSupplier {
        private int count;

        @Override
        public int getAsInt() {
            return ++count;
        }
    }

    private record ChangeTracker(int[] cells) implements IntSupplier {
        @Override
        public int getAsInt() {
            return ++cells[0];
        }
    }
}
