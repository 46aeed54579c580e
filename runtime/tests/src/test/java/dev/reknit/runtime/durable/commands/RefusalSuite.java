package dev.reknit.runtime.durable.commands;

/** Checks that startup fails if a call that returned cannot be replayed. It runs on code with a seeded defect. */
public final class RefusalSuite implements Runnable {
    /** Public for the class loader that reloads this class. */
    public RefusalSuite() {}

    @Override
    public void run() {
        new ReturnedCallsTest().returnedCallThatThrowsWhenMadeAgain_refusesEachStartUntilTheCauseIsMended(0);
    }
}
