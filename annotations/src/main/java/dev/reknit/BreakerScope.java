package dev.reknit;

/**
 * Selects the calls that share one {@link CircuitBreaker}, {@link RateLimit}, {@link Bulkhead} or {@linkplain Locked
 * lock}. If the policy has a name, "the method" in the descriptions below means all methods whose policy has that name.
 */
public enum BreakerScope {
    /** All calls of the method on objects of one class. A subclass has its own state. */
    METHOD,

    /** All calls of the methods of one class that have this scope. */
    CLASS,

    /** The calls of the method on one object. The state does not keep the object alive. Not for static methods. */
    INSTANCE,

    /**
     * The calls of the method with equal arguments for the {@link Key} parameter; {@code null} is a key like any other.
     *
     * <p>Limits and locks drop only idle keys. A breaker keeps the 10,000 keys that are used most, and beyond those the
     * keys of open breakers until their {@link CircuitBreaker#delay()} is over. An evicted breaker starts again closed.
     */
    KEY,

    /**
     * The calls of the method for one {@link Tenant}. A call without a tenant is rejected by
     * {@link RefusedCallException}. Tenants are dropped like the keys of {@link #KEY}.
     */
    TENANT
}
