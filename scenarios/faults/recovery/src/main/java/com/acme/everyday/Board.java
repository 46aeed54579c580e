package com.acme.everyday;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Tasks and people that refer to each other. Getters return the tasks themselves, not copies. */
@Checkpointed(every = 4)
public class Board {
    private List<Task> tasks = new ArrayList<>();
    private final Map<String, Person> people = new TreeMap<>();

    Board() {}

    @Journaled
    void add(String title, String person) {
        Task task = new Task(title);
        task.give(people.computeIfAbsent(person, Person::new));
        tasks.add(task);
    }

    @Journaled
    void take(Task task) {
        if (!tasks.contains(task)) {
            tasks.add(task);
        }
    }

    /** Adds a new task as the successor of an existing one. */
    @Journaled
    void takeAfter(Task first, Task task) {
        task.follow(first);
        tasks.add(task);
    }

    @Journaled
    void takeAll(List<Task> all) {
        tasks.addAll(all);
    }

    @Journaled
    void finish(Task task) {
        task.done = true;
    }

    @Journaled
    void order(Task first, Task second) {
        if (first != second) {
            second.follow(first);
        }
    }

    @Journaled
    void hand(Task task, Person to) {
        task.give(to);
    }

    @Journaled
    void drop(Task task) {
        task.leave();
        tasks.remove(task);
    }

    /** Marks all tasks as done; throws at the first one that already is. */
    @Journaled
    void finishAll() {
        for (Task each : tasks) {
            if (each.done) {
                throw new Refused(each + " is done");
            }
            each.done = true;
        }
    }

    @Journaled
    void tidy() {
        tasks = tasks.stream().filter(each -> !each.done).collect(Collectors.toList());
    }

    void sort() {
        tasks.sort(Comparator.comparingInt(Task::priority));
    }

    void each(Consumer<Task> what) {
        tasks.forEach(what);
    }

    boolean isEmpty() {
        return tasks.isEmpty() || people.isEmpty();
    }

    Task task(int number) {
        return tasks.get(number % tasks.size());
    }

    Person person(int number) {
        return List.copyOf(people.values()).get(number % people.size());
    }
}
