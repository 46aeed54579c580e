package com.acme;

import dev.reknit.*;
import java.util.*;
import org.library.Plain;

/** A failed call restores the arrays of the state, but neither those of ephemeral fields nor those it has created. */
public class Elements {
    static Rates rates;

    static int[] squares;

    static void square(int[] table) {
        for (int i = 0; i < table.length; i++) table[i] = i * i;
    }

    static void createSquares() {
        int[] table = new int[4];
        square(table);
        squares = table;
    }

    static class Rates {
        final int[] flat = new int[100];
        final int[][] grid = new int[300][300];
        final int[][] rows = new int[50][];
        final Integer[] sorted = {3, 1, 2};
        final Object[] any = new Object[2];

        Rates() {
            for (int i = 0; i < flat.length; i++) flat[i] = ("," + i).split(",")[1].length();
            for (int i = 0; i < rows.length; i++) rows[i] = new int[2];
            for (int[] row : rows) row[1] = 7;
            for (int[] row : grid) Arrays.fill(row, 5);
            Arrays.sort(sorted);
            any[0] = "first";
        }

        @Override
        public String toString() {
            return flat[99] + " " + grid[0][0] + " " + rows[0][1] + " " + Arrays.toString(sorted) + " " + any[0];
        }
    }

    static class Shelf {
        @Ephemeral
        private long[] visits = new long[1];

        private final int[][] stock = {{1}, {2}};

        @Ephemeral
        private final int[] first = stock[0];

        @Ephemeral
        private int[] current;

        void take(int row) {
            visits[0]++;
            current = stock[row];
            current[0]--;
            first[0]--;
        }
    }

    @Ephemeral
    private final int[] attempts = new int[1];

    @Ephemeral
    private final int[][] histogram = new int[2][100];

    @Ephemeral
    private final Map<String, int[]> counts = new HashMap<>();

    private final List<Shelf> shelves = new ArrayList<>(List.of(new Shelf()));
    private final int[] total = new int[1];

    @Checkpointed
    void call(Runnable body) {
        attempts[0]++;
        histogram[1][50]++;
        counts.computeIfAbsent("calls", any -> new int[1])[0]++;
        total[0]++;
        body.run();
    }

    @Checkpointed(journal = JournalMode.CALLS)
    static class Ledger {
        @Ephemeral
        private final int[] attempts = new int[1];

        private final int[] sum = new int[1];

        @Journaled
        void add(int amount) {
            attempts[0]++;
            rates = rates != null ? rates : new Rates();
            sum[0] += amount;
            if (amount < 0) throw new IllegalStateException();
        }
    }

    static void failing(Runnable call) {
        try {
            call.run();
            Plain.expect("failure", false, true);
        } catch (IllegalStateException expected) {
            Plain.expect("suppressed", expected.getSuppressed().length, 0);
        }
    }

    static void fail() {
        throw new IllegalStateException();
    }

    void checkAll() {
        Shelf shelf = shelves.get(0);
        for (int i = 0; i < 3; i++) {
            failing(() -> call(() -> {
                rates = rates != null ? rates : new Rates();
                createSquares();
                shelf.take(1);
                fail();
            }));
        }
        Plain.expect("a new helper", rates, "2 5 7 [1, 2, 3] first");
        Plain.expect("a table that another method has filled", squares[3], 9);
        Plain.expect("ephemeral arrays", attempts[0] + " " + histogram[1][50] + " " + counts.get("calls")[0], "3 3 3");
        Plain.expect("an ephemeral array of a part", shelf.visits[0], 3);
        Plain.expect("arrays of the state", total[0] + " " + Arrays.deepToString(shelf.stock), "0 [[1], [2]]");

        call(() -> failing(() -> call(Elements::fail)));
        Plain.expect("a failed inner call", attempts[0] + " " + total[0], "5 1");
        failing(() -> call(() -> {
            call(() -> {});
            fail();
        }));
        Plain.expect("a failed outer call", attempts[0] + " " + total[0], "7 1");

        call(() -> {
            int[] local = new int[1];
            local[0] = 1;
            failing(() -> call(() -> {
                local[0] = 2;
                fail();
            }));
            Plain.expect("an outer call's array", local[0], 1);
        });
    }

    public static void main(String[] arguments) {
        new Elements().checkAll();
        rates = null;
        Ledger ledger = new Ledger();
        int before = ledger.sum[0];
        failing(() -> ledger.add(-1));
        ledger.add(2);
        Plain.expect("a command", rates + " " + ledger.attempts[0] + " " + (ledger.sum[0] - before), "2 5 7 [1, 2, 3] first 2 2");
    }
}
