package dev.reknit.runtime.event;

import dev.reknit.BreakerState;
import dev.reknit.runtime.internal.CopyRemedies;
import dev.reknit.runtime.internal.LoggedFailure;
import org.jspecify.annotations.Nullable;

/**
 * Something the runtime did. Events are immutable records; new kinds may be added, so a {@code
 * switch} over them needs a default.
 */
public sealed interface Event
        permits Event.AtSite,
                Event.ClassRefused,
                Event.AnnotationDoubtful,
                Event.ClassWoven,
                Event.RuleWithoutEffect,
                Event.ThreadsExhausted,
                ExtensionEvent,
                ConfigurationEvent,
                StoreEvent,
                CheckpointEvent,
                AtomicEvent,
                RecoveryEvent,
                InstanceEvent,
                PoolEvent {
    /** Returns the kind of event. Some kinds cover several conditions, which {@link #eventCode} distinguishes. */
    Kind kind();

    /** Returns the stable code of the reported condition. For most events, this is the {@link #kind}. */
    default EventCode eventCode() {
        return kind();
    }

    /** Returns the name of the logger, without the prefix {@code reknit.}. */
    default String topic() {
        return eventCode().topic();
    }

    /** Returns the log level. */
    default Severity severity() {
        return eventCode().severity();
    }

    /** Returns the headline of the log line. It contains no values, and its wording may change between releases. */
    default String message() {
        return eventCode().message();
    }

    /** Returns the guarded method or field in which the event occurred, or null if there is none. */
    default @Nullable Site site() {
        return null;
    }

    /**
     * Passes the event's values, but not its code, to the given receiver. {@link Events#values} collects both the code
     * and the values in a map.
     */
    void fields(Fields to);

    /** Returns the class loader of the code in which the event occurred, or null for the bootstrap loader. */
    @Nullable
    ClassLoader loader();

    /** An event in a guarded method or field. */
    sealed interface AtSite extends Event {
        @Override
        Site site();

        @Override
        default @Nullable ClassLoader loader() {
            return site().owner().getClassLoader();
        }
    }

    /**
     * An attempt begins. Published only while a listener {@linkplain Listener#followsAttempts follows attempts}.
     *
     * @param attempt the number of the attempt, from 1
     */
    record AttemptBegan(Site site, int attempt) implements AtSite {
        @Override
        public Kind kind() {
            return Kind.ATTEMPT_BEGAN;
        }

        @Override
        public void fields(Fields to) {
            to.put("method", site);
            to.put("attempt", attempt);
        }
    }

    /**
     * An attempt has ended, in whatever way, before the policies decide on its outcome. Published under the same
     * condition as {@link AttemptBegan}.
     *
     * @param attempt the number of the attempt, from 1
     * @param tookNanos how long it took, in nanoseconds
     * @param failure what it threw; null if it returned
     */
    record AttemptEnded(
            Site site,
            int attempt,
            long tookNanos,
            @Nullable Throwable failure) implements AtSite {
        @Override
        public Kind kind() {
            return Kind.ATTEMPT_ENDED;
        }

        @Override
        public void fields(Fields to) {
            to.put("method", site);
            to.put("attempt", attempt);
            to.put("tookMicros", tookNanos / 1_000);
            to.put("failure", LogFormat.failure(failure));
        }
    }

    /**
     * An attempt failed, or its result was not accepted, and another attempt will be made.
     *
     * @param attempt the number of the attempt, from 1
     * @param maxAttempts the maximum number of attempts; 0 for no limit
     * @param delayNanos the wait before the next attempt, in nanoseconds
     * @param failure the exception that the attempt threw; null for a result that was not accepted
     * @param status the status that a classifier has read, such as {@code HTTP 503}; empty for none
     */
    record AttemptFailed(
            Site site,
            int attempt,
            int maxAttempts,
            long delayNanos,
            @Nullable Throwable failure,
            String status) implements AtSite {
        /** Creates an event without a status. */
        public AttemptFailed(Site site, int attempt, int maxAttempts, long delayNanos, @Nullable Throwable failure) {
            this(site, attempt, maxAttempts, delayNanos, failure, "");
        }

        @Override
        public Kind kind() {
            return Kind.ATTEMPT_FAILED;
        }

        @Override
        public void fields(Fields to) {
            to.put("method", site);
            to.put("attempt", attempt);
            to.put("maxAttempts", maxAttempts == 0 ? "unlimited" : maxAttempts);
            to.put("delayMs", delayNanos / 1_000_000);
            to.put("failure", failure == null ? "result not accepted" : LogFormat.failure(failure));
            if (!status.isEmpty()) {
                to.put("status", status);
            }
        }
    }

    /**
     * A call succeeded after at least one retry.
     *
     * @param attempts how many attempts it took
     */
    record CallRecovered(Site site, int attempts) implements AtSite {
        @Override
        public Kind kind() {
            return Kind.CALL_RECOVERED;
        }

        @Override
        public void fields(Fields to) {
            to.put("method", site);
            to.put("attempts", attempts);
        }
    }

    /**
     * No further attempt is made, although the last attempt failed.
     *
     * @param attempts the number of attempts made
     * @param reason why no further attempt is made
     * @param failure the last failure; null for a result that was not accepted
     * @param status the status that a classifier has read, such as {@code HTTP 503}; empty for none
     */
    record GaveUp(
            Site site,
            int attempts,
            String reason,
            @Nullable Throwable failure,
            String status) implements AtSite {
        /** Creates an event without a status. */
        public GaveUp(Site site, int attempts, String reason, @Nullable Throwable failure) {
            this(site, attempts, reason, failure, "");
        }

        @Override
        public Kind kind() {
            return Kind.GAVE_UP;
        }

        @Override
        public void fields(Fields to) {
            to.put("method", site);
            to.put("attempts", attempts);
            to.put("reason", reason);
            to.put("failure", failure == null ? "result not accepted" : LogFormat.failure(failure));
            if (!status.isEmpty()) {
                to.put("status", status);
            }
        }
    }

    /**
     * An attempt took too long.
     *
     * @param limitNanos how long it was allowed to take, in nanoseconds
     */
    record TimedOut(Site site, long limitNanos) implements AtSite {
        @Override
        public Kind kind() {
            return Kind.TIMED_OUT;
        }

        @Override
        public void fields(Fields to) {
            to.put("method", site);
            to.put("limitMs", limitNanos / 1_000_000);
        }
    }

    /**
     * All worker threads are busy, so attempts and scheduled policy work are queued. The cause is abandoned attempts
     * that never finish, or too many concurrent calls.
     *
     * @param threads the number of threads
     */
    record ThreadsExhausted(int threads) implements Event {
        @Override
        public @Nullable ClassLoader loader() {
            return null;
        }

        @Override
        public Kind kind() {
            return Kind.THREADS_EXHAUSTED;
        }

        @Override
        public void fields(Fields to) {
            to.put("threads", threads);
            to.put("fix", "find the blocked threads in a thread dump, or raise -Dreknit/threads/max");
        }
    }

    /**
     * A fallback supplied the result of a failed call.
     *
     * @param fallback the method or handler class
     * @param failure the failure that triggered the fallback
     */
    record FallbackUsed(Site site, String fallback, Throwable failure) implements AtSite {
        @Override
        public Kind kind() {
            return Kind.FALLBACK_USED;
        }

        @Override
        public void fields(Fields to) {
            to.put("method", site);
            to.put("fallback", fallback);
            to.put("failure", LogFormat.failure(failure));
        }
    }

    /**
     * A call was rolled back.
     *
     * @param objects the number of restored objects and changes
     * @param failure why; null when a result was not accepted
     * @param unrestored the paths that could not be captured or restored; empty if the rollback is complete
     */
    record StateRestored(Site site, int objects, @Nullable Throwable failure, String unrestored) implements AtSite {
        @Override
        public Kind kind() {
            return unrestored.isEmpty() ? Kind.STATE_RESTORED : Kind.STATE_RESTORED_IN_PART;
        }

        @Override
        public void fields(Fields to) {
            to.put("method", site);
            to.put("objects", objects);
            to.put("failure", failure == null ? "result not accepted" : LogFormat.failure(failure));
            if (!unrestored.isEmpty()) {
                to.put("unrestored", unrestored);
            }
        }
    }

    /**
     * A large collection or object graph is copied on every call, because it does not log its own changes.
     *
     * @param part its location in the state
     * @param elements the number of elements in the collection, or of objects or elements in the whole graph
     */
    record StateCopied(Site site, String part, int elements) implements AtSite {
        @Override
        public Kind kind() {
            return Kind.STATE_COPIED;
        }

        @Override
        public void fields(Fields to) {
            to.put("method", site);
            to.put("part", part);
            to.put("elements", elements);
            to.put(
                    "fix",
                    CopyRemedies.of(site, part) + ". Mark the field @Ephemeral only if it holds a service, since its"
                            + " contents are then neither rolled back nor saved");
        }
    }

    /**
     * A checkpointed call has waited long for an object that another thread holds. Reported once per wait.
     *
     * @param object what it waits for
     * @param holder the other thread, its state, and where it is
     * @param waitedNanos how long it has waited, in nanoseconds
     */
    record CallWaits(Site site, String object, String holder, long waitedNanos) implements AtSite {
        @Override
        public Kind kind() {
            return Kind.CALL_WAITS;
        }

        @Override
        public void fields(Fields to) {
            to.put("method", site);
            to.put("object", object);
            to.put("holder", holder);
            to.put("waitedMs", waitedNanos / 1_000_000);
        }
    }

    /**
     * A call that failed on one instance fails over to the next.
     *
     * @param method the method that was called on the instance, or the guarded method
     * @param from the instance or alternate that failed
     * @param to the one tried next
     * @param failure what failed
     */
    record FailedOver(Site site, String method, String from, String to, Throwable failure) implements AtSite {
        @Override
        public Kind kind() {
            return Kind.FAILED_OVER;
        }

        @Override
        public void fields(Fields fields) {
            fields.put("at", site);
            fields.put("method", method);
            fields.put("from", from);
            fields.put("to", to);
            fields.put("failure", LogFormat.failure(failure));
        }
    }

    /**
     * An instance was ejected after consecutive failures.
     *
     * @param instance the instance
     * @param failures how many failures in a row
     * @param ejectionNanos the duration of the ejection, in nanoseconds
     * @param left how many instances of the group are in use
     * @param failure the last failure
     */
    record InstanceEjected(Site site, String instance, int failures, long ejectionNanos, int left, Throwable failure)
            implements AtSite {
        @Override
        public Kind kind() {
            return Kind.INSTANCE_EJECTED;
        }

        @Override
        public void fields(Fields to) {
            to.put("at", site);
            to.put("instance", instance);
            to.put("failures", failures);
            to.put("ejectionMs", ejectionNanos / 1_000_000);
            to.put("left", left);
            to.put("failure", LogFormat.failure(failure));
        }
    }

    /**
     * An ejected instance served a call again.
     *
     * @param instance the instance
     */
    record InstanceReturned(Site site, String instance) implements AtSite {
        @Override
        public Kind kind() {
            return Kind.INSTANCE_RETURNED;
        }

        @Override
        public void fields(Fields to) {
            to.put("at", site);
            to.put("instance", instance);
        }
    }

    /**
     * A class was woven while it was loaded.
     *
     * @param className its binary name
     * @param methods how many methods are guarded
     */
    record ClassWoven(@Nullable ClassLoader loader, String className, int methods) implements Event {
        @Override
        public Kind kind() {
            return Kind.CLASS_WOVEN;
        }

        @Override
        public void fields(Fields to) {
            to.put("class", className);
            to.put("methods", methods);
        }
    }

    /**
     * A class or member was not woven.
     *
     * @param className its binary name
     * @param reason the reason and the fix
     */
    record ClassRefused(@Nullable ClassLoader loader, String className, String reason) implements Event {
        @Override
        public Kind kind() {
            return Kind.CLASS_REFUSED;
        }

        @Override
        public void fields(Fields to) {
            to.put("class", className);
            to.put("reason", reason);
        }
    }

    /**
     * The agent reports a warning of the weaver. The {@link WeaveCode} identifies the condition.
     *
     * @param reason the headline, code and values on one line
     */
    record AnnotationDoubtful(@Nullable ClassLoader loader, String className, String reason) implements Event {
        @Override
        public EventCode eventCode() {
            return Notice.codeIn(reason, WeaveCode.values(), kind());
        }

        @Override
        public Kind kind() {
            return Kind.ANNOTATION_DOUBTFUL;
        }

        @Override
        public void fields(Fields to) {
            to.put("class", className);
            Notice.fieldsIn(reason, WeaveCode.values(), "reason", to);
        }
    }

    /**
     * A rule selected no method, or another rule took precedence over it.
     *
     * @param rule the file and line of the rule
     * @param reason the reason and the fix
     */
    record RuleWithoutEffect(@Nullable ClassLoader loader, String rule, String reason) implements Event {
        @Override
        public Kind kind() {
            return Kind.RULE_WITHOUT_EFFECT;
        }

        @Override
        public void fields(Fields to) {
            to.put("rule", rule);
            to.put("reason", reason);
        }
    }

    /**
     * The policies of a method could not be applied, and the method runs unguarded. That happens only if an agent was
     * attached to a running program, or AspectJ meets a method without a body. Otherwise the call throws.
     *
     * @param failure the cause
     */
    record PlanFailed(Site site, Throwable failure) implements AtSite {
        @Override
        public Kind kind() {
            return Kind.PLAN_FAILED;
        }

        @Override
        public void fields(Fields to) {
            to.put("method", site);
            to.put("failure", LogFormat.failure(failure));
        }
    }

    /**
     * A policy or one of its attributes has no effect.
     *
     * @param policy the simple names of the annotations, separated by commas
     * @param reason the reason and the fix
     */
    record PolicyWithoutEffect(Site site, String policy, String reason) implements AtSite {
        @Override
        public EventCode eventCode() {
            return Notice.codeIn(reason, RuntimeCode.values(), kind());
        }

        @Override
        public Kind kind() {
            return Kind.POLICY_WITHOUT_EFFECT;
        }

        @Override
        public void fields(Fields to) {
            to.put("method", site);
            to.put("policy", policy);
            Notice.fieldsIn(reason, RuntimeCode.values(), "reason", to);
        }
    }

    /**
     * A class has created guards with many different names. The state and meters of each name are retained until the
     * class is unloaded.
     *
     * @param site the most recently created guard
     * @param guards the number of names
     */
    record ManyGuards(Site site, int guards) implements AtSite {
        @Override
        public Kind kind() {
            return Kind.MANY_GUARDS;
        }

        @Override
        public void fields(Fields to) {
            to.put("method", site);
            to.put("guards", guards);
            to.put("fix", "give equivalent guards one name, and distinguish their calls by a key");
        }
    }

    /**
     * The configuration of a method is invalid. The method keeps its current plan or, if it has none, uses its
     * annotations as written.
     *
     * @param failure the error, which names the invalid setting and where it was set
     */
    record PlanRejected(Site site, Throwable failure) implements AtSite {
        @Override
        public Kind kind() {
            return Kind.PLAN_REJECTED;
        }

        @Override
        public void fields(Fields to) {
            to.put("method", site);
            to.put("failure", LogFormat.failure(failure));
        }
    }

    /**
     * An attempt is slow, so a second attempt was started concurrently.
     *
     * @param waitedNanos how long the first attempt had been running, in nanoseconds
     */
    record HedgeStarted(Site site, long waitedNanos) implements AtSite {
        @Override
        public Kind kind() {
            return Kind.HEDGE_STARTED;
        }

        @Override
        public void fields(Fields to) {
            to.put("method", site);
            to.put("waitedMs", waitedNanos / 1_000_000);
        }
    }

    /** The second attempt of a hedged call supplied the result of the call. */
    record HedgeWon(Site site) implements AtSite {
        @Override
        public Kind kind() {
            return Kind.HEDGE_WON;
        }

        @Override
        public void fields(Fields to) {
            to.put("method", site);
        }
    }

    /**
     * A policy rejected an attempt.
     *
     * @param policy the simple name of the annotation
     * @param reason why, with the numbers
     */
    record CallRejected(Site site, String policy, String reason) implements AtSite {
        @Override
        public Kind kind() {
            return switch (policy) {
                case "RateLimit" -> Kind.RATE_LIMITED;
                case "Bulkhead" -> Kind.BULKHEAD_FULL;
                default -> Kind.CIRCUIT_BREAKER_REJECTED;
            };
        }

        @Override
        public void fields(Fields to) {
            to.put("method", site);
            to.put("reason", reason);
        }
    }

    /**
     * A circuit breaker changed its state.
     *
     * @param site the guarded method; if several methods share the breaker, one of them
     * @param breaker the identity of the breaker: either a name, or the method and its key, if any
     * @param reason why the state changed, such as {@code 10 of 20 calls failed}
     */
    record CircuitBreakerChanged(Site site, String breaker, BreakerState from, BreakerState to, String reason)
            implements AtSite {
        @Override
        public Kind kind() {
            return switch (to) {
                case CLOSED -> Kind.CIRCUIT_BREAKER_CLOSED;
                case OPEN -> Kind.CIRCUIT_BREAKER_OPENED;
                case HALF_OPEN -> Kind.CIRCUIT_BREAKER_HALF_OPENED;
                case FORCED_OPEN, FORCED_CLOSED, DISABLED -> Kind.CIRCUIT_BREAKER_FORCED;
            };
        }

        @Override
        public void fields(Fields fields) {
            fields.put("breaker", breaker);
            fields.put("from", from);
            fields.put("to", to);
            fields.put("reason", reason);
            // A further component would break record patterns.
            String lastFailure = LoggedFailure.classOf(this);
            if (lastFailure != null) {
                fields.put("lastFailure", lastFailure);
            }
        }
    }

    /**
     * Methods that share named state have different settings for that state. The latest settings apply.
     *
     * @param site the method whose settings apply now
     * @param policy the simple name of the annotation
     * @param other the method whose settings applied before
     */
    record SettingsDiffer(Site site, String policy, String name, Site other) implements AtSite {
        @Override
        public Kind kind() {
            return Kind.SETTINGS_DIFFER;
        }

        @Override
        public void fields(Fields to) {
            to.put("name", name);
            to.put("policy", policy);
            to.put("method", site);
            to.put("other", other);
        }
    }
}
