package com.acme;

import dev.reknit.BreakerScope;
import dev.reknit.Bulkhead;
import dev.reknit.Checkpointed;
import dev.reknit.Fallback;
import dev.reknit.Idempotent;
import dev.reknit.Key;
import dev.reknit.Locked;
import dev.reknit.RateLimit;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Declarations that cannot act, beside similar ones that can. Each body counts its calls. */
public final class Doubtful {
    private Doubtful() {}

    /** Counts the bodies that have run. */
    public abstract static class Counting {
        public int calls;
    }

    /** Stands for a class of an optional dependency. */
    public static final class Absent {}

    /** Has a method that names {@link Absent}. */
    public static class NamesAbsent extends Counting {
        @Locked("doubtful")
        public void locked() {
            calls++;
        }

        @Retry
        public void retried() {
            calls++;
        }

        @Retry
        public CompletionStage<String> later() {
            calls++;
            return CompletableFuture.completedFuture("");
        }

        @Checkpointed
        public void restored() {
            calls++;
        }

        @Fallback(fallbackMethod = "instead")
        @Checkpointed
        public void answered() {
            calls++;
        }

        public void plain() {
            calls++;
        }

        private void instead() {
            calls++;
        }

        private Absent optional() {
            return new Absent();
        }
    }

    /** As {@link NamesAbsent}, for a test that registers the class as woven in a running program. */
    public static class NamesAbsentWhileRunning extends Counting {
        @Bulkhead
        @Checkpointed
        public void limited() {
            calls++;
        }

        private Absent optional() {
            return new Absent();
        }
    }

    /** Its fallback method was renamed. */
    public static class Renamed extends Counting {
        @Locked("doubtful")
        @Fallback(fallbackMethod = "former")
        public void locked() {
            calls++;
        }

        @Retry
        public Stream<String> other() {
            calls++;
            return Stream.empty();
        }
    }

    /** The source of its instances was renamed. */
    public static class FaultyPool extends Counting {
        @Redundant(from = "former")
        @Idempotent
        private Runnable pool;

        public void direct() {
            calls++;
            pool.run();
        }

        @Retry
        public void retried() {
            calls++;
            pool.run();
        }

        @Retry
        public void other() {
            calls++;
        }
    }

    /** Cannot be woven once it is loaded. */
    public static class Exclusive extends Counting {
        @Locked("doubtful")
        public void locked() {
            calls++;
        }
    }

    /** Has an invalid value. */
    @RateLimit(-1)
    public @interface Throttled {}

    /** Uses {@link Throttled}. */
    public static class Composed extends Counting {
        @Throttled
        public void limited() {
            calls++;
        }
    }

    /** Has no {@code equals}. */
    public static final class Tenant {}

    /** Has {@code equals}. */
    public record User(String name) {}

    /** Has keys. */
    public static class Keys {
        @RateLimit(scope = BreakerScope.KEY)
        public void byIdentity(@Key Tenant tenant) {}

        @RateLimit(scope = BreakerScope.KEY)
        public void byRecord(@Key User user) {}
    }

    /** Has a key, and leaves the scope to the settings. */
    public static class Unscoped extends Counting {
        @RateLimit(value = 1, windowUnit = ChronoUnit.HOURS)
        public void find(@Key String user) {
            calls++;
        }
    }

    /** Sets units alone. */
    public static class Units {
        @Timeout(unit = ChronoUnit.SECONDS)
        public void rescaled() {}

        @Timeout(unit = ChronoUnit.MILLIS)
        public void unchanged() {}

        @Retry(durationUnit = ChronoUnit.SECONDS)
        public void retried() {}
    }

    /** Has no annotation. */
    public static class Client {
        public void fetch() {}
    }

    /** Declares no method. */
    @Retry
    public static class Stock extends Client {}

    /** Declares another method. */
    @Retry
    public static class Prices extends Client {
        public void list() {}
    }

    /** Overrides what it inherits. */
    @Retry
    public static class Orders extends Client {
        @Override
        public void fetch() {}
    }

    /** Is meant for its subclasses. */
    @Retry
    public abstract static class Remote {}

    /** Has no method. */
    @Retry
    public static class Empty {}

    /** Inherits only from the JDK. */
    @Retry
    @SuppressWarnings("serial")
    public static class Names extends ArrayList<String> {
        public void load() {}
    }
}
