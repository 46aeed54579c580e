package dev.reknit.runtime.durable.commands;

/** That a call which returned and cannot be made again refuses the start, to be run on code with a defect. */
public final class RefusalSuite implements Runnable {
    /** For whoever loads it anew. */
    public RefusalSuite() {}

    @Override
    public void run() {
        new ReturnedCallsTest().returnedCallThatThrowsWhenMadeAgain_refusesEachStartUntilTheCauseIsMended(0);
    }
}
