package com.acme;

import dev.reknit.*;
import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.IntConsumer;
import org.library.Plain;

/** Checks that ten times the rows leave no larger undo log. The argument is the size of an import and a report. */
@SuppressWarnings({"unchecked", "rawtypes"})
public class Rows {
    static final int KINDS = 16;

    record Price(String article, BigDecimal amount) {}

    static class Total {
        long sum;

        void add(int amount) {
            sum += amount;
        }
    }

    private final Total total = new Total();
    private final List<Price> prices = new ArrayList<>();

    /** Creates each kind of tracked collection. The first ten can be overwritten without moving elements. */
    Object create(int kind) {
        return switch (kind) {
            case 0 -> new ArrayList();
            case 1 -> new LinkedList();
            case 2 -> new HashMap();
            case 3 -> new LinkedHashMap();
            case 4 -> new TreeMap();
            case 5 -> new ConcurrentHashMap();
            case 6 -> new EnumMap(DayOfWeek.class);
            case 7 -> new HashSet();
            case 8 -> new TreeSet();
            case 9 -> new BitSet();
            case 10 -> new LinkedHashSet();
            case 11 -> new ArrayDeque();
            case 12 -> new PriorityQueue();
            case 13 -> new ConcurrentLinkedQueue();
            case 14 -> new CopyOnWriteArrayList();
            default -> new CopyOnWriteArraySet();
        };
    }

    void write(Object into, int row) {
        DayOfWeek key = DayOfWeek.of(1 + row % 7);
        if (into instanceof BitSet bits) {
            bits.flip(row % 7);
        } else if (into instanceof Map map) {
            map.put(key, row);
            map.merge(key, 1, (old, one) -> (int) old + 1);
            map.compute(key, (same, old) -> row % 3 == 0 && !(map instanceof LinkedHashMap) ? null : row);
        } else if (into instanceof List list) {
            if (list.size() < 7) list.add(key);
            list.set(row % list.size(), key);
        } else if (!((Collection) into).remove(key)) {
            ((Collection) into).add(key);
        }
    }

    @Checkpointed
    void call(Runnable body) {
        body.run();
    }

    void check(String name, int rows, IntConsumer work) {
        call(() -> {
            Plain.pad(10_000);
            measure(name, rows, work);
        });
    }

    void measure(String name, int rows, IntConsumer work) {
        int few = 0;
        for (int row = 0; row < rows; row++) {
            work.accept(row);
            few = row == rows / 10 ? Plain.logSize() : few;
        }
        Plain.expect(name, Plain.logSize(), few);
    }

    private void parse(int row) {
        String[] cells = (row + ", tea ").split(",");
        int[] lengths = new int[cells.length];
        for (int i = 0; i < cells.length; i++) {
            cells[i] = cells[i].trim();
            lengths[i] = Base64.getEncoder().encode(cells[i].getBytes()).length;
        }
        Arrays.sort(cells);
        total.add(Arrays.stream(lengths).sum());
    }

    private void checkAll(int rows) {
        Rows other = new Rows();
        for (int i = 0; i < KINDS; i++) {
            int kind = i;
            Object old = create(kind);
            String name = old.getClass().getSimpleName();
            check("temporary " + name, rows, row -> write(create(kind), row));
            check("temporary, written by a nested call: " + name, rows, row -> {
                Object local = create(kind);
                other.call(() -> write(local, row));
            });
            if (kind < 10) {
                check("repeated " + name, rows, row -> write(old, row));
                check("repeated by nested calls: " + name, rows, row -> other.call(() -> write(old, row)));
            }
        }
        check("state object", rows, row -> new Total().add(row));
        check("state object, written by a nested call", rows, row -> {
            Total local = new Total();
            other.call(() -> {
                local.add(row);
                call(() -> local.add(row));
                total.add(row);
            });
            local.add(row);
        });
        check("temporary arrays", rows, this::parse);
        for (int i = 0; i < rows; i++) prices.add(new Price("tea", BigDecimal.valueOf(i)));
        check("records of values", rows, row -> total.add(prices.get(row).amount().intValue()));
    }

    @Checkpointed(recoverFinals = true)
    static class Ledger {
        private final List<String> names = new ArrayList<>();

        @Journaled
        void add(String name) {
            names.add(name);
        }

        void report(int rows) {
            new Rows().measure("report of a durable object", rows, row -> new ArrayList<>(names).add("total"));
        }
    }

    /** Does all kinds of work for each row, without padding. */
    @Checkpointed(arguments = false)
    void importAll(int rows, Map<Integer, Integer> counts) {
        for (int row = 0; row < rows; row++) {
            write(create(row % KINDS), row);
            new Total().add(row);
            parse(row);
            counts.merge(row % 64, 1, Integer::sum);
        }
        Plain.expect("import", Plain.logSize() < 10_000, true);
    }

    public static void main(String[] arguments) {
        new Rows().importAll(Integer.parseInt(arguments[0]), new HashMap<>());
        new Rows().checkAll(1_000);
        Ledger ledger = new Ledger();
        ledger.add("tea");
        ledger.report(Integer.parseInt(arguments[0]));
    }
}
