package com.acme;

import dev.reknit.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.*;
import org.library.*;

/** Failed calls beside another thread. Each line has the number of reports, and the state. */
public class Beside {
    private final Hall hall = new Hall();
    private final Staff staff = new Staff(100);
    private final String[] cells = {"a"};
    private final Map<Integer, List<String>> views = new ConcurrentHashMap<>();

    static class Seat implements Comparable<Seat> {
        private int number;

        Seat(int number) { this.number = number; }

        @Override
        public int compareTo(Seat other) { return number - other.number; }

        @Override
        public boolean equals(Object other) { return other instanceof Seat that && number == that.number; }

        @Override
        public int hashCode() { return number; }

        @Override
        public String toString() { return "s" + number; }
    }

    static class Hall {
        private final Map<Seat, Integer> bids = new HashMap<>();
        private final Set<Seat> busy = new TreeSet<>();

        @Checkpointed
        void bid(Seat seat) { bids.merge(seat, 1, Integer::sum); }

        @Checkpointed
        void move(Seat seat, int number) {
            seat.number = number;
            bids.put(seat, 1);
            seat.number++;
        }

        @Checkpointed
        void use(Seat seat, boolean leaves) {
            busy.add(seat);
            if (leaves) busy.remove(seat);
        }
    }

    @Checkpointed
    void fail(Consumer<Beside> own, Consumer<Beside> other) {
        own.accept(this);
        CompletableFuture.runAsync(() -> other.accept(this), task -> new Thread(task).start()).join();
        throw new Declined();
    }

    static void print(String name, Consumer<Beside> own, Consumer<Beside> other) {
        Beside it = new Beside();
        it.views.put(0, Arrays.asList(it.cells));
        it.views.put(1, Arrays.asList(it.cells));
        try {
            it.fail(own, other);
        } catch (Declined failure) {
            System.out.println(name + ": " + failure.getSuppressed().length + " " + it.hall.bids + it.hall.busy
                    + it.staff.total() + it.cells[0]);
        }
    }

    private void failBehindView(Consumer<Beside> write) {
        views.get(0).set(0, "b");
        try {
            fail(write, it -> {});
        } catch (Declined tolerated) {
            views.get(0).set(0, cells[0] + "e");
        }
    }

    public static void main(String[] args) {
        print("other key", it -> it.hall.bid(new Seat(1)), it -> it.hall.bid(new Seat(2)));
        print("same key", it -> it.hall.bid(new Seat(1)), it -> it.hall.bid(new Seat(1)));
        print("changed key", it -> it.hall.move(new Seat(1), 5), it -> it.hall.bid(new Seat(2)));
        Seat shared = new Seat(1);
        print("changed by the other", it -> it.hall.bid(shared), it -> it.hall.move(shared, 8));
        print("tree", it -> it.hall.use(new Seat(1), false), it -> it.hall.use(new Seat(2), false));
        print("reverted", it -> it.hall.use(new Seat(1), true), it -> it.hall.use(new Seat(2), false));
        print("long walk", it -> it.staff.members().forEach(each -> each.raise()), it -> {});
        print("short walk", it -> {
            for (Staff.Member each : it.staff.members().subList(0, 6)) each.salary();
        }, it -> it.staff.hire().raise());
        print("array behind a view", it -> it.failBehindView(same -> same.cells[0] = "c"), it -> {});
        print("second view", it -> it.failBehindView(same -> same.views.get(1).set(0, "c")), it -> {});
    }
}
