package dev.reknit.runtime.quorum;

import dev.reknit.runtime.internal.KeyedLockNames;
import dev.reknit.runtime.lock.LeaseStore;
import dev.reknit.runtime.time.Clock;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * Stores leases in registers. A lease expires once every member of a majority has held its last renewal for longer than
 * the lease duration, measured by that member's own clock. The holder starts counting before it sends the request, so
 * it gives up the lease first. Clocks need not be synchronized, and those of a minority may jump.
 *
 * @param holder a human-readable description of this process
 */
record LeaseRegisters(Proposer proposer, Clock clock, String holder, long lengthMillis) {
    static final String PREFIX = "lease ";

    /** A lease is extended by 1/{@code MARGIN} of its duration, to allow for coarse clocks and clock drift. */
    private static final int MARGIN = 20;

    /** The most recent grant of a lease. Its length is 0 if the holder has released it. */
    record Grant(long token, String holder, long lengthMillis) {
        static Grant of(byte[] bytes) {
            if (bytes.length == 0) {
                return new Grant(0, "", 0);
            }
            ByteBuffer in = ByteBuffer.wrap(bytes);
            long token = in.getLong();
            long length = in.getLong();
            return new Grant(token, StandardCharsets.UTF_8.decode(in).toString(), length);
        }

        byte[] bytes() {
            byte[] holderBytes = holder.getBytes(StandardCharsets.UTF_8);
            return ByteBuffer.allocate(2 * Long.BYTES + holderBytes.length)
                    .putLong(token)
                    .putLong(lengthMillis)
                    .put(holderBytes)
                    .array();
        }

        boolean isHeld(long ageMillis) {
            return lengthMillis > 0 && ageMillis <= withMargin(lengthMillis);
        }
    }

    /**
     * Tries to take a lease with a token greater than {@code above}. The answer has the token 0 if the lease is held.
     */
    CompletableFuture<LeaseStore.Answer> take(String name, long above) {
        if (KeyedLockNames.isKeyed(name)) {
            return takeKeyed(name, above);
        }
        Proposer.Change take = (bytes, ageMillis) -> {
            Grant last = Grant.of(bytes);
            long token =
                    Math.max(Math.max(last.token, above) + 1, clock.instant().toEpochMilli());
            return last.isHeld(ageMillis) ? null : new Grant(token, holder, lengthMillis).bytes();
        };
        return proposer.change(PREFIX + name, take).thenApply(outcome -> {
            Grant grant = Grant.of(outcome.bytes());
            return new LeaseStore.Answer(outcome.changed() ? grant.token : 0, grant.holder);
        });
    }

    private CompletableFuture<LeaseStore.Answer> takeKeyed(String name, long above) {
        long minToken = Math.max(above + 1, clock.instant().toEpochMilli());
        Proposer.Change take = (bytes, ageMillis) ->
                new KeyedLeases(bytes, ageMillis).take(name, holder, minToken, withMargin(lengthMillis));
        return proposer.change(KeyedLeases.register(name), take).thenApply(outcome -> {
            KeyedLeases.Held held = Objects.requireNonNull(
                    new KeyedLeases(outcome.bytes(), 0).held().get(name));
            return new LeaseStore.Answer(outcome.changed() ? held.token() : 0, held.holder());
        });
    }

    private static long withMargin(long millis) {
        return millis + millis / MARGIN;
    }

    CompletableFuture<Boolean> renew(String name, long token) {
        return extend(name, token, lengthMillis);
    }

    CompletableFuture<Boolean> release(String name, long token) {
        return extend(name, token, 0);
    }

    /** Renews a lease, or releases it if {@code millis} is 0. Yields false if the token no longer holds it. */
    CompletableFuture<Boolean> extend(String name, long token, long millis) {
        if (KeyedLockNames.isKeyed(name)) {
            Proposer.Change extend =
                    (bytes, ageMillis) -> new KeyedLeases(bytes, ageMillis).extend(name, token, withMargin(millis));
            return proposer.change(KeyedLeases.register(name), extend).thenApply(Proposer.Outcome::changed);
        }
        Proposer.Change extend = (bytes, ageMillis) -> {
            Grant last = Grant.of(bytes);
            return last.token == token && last.lengthMillis > 0 ? new Grant(token, holder, millis).bytes() : null;
        };
        return proposer.change(PREFIX + name, extend).thenApply(Proposer.Outcome::changed);
    }
}
