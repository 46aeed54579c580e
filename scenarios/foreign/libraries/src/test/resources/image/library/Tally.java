package org.other;

/** The state of another jar, which is not woven. */
public class Tally {
    private int count;

    public static Tally doubling() {
        return new Doubling();
    }

    public void add() {
        count++;
    }

    @Override
    public String toString() {
        return "tally " + count;
    }

    public static final class Empty {}

    private static final class Doubling extends Tally {
        private final long[] twice = {0};

        @Override
        public void add() {
            super.add();
            twice[0] += 2;
        }

        @Override
        public String toString() {
            return super.toString() + " twice " + twice[0];
        }
    }
}
