package dev.reknit.runtime.state;

import dev.reknit.runtime.state.verify.DeepCopy;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks the rollback of one call or savepoint in {@linkplain Verification verification mode}. It takes deep copies of
 * the receiver and the arguments before the call, and compares these objects with their copies after a rollback.
 */
final class RollbackCheck {
    private final LogScope scope;
    private final List<DeepCopy> expected = new ArrayList<>();

    /** The difference that {@link #compare} has found, or null. The scope throws it after closing. */
    @Nullable
    AssertionError mismatch;

    RollbackCheck(LogScope scope) {
        this.scope = scope;
    }

    /**
     * Copies the state that a rollback must restore. If this call is the first of a transaction to lock a durable
     * receiver, the enclosing scopes get its copy too: the object stays locked, so their rollbacks must restore it.
     */
    void expect(CheckpointPlan plan, @Nullable Object @Nullable [] arguments, boolean isAtomic) {
        Object self = scope.receiver();
        if (self != null) {
            expected.add(Verification.copy(self));
        }
        boolean staysLocked = scope.log.unit() != null && scope.listener() != null && scope.heldBefore == 0;
        for (int i = 0; staysLocked && i < scope.depth; i++) {
            RollbackCheck outer = scope.log.scope(i).check;
            if (outer != null) {
                outer.expected.addAll(expected);
            }
        }
        for (int i = 0; arguments != null && i < arguments.length; i++) {
            Object each = arguments[i];
            if (each != null && (plan.arguments() || (isAtomic && each instanceof Tracked))) {
                expected.add(Verification.copy(each));
            }
        }
    }

    /** Removes this scope's copies from the enclosing scopes, because the objects are about to be unlocked. */
    void withdrawFromEnclosing() {
        for (int i = 0; i < scope.depth; i++) {
            RollbackCheck outer = scope.log.scope(i).check;
            if (outer != null) {
                outer.expected.removeAll(expected);
            }
        }
    }

    void compare(CheckpointPlan plan, @Nullable Throwable cause) {
        mismatch = Verification.checkRollback(plan.site(), expected, cause);
    }
}
