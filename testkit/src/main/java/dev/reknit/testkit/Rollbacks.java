package dev.reknit.testkit;

import dev.reknit.runtime.state.VerificationMode;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tests that a failure of a checkpointed call restores the state. {@link Chaos} cannot test that, because it fails a
 * call before its body.
 *
 * <pre>{@code
 * assertRollsBack(() -> documents.save("/a.txt", "new"));
 * }</pre>
 *
 * <p>The class under test must be woven; the test itself needs neither weaving nor {@link ReknitTest}.
 */
public final class Rollbacks {
    /** Code that calls a checkpointed method. */
    @FunctionalInterface
    public interface Call {
        /** Makes the call. */
        void run() throws Throwable;
    }

    private Rollbacks() {}

    /**
     * Runs a call, fails it when its body has returned, and asserts that its state is as before.
     *
     * <p>The failed call is the first call of a {@code @Checkpointed}, {@code @Journaled} or {@code @Atomic} method on
     * this thread that changes its state, together with the calls that it makes. It throws an {@link Error}, and is
     * rolled back regardless of {@code restoreOn} and {@code skipOn}. The policies around it see that error.
     *
     * <p>The comparison covers the receiver, the arguments that the method rolls back, and the durable objects that it
     * calls, including the internals of libraries. It ignores ephemeral fields, and the {@code transient} fields of
     * the application. No other thread may change the state meanwhile.
     *
     * @throws AssertionError with the path of the first difference; or if the rollback reports a part that it cannot
     *     restore, the call throws an exception of its own, or no checkpointed call runs and changes its state
     * @throws IllegalStateException if called within another such assertion
     */
    public static void assertRollsBack(Call call) {
        Consumer<@Nullable Throwable> ending = VerificationMode.beginRollbackTrial();
        Throwable thrown = null;
        try {
            call.run();
        } catch (Throwable failure) {
            thrown = failure;
        }
        ending.accept(thrown);
    }
}
