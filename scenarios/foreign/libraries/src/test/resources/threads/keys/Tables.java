package com.acme;

import dev.reknit.*;
import java.util.*;
import org.library.*;

/**
 * Seeded, nested calls on maps and sets whose keys they change. A failed call must leave the same objects in the same
 * order, and all of them must be found. A careless program also changes keys that are in a table. If it adds
 * such a key again, the rollback may instead report that it cannot tell the two entries apart.
 */
public class Tables {
    private static final int KINDS = 9;
    private static final int IDS = 24;
    private static Random random;
    private static boolean isCareless;
    private static int rollbacks;

    private final List<Item> items = new ArrayList<>();
    private final Map<Item, Object> map;
    private final Set<Item> keys;

    /** The order of one kind of tree depends on this other table. */
    private final Map<Code, Integer> ranks = new HashMap<>();

    static class Code {
        private int name;
        private int offset;

        @Override
        public boolean equals(Object other) { return other instanceof Code that && name == that.name; }

        @Override
        public int hashCode() { return name; }
    }

    static class Item {
        private final Code code = new Code();
        private final Date date = new Date(0);
        private int number;
        private int visits;

        int id() { return number + code.offset + (int) date.getTime(); }

        @Override
        public boolean equals(Object other) { return other instanceof Item that && id() == that.id(); }

        @Override
        public int hashCode() { return id() / 2; }
    }

    Tables(int kind) {
        map = switch (kind) {
            case 0 -> new HashMap<>();
            case 1 -> new LinkedHashMap<>();
            case 2 -> new LinkedHashMap<>(4, 0.75f, true);
            case 3 -> new TreeMap<>(Comparator.comparingInt(Item::id));
            default -> null;
        };
        keys = switch (kind) {
            case 4 -> new HashSet<>();
            case 5 -> new LinkedHashSet<>();
            case 6 -> new TreeSet<>(Comparator.comparingInt(Item::id));
            case 7 -> new TreeSet<>(Comparator.comparingInt(Item::id)).descendingSet();
            case 8 -> new TreeSet<>(Comparator.comparingInt((Item each) -> ranks.getOrDefault(each.code, each.id())));
            default -> null;
        };
        for (int i = 0; i < 10; i++) items.add(item(i));
        for (int i = random.nextInt(10); i > 0; i--) add(items.get(i));
    }

    private static Item item(int name) {
        Item item = new Item();
        item.code.name = name;
        item.number = random.nextInt(IDS);
        return item;
    }

    private Set<Item> keys() { return map == null ? keys : map.keySet(); }

    private void add(Item item) {
        if (map == null) keys.add(item);
        else map.put(item, value());
    }

    private static Object value() {
        return random.nextInt(100) == 0 ? new StringBuilder("copied") : (Object) random.nextInt(100);
    }

    private void change(Item item) {
        int step = random.nextInt(IDS) - item.id();
        switch (random.nextInt(4)) {
            case 0 -> item.number += step;
            case 1 -> item.code.offset += step;
            case 2 -> item.date.setTime(item.date.getTime() + step);
            default -> ranks.put(item.code, random.nextInt(IDS));
        }
    }

    @Checkpointed
    void call(int depth, boolean fails) {
        keys().forEach(each -> {});
        for (int left = depth == 0 && random.nextInt(200) == 0 ? 700 : random.nextInt(10); left > 0; left--) {
            if (depth < 2 && random.nextInt(8) == 0) check(depth + 1);
            else step(items.get(random.nextInt(items.size())));
        }
        if (fails) throw new Declined();
    }

    private void step(Item item) {
        switch (random.nextInt(map == null ? 10 : 14)) {
            case 0, 1 -> add(item);
            case 2 -> keys().remove(item);
            case 3 -> item.visits++;
            case 4, 5 -> {
                if (!isCareless || random.nextBoolean()) keys().remove(item);
                change(item);
                if (random.nextBoolean()) add(item);
            }
            case 6 -> { // A mapper assigns the id of a new entity, which no rollback undoes.
                Item created = item(-1);
                add(created);
                try {
                    if (isCareless) Unwoven.set(created, "number", random.nextInt(IDS));
                } catch (ReflectiveOperationException impossible) {
                    throw new AssertionError(impossible);
                }
            }
            case 7 -> keys().removeIf(each -> each == item);
            case 8 -> {
                if (map instanceof NavigableMap<Item, Object> sorted) sorted.pollFirstEntry();
                else if (keys instanceof NavigableSet<Item> sorted) sorted.pollLast();
            }
            case 9 -> {
                if (random.nextInt(8) == 0) keys().clear();
            }
            case 10 -> map.get(item);
            case 11 -> map.entrySet().forEach(each -> {
                if (each.getKey() == item) each.setValue(value());
            });
            default -> compute(item);
        }
    }

    private void compute(Item item) {
        try {
            switch (random.nextInt(7)) {
                case 0 -> map.compute(item, (key, old) -> computed(item));
                case 1 -> map.computeIfAbsent(item, this::computed);
                case 2 -> map.computeIfPresent(item, (key, old) -> computed(item));
                case 3 -> map.merge(item, value(), (old, given) -> computed(item));
                case 4 -> map.putIfAbsent(item, value());
                case 5 -> map.replace(item, value(), value());
                default -> map.putAll(Collections.singletonMap(item, value()));
            }
        } catch (Declined tolerated) {
            // The map is unchanged.
        }
    }

    private Object computed(Item item) {
        if (isCareless && random.nextInt(4) == 0) change(item);
        if (random.nextInt(6) == 0) throw new Declined();
        return random.nextInt(3) == 0 ? null : value();
    }

    private List<String> describe() {
        List<String> entries = new ArrayList<>();
        if (map == null) keys.forEach(each -> entries.add(describe(each)));
        else map.forEach((key, value) -> entries.add(describe(key) + "=" + value));
        if (!(keys() instanceof SortedSet || keys instanceof LinkedHashSet || map instanceof LinkedHashMap)) {
            Collections.sort(entries);
        }
        return entries;
    }

    private static String describe(Item item) { return item.code.name + ":" + item.id() + "/" + item.visits; }

    private boolean isIntact() {
        Set<Item> distinct = keys() instanceof SortedSet<Item> sorted ? new TreeSet<>(sorted.comparator()) : new HashSet<>();
        keys().forEach(distinct::add);
        return distinct.size() == keys().size() && describe().size() == distinct.size() && keys().containsAll(distinct);
    }

    private void check(int depth) {
        List<String> before = describe();
        boolean wasIntact = isIntact();
        try {
            call(depth, random.nextInt(3) > 0);
        } catch (Declined declined) {
            if (isCareless && Arrays.toString(declined.getSuppressed()).contains("one key object twice")) return;
            if (wasIntact && !(describe().equals(before) && isIntact() && declined.getSuppressed().length == 0)) {
                throw new IllegalStateException(before + " became " + describe() + " " + List.of(declined.getSuppressed()));
            }
            rollbacks += wasIntact ? 1 : 0;
        }
    }

    public static void main(String[] args) {
        int programs = Integer.parseInt(args[0]);
        for (int i = Integer.getInteger("first", 0); i < programs; i++) {
            random = new Random((Long.getLong("reknit.seed", 1) * 1_000_003 + i) * 0x9E3779B97F4A7C15L);
            isCareless = i % 2 == 1 ;
            Tables tables = new Tables(i % KINDS);
            try {
                for (int calls = 0; calls < 4; calls++) tables.check(0);
            } catch (IllegalStateException wrong) {
                System.out.println("program " + i + ", kind " + i % KINDS + ", careless " + isCareless + ": " + wrong.getMessage());
            }
        }
        System.out.println("enough rollbacks: " + (rollbacks > programs));
    }
}
