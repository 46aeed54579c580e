package dev.reknit.scenarios.durable;

import dev.reknit.Checkpointed;
import dev.reknit.JournalMode;
import dev.reknit.Journaled;
import dev.reknit.OnDivergence;
import dev.reknit.runtime.durable.Outbox;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A board of tasks that refer back to the board. Tasks are returned to callers and passed back in as arguments. */
@Checkpointed(journal = JournalMode.CALLS, onDivergence = OnDivergence.REFUSE)
public class Board {
    private final Map<Integer, Task> tasks = new LinkedHashMap<>();
    private final List<Assignment> assignments = new ArrayList<>();
    private final Outbox<String> mails;

    public Board(Outbox.Handler<String> mailer) {
        mails = new Outbox<>(mailer);
    }

    @Journaled
    public void add(int number) {
        tasks.put(number, new Task(number, this));
    }

    @Journaled
    public void take(Task given) {
        tasks.put(given.number, given);
    }

    @Journaled
    public void finish(Task task) {
        task.done = true;
        mails.add(task.number + " is done");
    }

    @Journaled
    public void finishAll(List<Task> all) {
        all.forEach(each -> each.done = true);
    }

    @Journaled
    public void assign(Assignment assignment) {
        assignments.add(assignment);
        assignment.task.notes.add(assignment.to);
    }

    @Journaled
    public boolean remove(Task task) {
        return tasks.values().remove(task);
    }

    @Journaled
    public void work(int[] hours, List<String> notes, String note) {
        hours[0]++;
        notes.add(note);
    }

    public @Nullable Task task(int number) {
        return tasks.get(number);
    }

    /** Returns the whole state as a string, including whether all references to a task point to the same instance. */
    public String state() {
        boolean one = assignments.stream().allMatch(each -> tasks.get(each.task.number) == each.task)
                && tasks.values().stream().allMatch(each -> each.board == null || each.board == this);
        return tasks.values() + " " + assignments + (one ? "" : " copies");
    }

    /** A task that does not override {@code equals}, so it is compared by identity. */
    public static final class Task {
        private final int number;
        private final int[] hours = new int[1];
        private final List<String> notes = new ArrayList<>();

        @Nullable
        private final Board board;

        public boolean done;

        public Task(int number, @Nullable Board board) {
            this.number = number;
            this.board = board;
        }

        public int[] hours() {
            return hours;
        }

        public List<String> notes() {
            return notes;
        }

        @Override
        public String toString() {
            return number + (done ? " done " : " open ") + hours[0] + notes;
        }
    }

    /** An object that refers to a task. */
    public static final class Assignment {
        private final Task task;
        private final String to;

        public Assignment(Task task, String to) {
            this.task = task;
            this.to = to;
        }

        @Override
        public String toString() {
            return to + ":" + task.number;
        }
    }
}
