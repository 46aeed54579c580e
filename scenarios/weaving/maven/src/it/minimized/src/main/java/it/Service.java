package it;

import dev.reknit.BackedUp;
import dev.reknit.BreakerScope;
import dev.reknit.Bulkhead;
import dev.reknit.Checkpointed;
import dev.reknit.CircuitBreaker;
import dev.reknit.Fallback;
import dev.reknit.Idempotent;
import dev.reknit.Key;
import dev.reknit.Locked;
import dev.reknit.RateLimit;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntSupplier;

class Service {
    private final transient List<IntSupplier> members = List.of(Service::fail, () -> 2);

    @Redundant(from = "members")
    @Idempotent
    IntSupplier pool;

    private int count;

    static int fail() {
        throw new UnsupportedOperationException("down");
    }

    int third() {
        return ++count < 3 ? fail() : count;
    }

    @Retry(jitter = 0)
    int retried(BreakerScope relocatedType) {
        return third();
    }

    @Retry(jitter = 0)
    @CircuitBreaker(scope = BreakerScope.KEY)
    @RateLimit(100)
    @Timeout(60_000)
    @Bulkhead
    @Locked("all")
    int all(@Key String key) {
        return third();
    }

    @Fallback(lastKnownGood = true)
    @CircuitBreaker(scope = BreakerScope.INSTANCE)
    int cached() {
        return ++count == 1 ? count : fail();
    }

    @Checkpointed
    @Redundant(alternates = "alternate")
    int rolledBack() {
        count += 100;
        return fail();
    }

    int alternate() {
        return ++count;
    }

    @BackedUp("files")
    static void overwrite(Path file) throws IOException {
        Files.writeString(file, "broken");
        throw new IOException("disk full");
    }
}
