package dev.reknit.runtime.state;

import dev.reknit.runtime.state.verify.DeepCopy;
import dev.reknit.runtime.state.verify.RollbackTrial;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Checks the rollback of one call or savepoint in {@linkplain VerificationMode verification mode}. It takes deep copies
 * of the receiver and the arguments before the call, and compares these objects with their copies after a rollback. For
 * the call that a {@link RollbackTrial} tests, it delegates both steps to the trial.
 */
final class RollbackCheck {
    private final LogScope scope;
    private final List<DeepCopy> expected = new ArrayList<>();

    /** The difference that {@link #compare} has found, or null. The scope throws it after closing. */
    @Nullable
    AssertionError mismatch;

    /** The trial that tests this call in place of the verification mode; otherwise null. */
    private @Nullable RollbackTrial trial;

    /** Whether the trial has failed this call, which is then rolled back whichever exceptions its method selects. */
    boolean isFailedByTrial;

    RollbackCheck(LogScope scope) {
        this.scope = scope;
    }

    /** Returns the check of a call that begins; null if it needs none. */
    static @Nullable RollbackCheck open(
            LogScope scope, CheckpointPlan plan, @Nullable Object @Nullable [] arguments, boolean isAtomic) {
        List<Object> roots = new ArrayList<>();
        if (scope.receiver() != null) {
            roots.add(scope.receiver());
        }
        for (int i = 0; arguments != null && i < arguments.length; i++) {
            Object each = arguments[i];
            if (each != null && (plan.arguments() || (isAtomic && each instanceof Tracked))) {
                roots.add(each);
            }
        }
        RollbackCheck check = new RollbackCheck(scope);
        RollbackTrial running = RollbackTrial.of(scope.log);
        if (running != null && check.announceTo(running, plan, roots)) {
            check.trial = running;
        } else if (VerificationMode.isOn()) {
            check.expect(roots);
        } else {
            return null;
        }
        return check;
    }

    /** Has a trial copy the state of this call. Returns whether it is the call to test. */
    private boolean announceTo(RollbackTrial running, CheckpointPlan plan, List<Object> roots) {
        CommitListener listener = scope.listener();
        boolean isCall = scope.receiver() != null
                || Modifier.isStatic(plan.method().method().getModifiers());
        if (!isCall || (listener != null && listener.isReplicated())) {
            return false;
        }
        boolean isTested = !(running.tested() instanceof RollbackCheck outer && outer.isCallAround(scope));
        running.opening(this, isTested, roots);
        return isTested;
    }

    /**
     * Copies the state that a rollback must restore. If this call is the first of a transaction to lock a durable
     * receiver, the enclosing scopes get its copy too: the object stays locked, so their rollbacks must restore it.
     */
    private void expect(List<Object> roots) {
        roots.forEach(each -> expected.add(VerificationMode.copy(each)));
        boolean staysLocked = scope.log.transaction() != null && scope.listener() != null && scope.heldBefore == 0;
        for (int i = 0; staysLocked && scope.receiver() != null && i < scope.depth; i++) {
            RollbackCheck outer = scope.log.scope(i).check;
            if (outer != null) {
                outer.expected.add(expected.get(0));
            }
        }
    }

    /**
     * Returns whether this is the check of a running call that encloses a scope. The transaction that a static method
     * joins has a scope with the plan of that method, but is no call.
     */
    private boolean isCallAround(LogScope inner) {
        return scope.check == this && (scope.receiver() != null || scope.plan != inner.plan);
    }

    /** Throws if a trial fails the call at this point. */
    void bodyReturned() {
        Error failure = trial == null || isFailedByTrial
                ? null
                : trial.failure(Objects.requireNonNull(scope.plan).site());
        if (failure != null) {
            isFailedByTrial = true;
            throw failure;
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
        if (trial != null) {
            trial.rolledBack(plan.site(), cause);
        } else {
            mismatch = VerificationMode.checkRollback(plan.site(), expected, cause);
        }
    }
}
