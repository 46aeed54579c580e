package dev.reknit.benchmarks.state;

/** The cells of the benchmark as a class that is not woven. */
final class PlainCells implements Cells {
    private static volatile boolean over;

    private final Cell[] cells = new Cell[COUNT];
    private final long[] numbers = new long[COUNT];
    private long value;

    PlainCells() {
        for (int i = 0; i < COUNT; i++) {
            cells[i] = new Cell();
        }
    }

    @Override
    public void set(long newValue) {
        value = newValue;
    }

    @Override
    public void setEach(long newValue) {
        for (int i = 0; i < COUNT; i++) {
            cells[i].value = newValue;
        }
    }

    @Override
    public void fill(long newValue) {
        for (int i = 0; i < COUNT; i++) {
            numbers[i] = newValue + i;
        }
    }

    @Override
    public void setEachInScope(long newValue) {
        for (int i = 0; i < COUNT; i++) {
            cells[i].value = newValue;
        }
    }

    /** Reads a volatile variable between writes, so that the JIT cannot merge them. */
    @Override
    public void setAgainInScope(long newValue) {
        for (int i = 0; i < COUNT && !over; i++) {
            value = newValue + i;
        }
    }

    @Override
    public long value() {
        return value;
    }

    private static final class Cell {
        private long value;

        @Override
        public String toString() {
            return String.valueOf(value);
        }
    }
}
