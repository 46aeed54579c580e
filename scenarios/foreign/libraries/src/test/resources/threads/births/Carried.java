package com.acme;

import static org.library.Plain.expect;

import dev.reknit.*;
import java.util.*;
import java.util.concurrent.*;
import org.library.Plain;

/** Checks what a rollback leaves of the objects that its call has created. */
public class Carried {
    static class Result {
        private int count;
        final List<String> notes = new ArrayList<>();

        void note(String note) {
            count++;
            notes.add(note);
        }

        @Override
        public String toString() {
            return count + " " + notes;
        }
    }

    static class Invalid extends RuntimeException {
        final List<Object> details;

        Invalid(Object... details) {
            this.details = List.of(details);
        }
    }

    static class Form {
        Result state = new Result();

        void validate() {
            state.note("failed");
            List<String> list = new ArrayList<>();
            Map<String, List<String>> map = new HashMap<>();
            Set<String> set = new TreeSet<>();
            Result result = new Result();
            for (String each : List.of("a", "b")) {
                list.add(each);
                map.computeIfAbsent("name", any -> new ArrayList<>()).add(each);
                set.add(each);
                result.note(each);
                between(result);
            }
            throw new Invalid(Collections.unmodifiableList(list), map, set, result, state);
        }

        void between(Result result) {}
    }

    static class InMemory extends Form {
        @Checkpointed
        void checkpointed() {
            validate();
        }

        @Atomic
        void atomic() {
            validate();
        }

        @Override
        void between(Result result) {
            try {
                spoil(result);
            } catch (Invalid expected) {
                // The result belongs to the outer call, and is restored.
            }
        }

        @Checkpointed
        void spoil(Result result) {
            result.note("inner");
            throw new Invalid();
        }
    }

    static class Cached extends Form {
        transient Map<String, String> cache;

        @Checkpointed
        void checkpointed() {
            validate();
        }

        @Checkpointed
        void suppressed() {
            try {
                validate();
            } catch (Invalid invalid) {
                RuntimeException all = new RuntimeException();
                all.addSuppressed(invalid);
                throw all;
            }
        }
    }

    @Checkpointed(journal = JournalMode.EFFECTS)
    static class Effects extends Form {
        int steps;

        @Journaled
        void journaled() {
            validate();
        }

        @Checkpointed
        void aroundJournaled() {
            validate();
        }

        @Atomic
        void atomic() {
            validate();
        }

        @Override
        void between(Result result) {
            step();
        }

        @Journaled
        void step() {
            steps++;
        }
    }

    @Checkpointed(journal = JournalMode.CALLS)
    static class Commands extends Form {
        @Journaled
        void journaled() {
            validate();
        }
    }

    interface Lookup {
        List<String> of(String name, List<String> ifAbsent);
    }

    static class Index implements Lookup {
        private final transient Map<String, List<String>> byName = new HashMap<>();

        @Override
        public List<String> of(String name, List<String> ifAbsent) {
            return byName.computeIfAbsent(name, any -> ifAbsent == null ? new ArrayList<>() : ifAbsent);
        }
    }

    static class Orders {
        final Index index = new Index();

        @Checkpointed
        void fail(boolean bringsList) {
            index.of("ann", bringsList ? new ArrayList<>() : null).add("tea");
            throw new Invalid();
        }
    }

    /** Fills a list before the call runs any code of the index. */
    static class Filler {
        @Checkpointed
        List<String> filled() {
            List<String> list = new ArrayList<>(List.of("old"));
            list.add("tea");
            return list;
        }

        void handTo(Lookup index) {
            index.of("ann", filled());
            throw new Invalid();
        }

        @Checkpointed
        void byParameter(Index index) {
            handTo(index);
        }
    }

    static class ByElement extends Filler {
        final List<Orders> all = List.of(new Orders());

        @Checkpointed
        void fail() {
            handTo(all.get(0).index);
        }
    }

    static class ByInterface extends Filler {
        final Lookup index = new Index();

        @Checkpointed
        void fail() {
            handTo(index);
        }
    }

    static void fillAndHandOver() {
        ByElement deep = new ByElement();
        thrownBy(deep::fail);
        expect("index deep in the state", deep.all.get(0).index.of("ann", null), "[]");
        ByInterface hidden = new ByInterface();
        thrownBy(hidden::fail);
        expect("index behind an interface", hidden.index.of("ann", null), "[]");
        Index index = new Index();
        thrownBy(() -> new Filler().byParameter(index));
        expect("index as an argument", index.of("ann", null), "[]");
    }

    static class Account extends Result {
        @Checkpointed
        void book(String note) {
            note(note);
        }
    }

    /** Creates its account on demand, and keeps it outside the state as a repository would. */
    static class Bank {
        @Ephemeral Account account;

        @Atomic
        void fail(boolean carries) {
            account = new Account();
            account.book("a");
            account.book("b");
            throw carries ? new Invalid(account) : new Invalid();
        }
    }

    /** Shares its local collections with a task. */
    static class Parallel {
        @Checkpointed
        void fail() {
            Map<String, Integer> counts = new ConcurrentHashMap<>();
            List<String> list = Collections.synchronizedList(new ArrayList<>());
            Deque<String> deque = new ArrayDeque<>();
            Runnable work = () -> {
                counts.merge("tea", 1, Integer::sum);
                list.add("tea");
                deque.add("tea");
            };
            work.run();
            CompletableFuture.runAsync(work, task -> new Thread(task).start()).join();
            throw new Invalid();
        }
    }

    /** Replaces a key of a copied map by an equal one. */
    static class Names {
        final Map<String, Integer> counts = new ConcurrentSkipListMap<>(Map.of("ann", 1));

        @Checkpointed
        void fail() {
            counts.clear();
            counts.put(new String("ann"), 1);
            throw new Invalid();
        }
    }

    /** Its list is created by one thread's call, and then changed by that of another. */
    static class Inventory {
        final Map<String, List<String>> buyers = new HashMap<>();
        final Map<String, Integer> stock = new HashMap<>();
        final Map<String, Rows.Total> totals = new HashMap<>();

        @Checkpointed
        void sell(String buyer) {
            buyers.computeIfAbsent("tea", any -> new ArrayList<>()).add(buyer);
        }

        @Checkpointed
        void queue(String buyer) {
            buyers.computeIfAbsent("rice", any -> new CopyOnWriteArrayList<>()).add(buyer);
        }

        synchronized void stock(int amount) {
            stock.put("tea", amount);
        }

        @Checkpointed
        void count() {
            totals.computeIfAbsent("tea", any -> new Rows.Total()).add(1);
        }
    }

    static void failAround(Runnable own, Runnable other) {
        thrownBy(() -> new Rows().call(() -> {
            own.run();
            CompletableFuture.runAsync(other, task -> new Thread(task).start()).join();
            throw new Invalid();
        }));
    }

    /** A long call repeats its write after another thread's, whose call then fails. */
    static void repeatAfterAnotherThread(Inventory shared) {
        Phaser turns = new Phaser(2);
        Runnable handOver = () -> {
            turns.arriveAndAwaitAdvance();
            turns.arriveAndAwaitAdvance();
        };
        new Rows().call(() -> {
            Plain.pad(10_000);
            shared.stock(0);
            shared.stock(1);
            new Thread(() -> {
                failAround(() -> shared.stock(2), handOver);
                turns.arrive();
            }).start();
            turns.arriveAndAwaitAdvance();
            shared.stock(3);
        });
        handOver.run();
        expect("repeated write", shared.stock, "{tea=3}");
    }

    /** Writes an array of its state, and new ones before and after a nested call. */
    static class Grid {
        private int[] cells = {1, 2};

        @Checkpointed
        void spoil(int[] of) {
            for (int i = 0; i < of.length; i++) of[i] = -1;
            throw new Invalid();
        }

        @Checkpointed
        void fail() {
            int[] old = cells;
            cells = Arrays.copyOf(cells, 3);
            for (int i = 0; i < old.length; i++) cells[i] += old[i]++;
            thrownBy(() -> spoil(cells));
            throw new Invalid(Arrays.toString(cells));
        }
    }

    static Invalid thrownBy(Runnable call) {
        try {
            call.run();
        } catch (RuntimeException e) {
            if (e instanceof Invalid invalid) return invalid;
            if (e.getSuppressed().length == 0) throw e;
            return (Invalid) e.getSuppressed()[0];
        }
        throw new AssertionError("the call has returned");
    }

    static void check(String name, Runnable call) {
        expect(name, thrownBy(call).details, "[[a, b], {name=[a, b]}, [a, b], 2 [a, b], 0 []]");
    }

    public static void main(String[] arguments) {
        if (arguments[0].equals("threads")) {
            Inventory shared = new Inventory();
            failAround(() -> shared.sell("ann"), () -> shared.sell("bob"));
            expect("list", shared.buyers, "{tea=[ann, bob]}");
            failAround(shared::count, shared::count);
            expect("object", shared.totals.getOrDefault("tea", new Rows.Total()).sum, 2);
            failAround(() -> shared.queue("ann"), () -> shared.queue("bob"));
            expect("concurrent list", shared.buyers.get("rice"), "[ann, bob]");
            repeatAfterAnotherThread(shared);
            expect("conflicts in local collections", thrownBy(new Parallel()::fail).getSuppressed().length, 0);
            return;
        }
        check("checkpointed", new InMemory()::checkpointed);
        check("atomic", new InMemory()::atomic);
        check("with a cache", new Cached()::checkpointed);
        check("suppressed", new Cached()::suppressed);
        Effects effects = new Effects();
        check("journaled", effects::journaled);
        check("around journaled calls", effects::aroundJournaled);
        check("atomic and durable", effects::atomic);
        check("command", new Commands()::journaled);
        fillAndHandOver();
        Bank bank = new Bank();
        thrownBy(() -> bank.fail(false));
        expect("nested calls on a new object", bank.account, "0 []");
        expect("the same, carried", thrownBy(() -> bank.fail(true)).details, "[2 [a, b]]");
        Grid grid = new Grid();
        expect("new array after a failed nested call", thrownBy(grid::fail).details, "[[2, 4, 0]]");
        expect("array of the state", Arrays.toString(grid.cells), "[1, 2]");
        Names names = new Names();
        thrownBy(names::fail);
        expect("key object", names.counts.keySet().iterator().next() == "ann", true);
        for (boolean bringsList : List.of(false, true)) {
            Orders orders = new Orders();
            thrownBy(() -> orders.fail(bringsList));
            expect("transient index, caller's list: " + bringsList, orders.index.of("ann", null), "[]");
        }
    }
}
