package com.acme.released;

import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.workflow.WorkflowRun;
import dev.reknit.workflow.Workflows;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.StringJoiner;

/**
 * A workflow that catches an exception of Reknit from its step, waits for a message, and then describes the exception.
 * The key of a run is the class of the exception. The step appends to {@code effects.txt}.
 */
public final class Faults {
    /** Separates the parts of a description. */
    public static final String SEPARATOR = " | ";

    private Faults() {}

    /** Starts a run, and returns the description of the exception that its step throws. */
    static String start(String type) throws ReflectiveOperationException {
        Workflows.start(() -> survive(type));
        return describe(SampleExceptions.create(type));
    }

    static WorkflowRun find(String type) {
        return Workflows.find("fault", type).orElseThrow();
    }

    /** Ends a run, and returns the description of the exception that the run has caught. */
    static String finish(String type) {
        Workflows.send("fault", type, "finish", "finished");
        return String.valueOf(find(type).await(Duration.ofMinutes(5)));
    }

    @Workflow(name = "fault", keep = "36500d")
    static String survive(@Key String type) throws IllegalAccessException {
        try {
            fail(type);
            return "no exception";
        } catch (Exception caught) {
            var unused = Workflows.receive("finish", String.class, Duration.ofDays(36_500));
            return describe(caught);
        }
    }

    @Step
    static void fail(String type) throws Exception {
        Orders.record(type, "fail");
        throw SampleExceptions.create(type);
    }

    /**
     * Returns the class, the message, the cause and the fields that are not transient, in one line. An exception that
     * wraps an error stands for that error.
     */
    private static String describe(Exception thrown) throws IllegalAccessException {
        Throwable failure = thrown.getCause() instanceof Error error ? error : thrown;
        StringJoiner parts = new StringJoiner(SEPARATOR)
                .add(failure.getClass().getName())
                .add("message=" + failure.getMessage())
                .add("cause=" + failure.getCause());
        for (Class<?> type = failure.getClass(); !type.getModule().isNamed(); type = type.getSuperclass()) {
            for (Field each : type.getDeclaredFields()) {
                if ((each.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0) {
                    each.setAccessible(true);
                    parts.add(each.getName() + "=" + each.get(failure));
                }
            }
        }
        return parts.toString().replace('\n', ' ');
    }
}
