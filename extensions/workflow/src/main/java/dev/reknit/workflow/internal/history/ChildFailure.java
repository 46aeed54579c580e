package dev.reknit.workflow.internal.history;

import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRecord.Kind;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.store.RunReason;
import dev.reknit.workflow.internal.store.RunStore;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A child whose failure or cancellation has ended the body of its parent. Its {@link #text} is the name of the parent's
 * last record, which an operator can read without an encryption key.
 *
 * @param handlerSteps the names of the steps that the body has called after it got the exception; empty for none
 */
public record ChildFailure(String workflow, String key, String handlerSteps) {
    /** Begins the name of the record that starts a child. */
    public static final String STEP_PREFIX = RunStore.CHILD_START;

    private static final String ENDED = " has ended without a result";
    private static final String HANDLER = ", after which the body has called ";

    /** Parses {@link #text}. If the parent is blocked, the exception's class follows in parentheses. */
    private static final Pattern TEXT = Pattern.compile(
            RunReason.CHILD + "(.*?) \"(.*)\"" + ENDED + "(?:" + HANDLER + "(.*?))?(?: \\(\\S+\\))?", Pattern.DOTALL);

    /** Reads the failure from a parent's history; null unless a child has failed or blocked that parent. */
    public static @Nullable ChildFailure in(List<StoredRecord> history) {
        return history.isEmpty() ? null : in(history.getLast());
    }

    public static @Nullable ChildFailure in(StoredRecord last) {
        if (last.kind() != Kind.END && last.kind() != Kind.BLOCK) {
            return null;
        }
        Matcher text = TEXT.matcher(last.name());
        return text.matches()
                ? new ChildFailure(text.group(1), text.group(2), text.group(3) == null ? "" : text.group(3))
                : null;
    }

    public String text() {
        return label() + ENDED + (handlerSteps.isEmpty() ? "" : HANDLER + handlerSteps);
    }

    public String label() {
        return RunReason.CHILD + workflow + " \"" + key + "\"";
    }

    /** Returns the name of the record that has started the child. */
    public String step() {
        return STEP_PREFIX + workflow;
    }

    /** Like {@link #obstacle}, but also requires a forced retry if there are {@link #handlerSteps}. */
    public String whyNotRetried(RunStore store, StoredRun parent, boolean forced) {
        String obstacle = obstacle(store, parent);
        return !obstacle.isEmpty() || forced || handlerSteps.isEmpty()
                ? obstacle
                : text() + "; a retry of the child does not reverse that, and needs --force or forceRetry";
    }

    /** Returns why a retry of the parent cannot resume this child; empty if it can. */
    public String obstacle(RunStore store, StoredRun parent) {
        StoredRun child = store.find(workflow, key);
        List<StoredRecord> history = child == null ? List.of() : store.index().records(child);
        ParentLink link = ParentLink.in(history);
        if (child == null || link == null || !link.names(parent)) {
            return label() + " has expired or was deleted";
        }
        // An earlier retry may have completed the child. The parent still sees the old failure if one of its own steps
        // was retried since, because a replay skips the records that followed that step.
        if (child.state() == RunState.DONE) {
            return "";
        }
        if (child.state() != RunState.FAILED || child.cancelled()) {
            return label() + " was cancelled or abandoned";
        }
        if (RetryRules.isCompensated(history)) {
            return label() + " was compensated";
        }
        ChildFailure grandchild = in(history);
        String nestedObstacle = grandchild == null
                ? ""
                : grandchild.handlerSteps.isEmpty() ? grandchild.obstacle(store, child) : grandchild.text();
        return nestedObstacle.isEmpty() ? "" : label() + " has failed, and " + nestedObstacle;
    }
}
