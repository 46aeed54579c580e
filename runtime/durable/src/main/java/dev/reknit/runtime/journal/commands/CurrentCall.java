package dev.reknit.runtime.journal.commands;

import dev.reknit.runtime.internal.Unloading;
import dev.reknit.runtime.journal.Journal;
import dev.reknit.runtime.journal.SameInputs;
import org.jspecify.annotations.Nullable;

/**
 * The {@linkplain dev.reknit.runtime.durable command} that a thread is running, with its <i>inputs</i>: the recorded
 * time and randomness. Each thread has one instance.
 *
 * <p>The state is set at two levels. {@link #enter} and {@link #leave} enclose one command, whether new or replayed.
 * They need no stack, since a nested call on the same object does not enter, and one on another object is rejected.
 * {@link #repeat} encloses code that must see the same inputs each time it runs: a call on each replica of an object,
 * or the body of a workflow. It can nest. A command that begins within it derives its inputs from these <i>shared</i>
 * ones, and the thread returns to them when the command leaves.
 */
public final class CurrentCall {
    private static final ThreadLocal<CurrentCall> THREADS = Unloading.threadLocal(CurrentCall::new);

    /** Whether this process has ever run a command. Not volatile, since a thread needs to see only its own write. */
    private static boolean used;

    private @Nullable Journal journal;

    /**
     * The inputs of the call. Left null if they are {@link Journal#inputs}, to save a reference store, which costs a
     * memory fence with the G1 collector.
     */
    private @Nullable RecordedInputs callInputs;

    /** The inputs of a call that all replicas make, which need not be journaled; null if there is none. */
    private @Nullable RecordedInputs shared;

    /**
     * The journal of the standby that is executing the replicated call, to which nothing is appended; null while the
     * primary executes the call.
     */
    private @Nullable Journal standbyJournal;

    private CurrentCall() {}

    public static CurrentCall ofThread() {
        return THREADS.get();
    }

    /** Returns the time and randomness of this thread's call; null if the thread is not in a call that records them. */
    public static @Nullable RecordedInputs moment() {
        return used ? THREADS.get().inputs() : null;
    }

    private @Nullable RecordedInputs inputs() {
        return callInputs == null && journal != null ? journal.inputs() : callInputs;
    }

    /** Returns the journal of the command; null if there is none. */
    public @Nullable Journal journal() {
        return journal;
    }

    /** Returns the journal of the command that this thread runs, or null. */
    public static @Nullable Journal journalOfThread() {
        return used ? THREADS.get().journal : null;
    }

    public void enter(Journal journal, RecordedInputs callInputs) {
        used = true;
        this.journal = journal;
        this.callInputs = callInputs == journal.inputs() ? null : callInputs;
    }

    public void leave() {
        journal = null;
        callInputs = shared;
    }

    public @Nullable RecordedInputs shared() {
        return shared;
    }

    /** Returns whether this thread is repeating a call on the standby replica that has the given journal. */
    public boolean isFollowedBy(Journal standby) {
        return standbyJournal == standby;
    }

    /** Sets the inputs for the call of one replica. Closing the result restores the previous ones. */
    public SameInputs.Use repeat(@Nullable Journal within, RecordedInputs inputs, @Nullable Journal standby) {
        Journal journalBefore = journal;
        Journal standbyBefore = standbyJournal;
        RecordedInputs inputsBefore = callInputs;
        RecordedInputs sharedBefore = shared;
        used = true;
        journal = within;
        standbyJournal = standby;
        callInputs = inputs;
        shared = inputs;
        return () -> {
            journal = journalBefore;
            standbyJournal = standbyBefore;
            callInputs = inputsBefore;
            shared = sharedBefore;
        };
    }

    /** Runs a task as if this thread were in no journaled call. */
    void runOutsideOfCall(Runnable task) {
        Journal journalBefore = journal;
        RecordedInputs inputsBefore = callInputs;
        leave();
        try {
            task.run();
        } finally {
            journal = journalBefore;
            callInputs = inputsBefore;
        }
    }
}
