package dev.reknit.workflow.internal.store;

import dev.reknit.runtime.event.Condition;
import dev.reknit.runtime.event.Severity;

/**
 * The codes of the events about workflows.
 *
 * @hidden Internal; not part of the API.
 */
public enum WorkflowCode implements Condition {
    WORKFLOW_BLOCKED(Severity.ERROR, "run blocked", "workflow key reason", "see the action show of reknit runs"),
    WORKFLOW_FAILED(Severity.WARN, "background run failed", "workflow key reason", "inspect it with reknit runs"),
    WORKFLOW_FAILED_AS_DECLARED(
            Severity.INFO, "background run ended with an exception of failOn", "workflow key reason", ""),
    WORKFLOW_RUN_RECOVERED(
            Severity.WARN,
            "run resumes after an error had dropped its execution",
            "workflow key",
            "look for an earlier error, such as a full heap"),
    WORKFLOW_STORE_FAILED(
            Severity.WARN, "workflow store failed, runs resume when it recovers", "store reason", "check the store"),
    WORKFLOW_STEP_REPEATED(
            Severity.WARN,
            "atomic step runs again after a conflict or a connection failure",
            "workflow key step reason",
            "if this recurs, check the database and the step's SQL"),
    WORKFLOW_STORE_RESTORED(
            Severity.WARN,
            "unfinished runs are paused because the store was restored or copied",
            "store",
            "check which steps would repeat, then resume with reknit runs"),
    WORKFLOW_BEAN_FAILED(
            Severity.WARN,
            "runs cannot be managed by JMX",
            "store reason",
            "give each application in this JVM its own store name"),
    WORKFLOW_UNSERVED(
            Severity.WARN,
            "unfinished runs are not served",
            "workflow version runs",
            "serve that version, or abandon its runs"),
    WORKFLOW_ORDER_NOT_RECORDED(
            Severity.WARN,
            "a recorded set or map will iterate in another order after a restart",
            "types",
            "let records copy it into a LinkedHashSet or LinkedHashMap, and declare it as Set or Map"),
    WORKFLOW_MESSAGE_UNREAD(
            Severity.WARN,
            "run has ended with unread messages",
            "workflow key name messages",
            "handle them by hand, and check their name"),
    WORKFLOW_MESSAGE_EXPIRED(
            Severity.WARN,
            "unread messages have expired",
            "workflow key name messages",
            "handle them by hand, and check their key and name"),
    WORKFLOW_PATCH_SKIPPED(
            Severity.WARN,
            "run skips a patch, because it was interrupted where older code may have begun a step",
            "workflow key patch",
            "check whether this run needs the change"),
    WORKFLOW_RETRY_SKIPPED(
            Severity.WARN,
            "bulk retry skips a run that may have been compensated, or may repeat a call",
            "workflow key reason",
            "check it, then abandon it or retry it by its key"),
    WORKFLOW_CHILD_NOT_RETRIED(
            Severity.WARN,
            "retry of a parent has not resumed its child",
            "workflow key reason",
            "let the body catch the child's exception, or start a new run"),
    WORKFLOW_REPLAYED_OFTEN(
            Severity.WARN,
            "run approaches the limit of resumptions",
            "workflow key limit",
            "let its loop call Workflows.continueWith"),
    WORKFLOW_MESSAGE_SENT(Severity.INFO, "operator has sent a message", "workflow key name id", ""),
    WORKFLOW_MESSAGE_DISCARDED(Severity.INFO, "operator has discarded a message", "workflow key name id", ""),
    WORKFLOW_STEP_COMPLETED(Severity.INFO, "operator has completed a step", "workflow key step", "");

    @SuppressWarnings("ImmutableEnumChecker") // The list in the definition is unmodifiable.
    private final Definition definition;

    WorkflowCode(Severity severity, String message, String fields, String fix) {
        definition = new Definition("workflow", severity, message, fields, fix);
    }

    @Override
    public Definition definition() {
        return definition;
    }
}
