package dev.reknit.scenarios;

import dev.reknit.runtime.CapturedContext;
import dev.reknit.runtime.Environment;
import java.util.concurrent.Callable;

/** Makes calls on this thread that do not belong to the guarded calls around them. Create it outside those calls. */
public final class OtherCaller {
    private final CapturedContext outside = CapturedContext.of(Environment.current(), OtherCaller.class);

    /** Returns the result of a task, or throws its exception. */
    @SuppressWarnings({"unchecked", "NullAway"}) // The result is that of the task.
    public <T> T call(Callable<T> task) {
        try {
            return (T) outside.run(task::call);
        } catch (RuntimeException | Error unchecked) {
            throw unchecked;
        } catch (Throwable checked) {
            throw new AssertionError(checked);
        }
    }
}
