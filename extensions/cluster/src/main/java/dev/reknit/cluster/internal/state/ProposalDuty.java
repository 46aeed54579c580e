package dev.reknit.cluster.internal.state;

/**
 * Determines whether this member proposes the outcome of an object's first undecided call. Guarded by the monitor of
 * the {@link ReplicatedState}.
 */
public final class ProposalDuty {
    private final Decisions decisions;
    private final Callers callers;

    /** The last call whose proposal this member has taken over. */
    private long takenOver = -1;

    /** The last forwarded call that this member has left to the caller's member. */
    private long declined = -1;

    /** The last call whose arguments had other fields than in this version of the application. */
    private long partlyRead = -1;

    private long orphanedUpTo = -1;

    ProposalDuty(Decisions decisions, Callers callers) {
        this.decisions = decisions;
        this.callers = callers;
    }

    boolean isDue() {
        long first = decisions.undecidedFrom();
        return !awaitsAnotherMember() && (isMandatory() || (declined != first && callers.isForwarded(first)));
    }

    /** Returns whether the proposal is this member's own job, as opposed to a shortcut for a forwarded call. */
    boolean isMandatory() {
        return takenOver == decisions.undecidedFrom() || callers.mustPropose(decisions.undecidedFrom());
    }

    void takeOver() {
        takenOver = decisions.undecidedFrom();
    }

    void decline() {
        declined = decisions.undecidedFrom();
    }

    void declinePartlyRead() {
        partlyRead = decisions.undecidedFrom();
    }

    /** Returns whether the first undecided call needs a member that can read all its arguments. */
    public boolean awaitsAnotherMember() {
        return partlyRead == decisions.undecidedFrom() && partlyRead > orphanedUpTo;
    }

    public boolean hasPartlyRead(long place) {
        return partlyRead == place;
    }

    public boolean isOwn(long place) {
        return callers.isOwn(place);
    }

    /** Lets this member decide the calls up to a place, because no reachable member can read their arguments. */
    public void orphanUpTo(long place) {
        orphanedUpTo = place;
    }

    long orphanedUpTo() {
        return orphanedUpTo;
    }
}
