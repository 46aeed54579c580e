package dev.reknit.runtime.budget;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.PlanContext;
import org.jspecify.annotations.Nullable;

/** One policy's use of a retry budget. If the policy names no budget, extra attempts are not limited. Thread-safe. */
public final class BudgetShare {
    private final @Nullable Budget budget;
    private final String holder;
    private final BudgetNumbers granted;

    private BudgetShare(@Nullable Budget budget, String holder, BudgetNumbers granted) {
        this.budget = budget;
        this.holder = holder;
        this.granted = granted;
    }

    /**
     * Creates the share of one policy of a method.
     *
     * @param policy distinguishes it from other policies of the same method
     * @param name the name of the budget; empty for none
     * @param granted the policy's settings for the budget
     */
    public static BudgetShare of(PlanContext context, String policy, String name, BudgetNumbers granted) {
        String holder = context.bean().getName() + "/" + context.method().site() + "/" + policy;
        return new BudgetShare(name.isEmpty() ? null : Budget.named(context, name), holder, granted);
    }

    /** Returns whether the policy names a budget. */
    public boolean isLimited() {
        return budget != null;
    }

    /** Applies this policy's settings to the budget. Called when the policy's plan takes effect. */
    public void activate() {
        if (budget != null) {
            budget.grant(holder, granted);
        }
    }

    /** Counts a call, extra attempts not included. */
    public void called() {
        if (budget != null) {
            budget.called();
        }
    }

    /** Requests an extra attempt. Returns false if the attempt must not be made. */
    public boolean withdraw(Environment environment) {
        return budget == null || budget.withdraw(environment);
    }
}
