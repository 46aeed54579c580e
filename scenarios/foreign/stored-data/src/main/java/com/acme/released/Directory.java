package com.acme.released;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.runtime.durable.Checkpoints;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/** Has state that a constructor sets: comparators, a clock, a lock, a concurrent set and the time of its creation. */
@Checkpointed(name = "directory")
final class Directory {
    private static final class Group {
        private final Object lock = new Object();
        private final Set<String> members = new TreeSet<>(Comparator.comparingInt(String::length));
        private final Clock clock;

        Group(Clock clock) {
            this.clock = clock;
        }
    }

    private final Instant created = Instant.now();
    private final Clock clock = Clock.systemUTC();
    private final Set<String> users = ConcurrentHashMap.newKeySet();
    private final List<Group> groups = new ArrayList<>();

    @Journaled
    void join(String user) {
        if (groups.isEmpty()) {
            groups.add(new Group(clock));
        }
        Group group = groups.get(0);
        synchronized (group.lock) {
            group.members.add(user);
        }
        users.add(user);
    }

    /** Changes one object and removes another in one transaction. */
    @Atomic
    static void leave(Directory directory, String user) {
        directory.users.remove(user);
        Checkpoints.remove(Cart.class, user);
    }

    @Override
    public String toString() {
        return "created " + created + "\nusers " + new TreeSet<>(users) + "\ngroups "
                + groups.stream().map(each -> each.members + " " + each.clock).toList();
    }
}
