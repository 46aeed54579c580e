package com.acme.released;

import dev.reknit.Checkpointed;
import dev.reknit.JournalMode;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.runtime.durable.Checkpoints;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Has constants that no setting declares, and a command that depends on the rollback of a transient field. */
@Checkpointed(name = "roster", journal = JournalMode.CALLS)
final class Roster {
    /** The file {@code raised} stands for an edit of the constant. */
    static final class Wage {
        static final Wage STANDARD = new Wage(Files.exists(Path.of("raised")) ? 15 : 12);

        private final int hourly;

        Wage(int hourly) {
            this.hourly = hourly;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Wage that && hourly == that.hourly;
        }

        @Override
        public int hashCode() {
            return hourly;
        }
    }

    static final class Role {
        private final String title;

        Role(String title) {
            this.title = title;
        }
    }

    static final class Roles {
        static final Role CLERK = new Role("clerk");

        private Roles() {}
    }

    record Shift(String name, Role role, Wage wage) {}

    @Key
    private final String site;

    private final List<Shift> shifts = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private transient String candidate = "nobody";

    Roster(String site) {
        this.site = site;
    }

    /** Runs {@code write}, which leaves a pack and a pending command, or else adds a shift. Returns the state. */
    static String run(String command) {
        Roster roster = Checkpoints.get(Roster.class, "north");
        if (command.equals("write")) {
            roster.add("ann");
            // Each cart fills a block, whose first key is in the index of the pack.
            for (int i = 0; i < 50; i++) {
                Checkpoints.get(Cart.class, longKey(i)).add("tea".repeat(700));
            }
            long unused = Checkpoints.compact("default");
            roster.tryToAdd("eve");
        } else {
            roster.add(command);
        }
        return roster.describe() + " " + countCarts();
    }

    private static String longKey(int number) {
        return number + "-".repeat(900);
    }

    private static int countCarts() {
        int count = 0;
        while (Checkpoints.find(Cart.class, longKey(count)).isPresent()) {
            count++;
        }
        return count;
    }

    @Journaled
    void add(String name) {
        candidate = name;
        if (name.equals("eve")) {
            throw new IllegalStateException("on leave");
        }
        shifts.add(new Shift(name, Roles.CLERK, Wage.STANDARD));
        candidate = "nobody";
    }

    /** Saves the value that a failed nested call has left in the transient field. */
    @Journaled
    void tryToAdd(String name) {
        try {
            add(name);
        } catch (IllegalStateException onLeave) {
            notes.add(candidate);
        }
    }

    @Checkpointed(readOnly = true)
    @SuppressWarnings("ReferenceEquality") // A constant must keep its identity.
    String describe() {
        List<String> all = new ArrayList<>();
        for (Shift each : shifts) {
            all.add(each.name + " " + (each.role == Roles.CLERK ? each.role.title : "copy") + " " + each.wage.hourly);
        }
        return site + " " + all + " " + notes;
    }
}
