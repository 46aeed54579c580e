package dev.reknit.runtime.journal.commands;

import dev.reknit.runtime.internal.Unloading;
import org.jspecify.annotations.Nullable;

/**
 * The thread-local state of {@linkplain dev.reknit.runtime.durable command} logging: the journal of the command that a
 * thread is running, and the thread's <i>inputs</i>. Those are the recorded time and randomness that woven code reads
 * in place of the JDK's, so that a replay gets the same values.
 *
 * <p>Two kinds of section set this state:
 *
 * <ul>
 *   <li>A <i>command</i>, new or replayed, runs between {@link #enter} and {@link #leave}. Commands need no stack: a
 *       nested call on the same object does not enter, and one on another object is rejected.
 *   <li>A <i>repetition</i> is code that must see the same inputs each time it runs: a call or constructor on each
 *       replica of an object, or the body of a workflow. It runs from {@link #repeat} until the result is closed.
 *       Repetitions can nest.
 * </ul>
 *
 * <p>A command that begins within a repetition derives its inputs from those of the repetition. The thread returns to
 * the latter when the command leaves.
 *
 * @hidden Internal; not part of the API.
 */
public final class CurrentCall {
    private static final ThreadLocal<CurrentCall> THREADS = Unloading.threadLocal(CurrentCall::new);

    /**
     * Whether any section has begun in this process. If not, the static queries skip the thread-local lookup. Not
     * volatile, since a thread needs to see only its own write.
     */
    private static boolean used;

    /** The journal of the running command; null outside of commands. */
    private @Nullable Journal journal;

    /**
     * The inputs of the innermost section, to be read through {@link #effectiveInputs}. Null outside of sections, but
     * also in a command that uses {@link Journal#inputs}: that saves a reference store, which costs a memory fence with
     * the G1 collector.
     */
    private @Nullable RecordedInputs inputs;

    /** The inputs of the innermost repetition; null outside of repetitions. */
    private @Nullable RecordedInputs repetitionInputs;

    /** The journal of the standby replica on which that repetition runs; null if it runs on none. */
    private @Nullable Journal standbyJournal;

    private CurrentCall() {}

    public static CurrentCall ofThread() {
        return THREADS.get();
    }

    /** Returns the time and randomness that this thread has to use; null if it is to use the JDK's. */
    public static @Nullable RecordedInputs inputsOfThread() {
        return used ? THREADS.get().effectiveInputs() : null;
    }

    private @Nullable RecordedInputs effectiveInputs() {
        return inputs == null && journal != null ? journal.inputs() : inputs;
    }

    // ---- commands

    /** Begins a command, whose body reads the given inputs. */
    public void enter(Journal journal, RecordedInputs commandInputs) {
        used = true;
        this.journal = journal;
        inputs = commandInputs == journal.inputs() ? null : commandInputs;
    }

    /** Ends the command, and returns to the inputs of the enclosing repetition, if any. */
    public void leave() {
        journal = null;
        inputs = repetitionInputs;
    }

    /** Returns the journal of the running command; null if there is none. */
    public @Nullable Journal journal() {
        return journal;
    }

    /** As {@link #journal()}, for the current thread. */
    public static @Nullable Journal journalOfThread() {
        return used ? THREADS.get().journal : null;
    }

    /** Runs a task as if the running command, if any, had ended, and then returns to that command. */
    void runOutsideOfCall(Runnable task) {
        Journal journalBefore = journal;
        RecordedInputs inputsBefore = inputs;
        leave();
        try {
            task.run();
        } finally {
            journal = journalBefore;
            inputs = inputsBefore;
        }
    }

    // ---- repetitions

    /**
     * Begins a repetition. Closing the result restores the previous state.
     *
     * @param enclosing the journal of a running command to which the repeated code belongs; null for none
     * @param standby the journal of the standby replica that runs the code; null for a primary, a constructor or a
     *     workflow
     */
    public SameInputs.Use repeat(@Nullable Journal enclosing, RecordedInputs repeated, @Nullable Journal standby) {
        Journal journalBefore = journal;
        Journal standbyBefore = standbyJournal;
        RecordedInputs inputsBefore = inputs;
        RecordedInputs repetitionBefore = repetitionInputs;
        used = true;
        journal = enclosing;
        standbyJournal = standby;
        inputs = repeated;
        repetitionInputs = repeated;
        return () -> {
            journal = journalBefore;
            standbyJournal = standbyBefore;
            inputs = inputsBefore;
            repetitionInputs = repetitionBefore;
        };
    }

    /** Returns the inputs from which a new command derives its own; null outside of repetitions. */
    public @Nullable RecordedInputs repetitionInputs() {
        return repetitionInputs;
    }

    /**
     * Returns whether this thread repeats a call on the standby replica that has the given journal. Such a call appends
     * nothing, since the primary logs it.
     */
    public boolean isOnStandby(Journal standby) {
        return standbyJournal == standby;
    }
}
