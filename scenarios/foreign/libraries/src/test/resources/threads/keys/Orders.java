package com.acme;

import dev.reknit.*;
import java.util.*;
import org.library.Declined;

/** Tables whose order depends on more than the fields that a key is found by. */
public class Orders {
    private final Set<Team> teams;

    /** Has the constant hash code that is usual for an entity with a generated id, so its bin becomes a tree. */
    static class Team implements Comparable<Team> {
        private final Set<Team> rivals = new HashSet<>();
        private int id;

        Team(int id) { this.id = id; }

        @Override
        public int compareTo(Team other) { return id - other.id; }

        @Override
        public boolean equals(Object other) { return other instanceof Team that && id == that.id; }

        @Override
        public int hashCode() { return 1; }
    }

    Orders(Set<Team> teams) { this.teams = teams; }

    @Checkpointed
    void fail(Runnable change) {
        change.run();
        throw new Declined();
    }

    void undo(Runnable change) {
        try {
            fail(change);
        } catch (Declined expected) {
            // The caller examines the state.
        }
    }

    public static void main(String[] args) {
        List<Team> all = new ArrayList<>();
        for (int id = 0; id < 20; id++) {
            all.add(new Team(id));
            for (int rival = 0; rival <= id; rival++) all.get(id).rivals.add(new Team(rival));
        }
        for (Set<Team> set : List.<Set<Team>>of(new HashSet<>(all), new LinkedHashSet<>(all))) {
            new Orders(set).undo(() -> {
                set.remove(all.get(0));
                all.get(0).id = 100;
                set.add(all.get(0));
            });
            System.out.println("bin: " + set.containsAll(all));
        }
        TreeSet<Team> tree = new TreeSet<>(Comparator.comparingInt(each -> each.rivals.size()));
        tree.addAll(all);
        Orders orders = new Orders(tree);
        orders.undo(() -> {
            tree.last().rivals.clear();
            orders.undo(() -> tree.pollLast());
        });
        System.out.println("tree: " + all.equals(new ArrayList<>(tree)));
    }
}
