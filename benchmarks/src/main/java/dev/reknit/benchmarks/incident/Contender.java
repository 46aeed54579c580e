package dev.reknit.benchmarks.incident;

import static dev.reknit.runtime.Guard.policy;

import dev.reknit.Bulkhead;
import dev.reknit.CircuitBreaker;
import dev.reknit.CircuitBreakerOpenException;
import dev.reknit.Retry;
import dev.reknit.preset.Resilient;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.PolicySettings;

/** A guard with one setting for all incidents. */
enum Contender {
    NONE("no guard"),
    RESILIENT("@Resilient"),
    RETRY("@Retry"),
    RETRY_BREAKER("@Retry @CircuitBreaker"),
    ADAPTIVE("adaptive @Bulkhead"),
    RESILIENCE4J("Resilience4j"),
    RESILIENCE4J_TUNED("Resilience4j tuned"),
    FAILSAFE("Failsafe"),
    FAILSAFE_TUNED("Failsafe tuned"),
    NETFLIX("Netflix"),
    NETFLIX_TUNED("Netflix tuned");

    final String title;

    Contender(String title) {
        this.title = title;
    }

    boolean isTunedPeer() {
        return this == RESILIENCE4J_TUNED || this == FAILSAFE_TUNED || this == NETFLIX_TUNED;
    }

    /** Returns the guard for one client at 200 calls a second. */
    Endpoint guard(Client client) {
        return guard(client, Incident.Traffic.of(200, 1));
    }

    Endpoint guard(Client client, Incident.Traffic traffic) {
        Caller caller = caller(client, Tuning.of(traffic));
        return () -> caller.call(client.server());
    }

    Caller caller(Client client, Tuning tuning) {
        return switch (this) {
            case NONE -> client::send;
            case RESILIENT ->
                reknit(
                        client,
                        policy(Resilient.class).with(Resilient::timeout, client.timeoutMillis()),
                        Guard.idempotent(true));
            case RETRY -> withClientTimeout(client, policy(Retry.class));
            case RETRY_BREAKER ->
                withClientTimeout(
                        client,
                        policy(Retry.class).with(Retry::abortOn, CircuitBreakerOpenException.class),
                        policy(CircuitBreaker.class));
            case ADAPTIVE ->
                withClientTimeout(
                        client,
                        policy(Bulkhead.class)
                                .with(Bulkhead::value, 2_000)
                                .with(Bulkhead::waitingTaskQueue, 0)
                                .with(Bulkhead::adaptive, true)
                                .with(Bulkhead::adaptToTimeouts, true));
            case RESILIENCE4J, RESILIENCE4J_TUNED -> Peers.resilience4j(client, isTunedPeer() ? tuning : null);
            case FAILSAFE, FAILSAFE_TUNED -> Peers.failsafe(client, isTunedPeer() ? tuning : null);
            case NETFLIX, NETFLIX_TUNED -> Peers.netflix(client, isTunedPeer() ? tuning : null);
        };
    }

    private static Caller withClientTimeout(Client client, PolicySettings<?>... policies) {
        Caller guarded = reknit(client, policies);
        return request -> guarded.call(() -> client.send(request));
    }

    static Caller reknit(Client client, PolicySettings<?>... policies) {
        Guard guard = Guard.of(Contender.class, client.name(), policies);
        return request -> guard.stage(request::send).toCompletableFuture();
    }
}
