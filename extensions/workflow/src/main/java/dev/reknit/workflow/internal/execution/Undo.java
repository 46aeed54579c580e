package dev.reknit.workflow.internal.execution;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A compensation that has to be executed if the run fails. */
public record Undo(int position, Method method, @Nullable Object self, List<@Nullable Object> arguments) {
    /** The position of a step that a mock has answered, which has no record. */
    public static final int UNRECORDED = 0;

    /** Returns the last argument of an undo method that takes the outcome of its step. */
    public static Object outcome(Method undo, boolean hasReturned, @Nullable Object result) {
        boolean takesFlag = undo.getParameterTypes()[undo.getParameterCount() - 1] == boolean.class;
        return takesFlag ? hasReturned : Optional.ofNullable(result);
    }
}
