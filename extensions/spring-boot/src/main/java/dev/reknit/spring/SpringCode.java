package dev.reknit.spring;

import static dev.reknit.runtime.event.Severity.ERROR;
import static dev.reknit.runtime.event.Severity.WARN;

import dev.reknit.runtime.event.Condition;
import dev.reknit.runtime.event.Severity;

/** The codes of the events that the Spring Boot integration publishes. */
public enum SpringCode implements Condition {
    SPRING_BEANS_NOT_WOVEN("weave", WARN, "beans are not woven, their annotations have no effect", "beans fix", ""),
    SPRING_REACTOR_MISSING(
            "weave",
            WARN,
            "reactive result of a client is not guarded",
            "class method resultType",
            "add the dependency dev.reknit:reknit-reactor"),
    SPRING_TRANSACTION_SHARED(
            "weave",
            WARN,
            "attempts woven by AspectJ share one transaction",
            "class method",
            "put the policies on the caller, or set reknit.transactions = around"),
    SPRING_CALLER_TRANSACTION_FAILED(
            "retry",
            WARN,
            "attempt failed in the caller's transaction, which no retry or fallback can repair",
            "method",
            "put the policies on the method that begins the transaction, or set propagation = REQUIRES_NEW"),
    SPRING_REFRESH_REJECTED(
            "config", ERROR, "refreshed settings rejected, the previous ones stay in force", "reason", "");

    @SuppressWarnings("ImmutableEnumChecker") // Its list is unmodifiable.
    private final Definition definition;

    SpringCode(String topic, Severity severity, String message, String fields, String fix) {
        definition = new Definition(topic, severity, message, fields, fix);
    }

    @Override
    public Definition definition() {
        return definition;
    }
}
