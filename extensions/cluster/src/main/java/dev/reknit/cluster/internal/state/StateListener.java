package dev.reknit.cluster.internal.state;

import dev.reknit.cluster.internal.protocol.Command;
import dev.reknit.cluster.internal.protocol.Command.Call;
import dev.reknit.runtime.store.ReplicatedStore.Outcome;
import dev.reknit.runtime.store.ReplicatedStore.Replica;
import dev.reknit.runtime.store.SharedStore.Member;
import org.jspecify.annotations.Nullable;

/** Receives notifications from the state machine, which holds its monitor during the calls. */
public interface StateListener {
    /**
     * Reports that a call was executed on this member, or has failed permanently.
     *
     * @param replica the replica that has executed the call; null if the failure is not from the method body
     * @return whether a caller in this process gets this outcome
     */
    boolean made(Call call, Outcome outcome, @Nullable Replica replica);

    /** Called when the log has recorded the outcome of a call. The result is empty if the log does not contain it. */
    default void decided(Call call, byte[] result) {}

    /** Returns whether this process has submitted a call. */
    default boolean isOwn(Call call) {
        return false;
    }

    /** Returns whether a caller in this process waits for this member to propose the outcome of a call. */
    default boolean mustPropose(Call call) {
        return false;
    }

    /** Called when an instance gets a call. Returns whether another member has asked this one for its outcome. */
    default boolean acceptForwarded(Call call) {
        return false;
    }

    /** Returns whether this member still proposes the outcomes of forwarded calls. */
    default boolean proposesForOthers() {
        return true;
    }

    /** Called when this member leaves the outcome of a forwarded call to the caller's member. */
    default void declined(Call call) {}

    /** Appends a proposal, and waits a limited time until it is applied here. Is called without the monitor. */
    default void propose(Command.Decide proposal) {}

    /**
     * Called when this member's instance computes an outcome that differs from the recorded one, which prevails.
     */
    default void overruled(Member object) {}

    /** Called when an object has stopped on this member. */
    default void stopped(ObjectState.Stuck stuck) {}

    /** Called when the state of an object cannot be saved, so that its calls are kept. */
    default void unsaved(Member object, RuntimeException why) {}

    /** Called when a call was skipped. */
    default void skipped(Member object, long index) {}
}
