package dev.reknit.runtime.event;

/**
 * The kinds of events. A kind is also the {@linkplain Event#eventCode code} of its events, unless they have a more
 * specific one. Read the level and the headline from the event, not from its kind.
 */
public enum Kind implements EventCode {
    /** {@link Event.AttemptBegan}. */
    ATTEMPT_BEGAN("attempt", Severity.DEBUG, "attempt began"),
    /** {@link Event.AttemptEnded}. */
    ATTEMPT_ENDED("attempt", Severity.DEBUG, "attempt ended"),
    /** {@link Event.AttemptFailed}. */
    ATTEMPT_FAILED("retry", Severity.INFO, "attempt failed, trying again"),
    /** {@link Event.CallRecovered}. */
    CALL_RECOVERED("retry", Severity.INFO, "succeeded after retry"),
    /** {@link Event.GaveUp}. */
    GAVE_UP("retry", Severity.WARN, "gave up retrying"),
    /** {@link Event.CallRejected} by a circuit breaker. */
    CIRCUIT_BREAKER_REJECTED("circuitbreaker", Severity.WARN, "call rejected by circuit breaker"),
    /** {@link Event.CircuitBreakerChanged} to open. */
    CIRCUIT_BREAKER_OPENED("circuitbreaker", Severity.WARN, "circuit breaker opened"),
    /** {@link Event.CircuitBreakerChanged} to half-open. */
    CIRCUIT_BREAKER_HALF_OPENED("circuitbreaker", Severity.INFO, "circuit breaker half-open"),
    /** {@link Event.CircuitBreakerChanged} to closed. */
    CIRCUIT_BREAKER_CLOSED("circuitbreaker", Severity.INFO, "circuit breaker closed"),
    /** {@link Event.CircuitBreakerChanged} to a forced state. */
    CIRCUIT_BREAKER_FORCED("circuitbreaker", Severity.WARN, "circuit breaker forced"),
    /** {@link Event.SettingsDiffer}. */
    SETTINGS_DIFFER("circuitbreaker", Severity.WARN, "conflicting settings for a shared name, the latest apply"),
    /** {@link Event.CallRejected} by a bulkhead. */
    BULKHEAD_FULL("bulkhead", Severity.WARN, "call rejected by bulkhead"),
    /** {@link Event.CallRejected} by a rate limit. */
    RATE_LIMITED("ratelimit", Severity.WARN, "call rejected by rate limit"),
    /** {@link Event.TimedOut}. */
    TIMED_OUT("timeout", Severity.INFO, "attempt timed out"),
    /** {@link Event.ThreadsExhausted}. */
    THREADS_EXHAUSTED("threads", Severity.WARN, "thread pool exhausted, attempts are queued"),
    /** {@link Event.FallbackUsed}. */
    FALLBACK_USED("fallback", Severity.INFO, "fallback used"),
    /** {@link Event.StateRestored}. */
    STATE_RESTORED("checkpoint", Severity.INFO, "state restored"),
    /** {@link Event.StateRestored} with paths that could not be restored. */
    STATE_RESTORED_IN_PART("checkpoint", Severity.ERROR, "state only partially restored"),
    /** {@link Event.StateCopied}. */
    STATE_COPIED("checkpoint", Severity.WARN, "large collection copied on every call"),
    /** {@link Event.CallWaits}. */
    CALL_WAITS("checkpoint", Severity.WARN, "call blocked waiting for an object lock"),
    /** {@link Event.FailedOver}. */
    FAILED_OVER("redundancy", Severity.INFO, "failed over"),
    /** {@link Event.InstanceEjected}. */
    INSTANCE_EJECTED("redundancy", Severity.WARN, "instance ejected"),
    /** {@link Event.InstanceReturned}. */
    INSTANCE_RETURNED("redundancy", Severity.INFO, "instance back in service"),
    /** {@link InstanceEvent.Slow}. */
    INSTANCE_SLOW("redundancy", Severity.DEBUG, "instance is slow, hedging on another"),
    /** {@link InstanceEvent.Dissented}. */
    INSTANCE_DISSENTED("redundancy", Severity.WARN, "instance contradicts the majority"),
    /** {@link InstanceEvent.Outlying}. */
    INSTANCE_OUTLYING("redundancy", Severity.WARN, "instance fails more often than the others"),
    /** {@link InstanceEvent.Down}. */
    INSTANCE_DOWN("redundancy", Severity.WARN, "instance is down"),
    /** {@link InstanceEvent.Up}. */
    INSTANCE_UP("redundancy", Severity.INFO, "instance is up"),
    /** {@link PoolEvent.Changed}. */
    POOL_CHANGED("redundancy", Severity.INFO, "instances joined or left"),
    /** {@link PoolEvent.Unread}. */
    POOL_UNREAD("redundancy", Severity.WARN, "instance discovery failed, keeping the known instances"),
    /** {@link PoolEvent.Panicked}. */
    POOL_PANICKED("redundancy", Severity.WARN, "too few healthy instances, ejected ones receive calls too"),
    /** {@link Event.ClassWoven}. */
    CLASS_WOVEN("weave", Severity.DEBUG, "class woven"),
    /** {@link Event.ClassRefused}. */
    CLASS_REFUSED("weave", Severity.ERROR, "class or member not woven"),
    /** {@link Event.AnnotationDoubtful}. */
    ANNOTATION_DOUBTFUL("weave", Severity.WARN, "weaver warning published by the application"),
    /** {@link Event.RuleWithoutEffect}. */
    RULE_WITHOUT_EFFECT("weave", Severity.WARN, "rule without effect"),
    /** {@link Event.HedgeStarted}. */
    HEDGE_STARTED("hedge", Severity.DEBUG, "second attempt started"),
    /** {@link Event.HedgeWon}. */
    HEDGE_WON("hedge", Severity.INFO, "second attempt was faster"),
    /** {@link Event.PlanFailed}. */
    PLAN_FAILED("plan", Severity.ERROR, "policies not applied, the method runs unguarded"),
    /** {@link Event.PolicyWithoutEffect}. */
    POLICY_WITHOUT_EFFECT("plan", Severity.WARN, "policy without effect"),
    /** {@link Event.ManyGuards}. */
    MANY_GUARDS("plan", Severity.WARN, "too many guard names, memory use keeps growing"),
    /** {@link Event.PlanRejected}. */
    PLAN_REJECTED("plan", Severity.ERROR, "configuration not applied, the method keeps its policies"),
    /** {@link ConfigurationEvent.Changed}. */
    CONFIGURATION_CHANGED("config", Severity.INFO, "configuration changed"),
    /** {@link ConfigurationEvent.Unreadable}. */
    CONFIGURATION_UNREADABLE("config", Severity.ERROR, "configuration file not read"),
    /** {@link ConfigurationEvent.Doubtful}. */
    CONFIGURATION_DOUBTFUL("config", Severity.WARN, "configuration file is not UTF-8, read as ISO 8859-1"),
    /** {@link ConfigurationEvent.Unmatched}. */
    CONFIGURATION_UNMATCHED("config", Severity.WARN, "configuration without effect"),
    /** {@link StoreEvent.Ended}. */
    STORE_ENDED("store", Severity.ERROR, "store failed and rejects writes"),
    /** {@link StoreEvent.Noticed}. */
    STORE_NOTICED("store", Severity.WARN, "store notice published by the application"),
    /** {@link StoreEvent.Undelivered}. */
    STORE_UNDELIVERED("store", Severity.WARN, "outbox delivery failed, retrying"),
    /** {@link StoreEvent.Opened}. */
    STORE_OPENED("store", Severity.INFO, "store opened"),
    /** {@link CheckpointEvent.Written}. */
    CHECKPOINT_WRITTEN("checkpoint", Severity.DEBUG, "checkpoint written"),
    /** {@link CheckpointEvent.Uncompared}. */
    CHECKPOINT_UNCOMPARED(
            "checkpoint", Severity.INFO, "state too large to check for reflective writes at every checkpoint"),
    /** {@link CheckpointEvent.Failed}. */
    CHECKPOINT_FAILED("checkpoint", Severity.ERROR, "checkpoint failed"),
    /** {@link CheckpointEvent.Impossible}. */
    CHECKPOINT_IMPOSSIBLE("checkpoint", Severity.ERROR, "object not durable, its state is not saved"),
    /** {@link CheckpointEvent.Damaged}. */
    CHECKPOINT_DAMAGED("checkpoint", Severity.ERROR, "damaged checkpoint skipped"),
    /** {@link AtomicEvent.Committed}. */
    ATOMIC_COMMITTED("atomic", Severity.DEBUG, "transaction committed"),
    /** {@link AtomicEvent.Settled}. */
    ATOMIC_SETTLED("atomic", Severity.INFO, "in-doubt transaction resolved"),
    /** {@link RecoveryEvent.Done}. */
    RECOVERY_DONE("recovery", Severity.INFO, "object recovered"),
    /** {@link RecoveryEvent.GoesOn}. */
    RECOVERY_GOES_ON("recovery", Severity.INFO, "recovery in progress"),
    /** {@link RecoveryEvent.UnknownFields}. */
    RECOVERY_UNKNOWN_FIELDS(
            "recovery", Severity.WARN, "saved state has unknown fields; renamed fields need @FormerNames"),
    /** {@link RecoveryEvent.Diverged}. */
    RECOVERY_DIVERGED("recovery", Severity.ERROR, "replayed call diverged from the original"),
    /** {@link RecoveryEvent.Uncompared}. */
    RECOVERY_UNCOMPARED("recovery", Severity.INFO, "replayed call only partially verified"),
    /** {@link RecoveryEvent.GaveUp}. */
    RECOVERY_GAVE_UP("recovery", Severity.WARN, "journal entry could not be replayed, skipped as configured"),
    /** An {@link ExtensionEvent}, which has a topic, a severity and a message of its own. */
    EXTENSION("extension", Severity.INFO, "event of an extension");

    private final String topic;
    private final Severity severity;
    private final String message;

    Kind(String topic, Severity severity, String message) {
        this.topic = topic;
        this.severity = severity;
        this.message = message;
    }

    @Override
    public String topic() {
        return topic;
    }

    @Override
    public Severity severity() {
        return severity;
    }

    @Override
    public String message() {
        return message;
    }
}
