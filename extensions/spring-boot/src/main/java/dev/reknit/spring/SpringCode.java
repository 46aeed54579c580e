package dev.reknit.spring;

import static dev.reknit.runtime.event.Severity.ERROR;
import static dev.reknit.runtime.event.Severity.INFO;
import static dev.reknit.runtime.event.Severity.WARN;

import dev.reknit.runtime.event.Condition;
import dev.reknit.runtime.event.Severity;

/** The codes of the events that the Spring Boot integration publishes. */
public enum SpringCode implements Condition {
    SPRING_CALLER_TRANSACTION_FAILED(
            "retry",
            WARN,
            "attempt failed in the caller's transaction, which no retry or fallback can repair",
            "method",
            "put the policies on the method that begins the transaction, or set propagation = REQUIRES_NEW"),
    SPRING_NAME_UNUSED(
            "config",
            WARN,
            "no class of the application uses a configured name",
            "section name origin",
            "correct the name, or remove its settings"),
    SPRING_RESILIENCE4J_NOT_READ(
            "config",
            WARN,
            "settings of Resilience4j are not read",
            "origin",
            "set reknit.compatibility = resilience4j, or remove them"),
    SPRING_RESILIENCE4J_UNSUPPORTED("config", WARN, "settings of Resilience4j have no effect", "keys fix", ""),
    SPRING_REPLACED_LIBRARY_PRESENT(
            "config",
            WARN,
            "the replaced library is still on the class path, but its handlers, meters and context miss guarded calls",
            "library location",
            "migrate the code that uses it, also in starters, and exclude it unless a framework needs it"),
    SPRING_DEFAULT_BULKHEAD(
            "config",
            WARN,
            "concurrent calls of Spring Cloud are limited, although no setting asks for it",
            "group limit",
            "set spring.cloud.circuitbreaker.bulkhead.resilience4j.enabled to false, or to true to keep the limit"),
    SPRING_REFRESH_REJECTED(
            "config", ERROR, "refreshed settings rejected, the previous ones stay in force", "reason", ""),
    SPRING_CLIENT_RETRIES(
            "config",
            WARN,
            "a guarded HTTP client also repeats requests by itself, even a POST",
            "client",
            "call disableAutomaticRetries() on the builder of Apache's HttpClient"),
    SPRING_CLIENTS_WITHOUT_TIMEOUT(
            "config",
            WARN,
            "HTTP clients have no known read timeout, and lenient mode adds none",
            "clients",
            "set a read timeout on each client, or reknit.http.timeout.value"),
    SPRING_CLIENT_NOT_GUARDED(
            "config",
            INFO,
            "a RestTemplate bean is not guarded",
            "bean",
            "build it with the RestTemplateBuilder bean, or pass it to ReknitHttp.guard"),
    SPRING_CLIENT_UNSUPPORTED(
            "config",
            WARN,
            "this version of an HTTP client lacks a field, so the guard may miss its timeout or fail to end a hang",
            "class field",
            "upgrade Reknit"),
    SPRING_RETRY_DIFFERS(
            "config",
            WARN,
            "retry not sent, the filters of a WebClient have produced another request",
            "server part",
            "register a ThreadLocalAccessor for what they read, or add the filter in the builder's bean, before the"
                    + " load balancer; list a part that is new in each attempt in reknit.http.renewed-headers"),
    SPRING_FEIGN_DEFAULT_BREAKER(
            "config",
            WARN,
            "Feign clients have a circuit breaker without settings, which wraps their exceptions and counts even a 404",
            "",
            "set spring.cloud.openfeign.circuitbreaker.enabled to false, or configure it under reknit.cloud");

    @SuppressWarnings("ImmutableEnumChecker") // The list in the definition is unmodifiable.
    private final Definition definition;

    SpringCode(String topic, Severity severity, String message, String fields, String fix) {
        definition = new Definition(topic, severity, message, fields, fix);
    }

    @Override
    public Definition definition() {
        return definition;
    }
}
