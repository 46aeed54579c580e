package com.acme.everyday;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A task with predecessors and successors. The references go in both directions. */
public class Task {
    private String title;
    private final Set<Task> after = new LinkedHashSet<>();
    private final List<Task> before = new ArrayList<>();

    @Nullable
    private Person owner;

    boolean done;
    int priority;

    Task(String title) {
        this.title = title;
    }

    void follow(Task first) {
        if (after.add(first)) {
            first.before.add(this);
        }
    }

    void leave() {
        after.forEach(each -> each.before.remove(this));
        before.forEach(each -> each.after.remove(this));
        after.clear();
        before.clear();
        give(null);
    }

    void give(@Nullable Person to) {
        if (owner != null) {
            owner.tasks().remove(this);
        }
        owner = to;
        if (to != null) {
            to.tasks().add(this);
        }
    }

    void rename(String to) {
        title = to;
    }

    int priority() {
        return priority;
    }

    @Override
    public String toString() {
        return title;
    }
}
