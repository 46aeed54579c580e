package dev.reknit.runtime.journal.commands;

import dev.reknit.runtime.journal.Journal;
import dev.reknit.runtime.journal.SameInputs;
import org.jspecify.annotations.Nullable;

/** The journaled call that a thread is in; one of these for each thread. */
public final class CurrentCall {
    private static final ThreadLocal<CurrentCall> THREADS = ThreadLocal.withInitial(CurrentCall::new);

    /** Whether there ever was a journaled call in this process. A thread that made one reads true. */
    private static boolean used;

    private @Nullable Journal journal;

    /** Null if it is the one that the journal has for all its calls: to store a reference costs a fence with G1. */
    private @Nullable RecordedInputs moment;

    /** Of the call that replicas make alike, also outside of journaled calls; null if there is none. */
    private @Nullable RecordedInputs shared;

    /** That of the standby which makes that call, and writes nothing; null if the primary does. */
    private @Nullable Journal follower;

    private CurrentCall() {}

    /** That of this thread. */
    public static CurrentCall ofThread() {
        return THREADS.get();
    }

    /** What this thread knows of time and chance; null outside of journaled calls. */
    public static @Nullable RecordedInputs moment() {
        return used ? THREADS.get().inputs() : null;
    }

    private @Nullable RecordedInputs inputs() {
        return moment == null && journal != null ? journal.inputs() : moment;
    }

    /** Whose call it is; null for none. */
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

    /** Has a replica make a call; what is returned puts back what was before. */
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
