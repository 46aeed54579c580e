package dev.reknit.workflow.internal.store;

import dev.reknit.Atomic;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * The atomic call in which a step commits together with its record. Journals contain the simple name of this class.
 *
 * @hidden Internal; not part of the API.
 */
public final class StepUnit {
    /** Whether the call has committed. A rollback resets this field, even if the rollback throws no exception. */
    private boolean committed;

    @Atomic
    public @Nullable Object run(Callable<@Nullable Object> work) throws Exception {
        Object result = work.call();
        committed = true;
        return result;
    }

    public boolean isCommitted() {
        return committed;
    }
}
