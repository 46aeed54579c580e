package dev.reknit.samples.assistant;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Key;
import java.util.HashMap;
import java.util.Map;

/** The prepaid tokens of a tenant, and the refunds that it has paid to its customers. */
@Checkpointed
class Account {

    @Key
    private final String tenant;

    private long balance;
    private long used;
    private long refundedCents;

    /** The tokens that calls in progress may use, by the id of their reservation. */
    private final Map<String, Long> reserved = new HashMap<>();

    record Statement(String tenant, long balance, long reserved, long used, long refundedCents) {}

    static final class BalanceTooLow extends RuntimeException {
        private static final long serialVersionUID = 1;

        BalanceTooLow(long needed, long available) {
            super("The request may need " + needed + " tokens, and " + available + " are available; deposit more");
        }
    }

    Account(String tenant) {
        this.tenant = tenant;
    }

    @Atomic
    void deposit(long tokens) {
        balance = Math.addExact(balance, tokens);
    }

    @Atomic
    void reserve(String id, long tokens) {
        long available = balance - reservedTokens();
        if (tokens > available) {
            throw new BalanceTooLow(tokens, available);
        }
        reserved.put(id, tokens);
    }

    /** Ends a reservation, unless it has ended. A tenant never pays more than it has reserved. */
    @Atomic
    void settle(String id, long tokens) {
        Long held = reserved.remove(id);
        long charged = held == null ? 0 : Math.min(tokens, held);
        balance -= charged;
        used += charged;
    }

    @Atomic
    void refund(int cents) {
        refundedCents += cents;
    }

    @Atomic
    Statement statement() {
        return new Statement(tenant, balance, reservedTokens(), used, refundedCents);
    }

    private long reservedTokens() {
        return reserved.values().stream().mapToLong(Long::longValue).sum();
    }
}
