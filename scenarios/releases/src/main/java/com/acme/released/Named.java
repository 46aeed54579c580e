package com.acme.released;

import static com.acme.released.Policies.outcome;

import dev.reknit.Bulkhead;
import dev.reknit.Checkpointed;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.metrics.Meter;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CompletableFuture;

/** Calls under the attributes that release 5b2a88de added. Each outcome differs from that of the default values. */
final class Named {
    @Checkpointed(name = "tally")
    static final class Tally {
        private int count;

        @Checkpointed(readOnly = true)
        String next() {
            return String.valueOf(++count);
        }
    }

    String run() {
        Reknit.metrics().countSuccesses(true);
        limited(new CompletableFuture<>()).cancel(true);
        return String.join(
                "\n",
                "grace period "
                        + outcome(() -> limited(CompletableFuture.completedFuture("admitted"))
                                .join()),
                "read only " + outcome(new Tally()::next),
                "names " + names());
    }

    @Bulkhead(value = 1, waitingTaskQueue = 0, gracePeriod = 0, gracePeriodUnit = ChronoUnit.SECONDS)
    private CompletableFuture<String> limited(CompletableFuture<String> reply) {
        return reply;
    }

    @Retry(name = "patient")
    @Timeout(value = 60_000, name = "slow")
    private String names() {
        return Reknit.metrics().meters().stream()
                .map(Meter::policyName)
                .filter(each -> each != null && !each.isEmpty())
                .distinct()
                .sorted()
                .toList()
                .toString();
    }
}
