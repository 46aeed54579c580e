package dev.reknit.runtime.journal.commands;

import dev.reknit.runtime.internal.Unloading;
import dev.reknit.runtime.journal.Journal;
import dev.reknit.runtime.journal.SameInputs;
import org.jspecify.annotations.Nullable;

/** The {@linkplain dev.reknit.runtime.durable command} that a thread is running. Each thread has one instance. */
public final class CurrentCall {
    private static final ThreadLocal<CurrentCall> THREADS = Unloading.threadLocal(CurrentCall::new);

    /** Whether this process has ever run a command. Not volatile, since a thread needs to see only its own write. */
    private static boolean used;

    private @Nullable Journal journal;

    /**
     * The inputs of the call. Null if they are the instance that the journal reuses for all its calls, because storing
     * a reference costs a memory fence with G1.
     */
    private @Nullable RecordedInputs moment;

    /** The inputs of a call that all replicas make, which need not be journaled; null if there is none. */
    private @Nullable RecordedInputs shared;

    /**
     * The journal of the standby that is executing the replicated call, to which nothing is appended; null while the
     * primary executes the call.
     */
    private @Nullable Journal follower;

    private CurrentCall() {}

    public static CurrentCall ofThread() {
        return THREADS.get();
    }

    /** Returns the time and randomness of this thread's call; null if the thread is not in a call that records them. */
    public static @Nullable RecordedInputs moment() {
        return used ? THREADS.get().inputs() : null;
    }

    private @Nullable RecordedInputs inputs() {
        return moment == null && journal != null ? journal.inputs() : moment;
    }

    /** Returns the journal of the command; null if there is none. */
    public @Nullable Journal journal() {
        return journal;
    }

    /** Returns the journal of the command that this thread runs, or null. */
    public static @Nullable Journal journalOfThread() {
        return used ? THREADS.get().journal : null;
    }

    public void enter(Journal journal, RecordedInputs moment) {
        used = true;
        this.journal = journal;
        this.moment = moment == journal.inputs() ? null : moment;
    }

    public void leave() {
        journal = null;
        moment = shared;
    }

    public @Nullable RecordedInputs shared() {
        return shared;
    }

    public boolean isFollowedBy(Journal standby) {
        return follower == standby;
    }

    /** Sets the inputs for the call of one replica. Closing the result restores the previous ones. */
    public SameInputs.Use repeat(@Nullable Journal within, RecordedInputs inputs, @Nullable Journal standby) {
        Journal journalBefore = journal;
        Journal followerBefore = follower;
        RecordedInputs momentBefore = moment;
        RecordedInputs sharedBefore = shared;
        used = true;
        journal = within;
        follower = standby;
        moment = inputs;
        shared = inputs;
        return () -> {
            journal = journalBefore;
            follower = followerBefore;
            moment = momentBefore;
            shared = sharedBefore;
        };
    }

    /** Runs a task as if this thread were in no journaled call. */
    void apart(Runnable task) {
        Journal journalBefore = journal;
        RecordedInputs momentBefore = moment;
        leave();
        try {
            task.run();
        } finally {
            journal = journalBefore;
            moment = momentBefore;
        }
    }
}
