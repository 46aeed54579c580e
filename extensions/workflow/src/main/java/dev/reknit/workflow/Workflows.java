package dev.reknit.workflow;

import dev.reknit.workflow.internal.Engines;
import dev.reknit.workflow.internal.Registration;
import java.time.Duration;
import java.util.Optional;

/** Serves, starts and finds runs of {@link dev.reknit.Workflow} methods. Thread-safe. */
public final class Workflows {
    private Workflows() {}

    /** The registration of a receiver. */
    public interface Serving extends AutoCloseable {
        /** Stops serving. Steps in progress finish, and their runs resume wherever the workflow is served next. */
        @Override
        void close();
    }

    /** A call of one workflow method. */
    @FunctionalInterface
    public interface Call {
        /** Calls the method, whose result is null or zero here. */
        void run() throws Exception;
    }

    /**
     * Makes an object the receiver of its workflows, and resumes their unfinished runs.
     *
     * @param receiver a fully initialized object, or a class for static methods
     */
    public static Serving serve(Object receiver) {
        Registration registration = Engines.register(receiver);
        registration.resume();
        return registration;
    }

    /** Records a run, which executes in the background. In a transaction, the run exists only if that commits. */
    public static WorkflowRun start(Call call) {
        return Engines.start(call);
    }

    /** Waits in a workflow's body. The due time survives restarts. */
    public static void sleep(Duration duration) {
        Engines.sleep(duration);
    }

    /** Returns the idempotency key of the current step: the same in each attempt and process, and in its undo method. */
    public static String stepKey() {
        return Engines.stepKey();
    }

    /** Finds a run of a served workflow. */
    public static Optional<WorkflowRun> find(String name, Object key) {
        return Engines.find(name, key);
    }
}
