package dev.reknit.runtime.event;

import static dev.reknit.runtime.event.Severity.DEBUG;
import static dev.reknit.runtime.event.Severity.ERROR;
import static dev.reknit.runtime.event.Severity.INFO;
import static dev.reknit.runtime.event.Severity.WARN;

/** The codes for ineffective policies, leases and replicas, and for failures of the runtime and the agent. */
public enum RuntimeCode implements Condition {
    DEFERRED_RESULT_UNGUARDED("plan", WARN, "deferred work of a result is not guarded", "resultType fix", ""),
    POOL_TOO_SMALL_FOR_OUTLIERS(
            "plan",
            WARN,
            "pool too small for outlier detection",
            "outlierFactor",
            "add instances or lower the factor: 1.9 needs five instances, 1.3 needs three"),
    POOL_INSTANCES_UNSTABLE(
            "plan",
            WARN,
            "pool source keeps returning new objects, so none is ever ejected",
            "",
            "keep the instances in a field, or use Members"),
    POOL_STATE_NOT_TRANSFERRED(
            "plan",
            WARN,
            "state of Stateful instances is not transferred",
            "class",
            "set strategy = VOTE, or give the class replicas"),
    POOL_PROBE_IGNORED(
            "plan",
            WARN,
            "@Probe on an implementation class ignored",
            "class fieldType",
            "put @Probe on a method of the field's type"),
    RATE_LIMIT_STORE_DOWN(
            "ratelimit", ERROR, "back end of shared rate limits is down, onOutage applies", "failure", ""),
    RATE_LIMIT_STORE_RECOVERED("ratelimit", INFO, "back end of shared rate limits has recovered", "", ""),
    RATE_LIMIT_CLEANUP_FAILED("ratelimit", WARN, "idle rate limit buckets not deleted", "table sqlState", ""),
    RATE_LIMIT_UNSETTLED("ratelimit", WARN, "method of permitsUsed threw, the estimate stands", "at failure", ""),
    RATE_LIMIT_NESTED(
            "ratelimit",
            WARN,
            "call rejected halfway, an inner call shares its rate limit",
            "at",
            "put the rate limit on the inner method only"),
    FALLBACK_WITHHELD(
            "fallback",
            WARN,
            "fallback not used, the failed attempt may have consumed an argument",
            "at reason",
            "pass a Path or a Supplier, or let the fallback take only the exception"),
    CLASSIFIER_FAILED("plan", WARN, "classifier or predicate threw, outcome not classified", "at failure", ""),
    RESULT_NOT_READABLE(
            "plan",
            WARN,
            "HTTP status of a result cannot be read, it counts as a success",
            "at resultType",
            "add a Classifier or failIf for this type; for a Call, execute it in the method"),
    REPEAT_WITHHELD(
            "retry", WARN, "call not repeated, it may have been executed", "at reason fix method instance failure", ""),
    FAILURE_NOT_RETRIED(
            "retry",
            DEBUG,
            "failure does not match retryOn",
            "at failure",
            "to retry it, add its class to retryOn, or set Classify.causes if a cause is listed"),
    RESULT_CLOSE_FAILED("plan", WARN, "discarded result could not be closed", "at resultType failure", ""),
    LATE_RESULT_KEPT(
            "timeout",
            WARN,
            "result returned after the timeout is kept, because the call has changed state",
            "at",
            "if the method stops early when it is interrupted, make it throw, or set Timeout/discardLateResult"),
    LOCK_STORE_OPENED("lock", INFO, "lock store opened", "location", ""),
    LOCK_ACQUIRED("lock", DEBUG, "lock acquired", "", ""),
    LEADERSHIP_ACQUIRED("lock", INFO, "leadership acquired", "", ""),
    LEADER_ELECTION_FAILED("lock", WARN, "leader election failed, this process does not lead", "failure", ""),
    LEADER_STORE_UNUSABLE("lock", ERROR, "lease store unusable, @LeaderOnly method skipped", "method failure", ""),
    LEASE_RENEWAL_FAILED("lock", WARN, "lease not renewed, retrying", "failure", ""),
    LEASE_RELEASE_FAILED("lock", WARN, "lease not released, it will expire", "failure", ""),
    LEASE_LOST("lock", ERROR, "lease lost, its holder was interrupted", "reason", ""),
    MEMBER_CREATION_FAILED(
            "redundancy", WARN, "pool member not created, retrying at the next refresh", "source instance failure", ""),
    MEMBER_CLOSE_FAILED("redundancy", WARN, "pool member could not be closed", "instance failure", ""),
    INSTANCE_DEMOTED(
            "redundancy", WARN, "instance keeps failing, but no more may be ejected", "at instance left failure", ""),
    POOL_FAILED("redundancy", WARN, "pool fails as a whole", "at instances", ""),
    POOL_RECOVERED("redundancy", INFO, "pool works again", "at instance", ""),
    POOL_ROUTING_CHANGED("redundancy", INFO, "pool routing changed by an operator", "at drained preferred", ""),
    INSTANCE_SYNCHRONIZED("redundancy", INFO, "instance state synchronized", "", ""),
    REPLICA_PROMOTED("redundancy", WARN, "standby promoted to primary", "", ""),
    REPLICA_CALL_NOT_REPLICATED(
            "redundancy", WARN, "call runs on the primary only, standbys copy the state", "reason", ""),
    REPLICA_LOAD_FAILED("redundancy", WARN, "standby could not load the state", "replica failure", ""),
    RECOVERY_FORM_FIELD_DROPPED(
            "recovery",
            WARN,
            "serialized form has a field that its class no longer has; the value is dropped",
            "class field",
            "if it was renamed, add @FormerNames before the object changes"),
    RECOVERY_FIELDS_UNSET(
            "recovery",
            WARN,
            "fields were not saved, and stay unset because their initializers do not run",
            "class fields",
            "make the fields not final and set them in an @AfterRecovery method; for an unwoven class, set state for its module in the plugin or the agent"),
    RECOVERY_ORDER_CHANGED(
            "recovery",
            WARN,
            "saved elements are not in the order of the recovered comparator",
            "class",
            "if the comparator was edited, restore it and write a checkpoint before you edit it again"),
    PART_USED_CONCURRENTLY(
            "checkpoint",
            WARN,
            "part changed while a failed call and another call used it, and was not rolled back",
            "class",
            "if the failed call has changed it, check the data; set state for the module of the class"),
    PART_NOT_ROLLED_BACK(
            "checkpoint",
            ERROR,
            "part changed during a failed call and was not rolled back, because another call used its object",
            "class",
            "check the data; set state for the module of the class, or pass the part to a method with @Atomic(arguments = true)"),
    ROLLBACK_CONFLICT(
            "checkpoint",
            WARN,
            "changes of a failed call were kept, because another thread wrote the same data",
            "method parts",
            "if the part belongs to a shared service, mark its field or class @Ephemeral; if it is data, check it, and annotate the methods that write it with @Atomic"),
    ROLLBACK_FAILED(
            "checkpoint",
            ERROR,
            "failed call could not be rolled back, its changes are not stored",
            "method failure",
            "give the JVM more heap or stack; get or construct the objects of the call again, or restart"),
    APPLICATION_NOTICE("extension", WARN, "notice published by the application", "", ""),
    LISTENER_FAILED("runtime", WARN, "event listener failed", "listener failure", ""),
    SERVICE_PROVIDER_SKIPPED("runtime", WARN, "service provider could not be loaded", "service failure", ""),
    CONTEXT_CARRIER_FAILED(
            "runtime", WARN, "context carrier failed, its context is not propagated", "carrier failure", ""),
    MONITORING_START_FAILED("runtime", ERROR, "JMX and metric exporters not started", "failure", ""),
    OBSERVER_FAILED("runtime", WARN, "observer failed to start", "observer failure", ""),
    BACKGROUND_TASK_FAILED("runtime", ERROR, "background task failed, retrying", "failure", ""),
    MBEAN_REGISTRATION_FAILED("runtime", WARN, "MBean not registered", "name failure", ""),
    MBEAN_REMOVAL_FAILED("runtime", WARN, "MBean not unregistered", "name failure", ""),
    AGENT_START_FAILED("agent", ERROR, "agent not started", "failure", ""),
    AGENT_OPTION_INVALID("agent", WARN, "invalid agent option ignored", "reason", ""),
    AGENT_RULES_INVALID("agent", ERROR, "invalid rule file ignored", "reason", ""),
    AGENT_RULES_NOT_UTF8("agent", WARN, "rule file is not UTF-8", "reason", ""),
    AGENT_WEAVER_FAILED("agent", ERROR, "weaver failed, class loaded unwoven", "class", ""),
    AGENT_REPORT_FAILED("agent", WARN, "weave report not written", "file failure", ""),
    AGENT_SLF4J_UNUSABLE(
            "agent", WARN, "SLF4J unusable, logging to stderr", "loader failure", "use SLF4J 1.7 or newer");

    @SuppressWarnings(
            "ImmutableEnumChecker") // The warning is suppressed because the list in the definition is unmodifiable.
    private final Definition definition;

    /** Creates a code. {@code fields} has the names of its values, separated by spaces; {@code fix} may be empty. */
    RuntimeCode(String topic, Severity severity, String message, String fields, String fix) {
        definition = new Definition(topic, severity, message, fields, fix);
    }

    @Override
    public Definition definition() {
        return definition;
    }
}
