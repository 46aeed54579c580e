package dev.reknit.benchmarks.workflow;

/** An engine with one workflow, whose steps each add one to a number. Thread-safe. */
interface Contender extends AutoCloseable {
    int STEPS = 3;

    /** Executes the run of a key, and returns its result when that is durable. */
    int run(String key, int number);

    /** Returns how many steps have executed. */
    long executedSteps();

    /** Returns how many successful runs the engine has stored. */
    long storedRuns();

    @Override
    void close();
}
