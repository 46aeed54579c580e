package com.acme.matrix;

import dev.reknit.Bulkhead;
import dev.reknit.CircuitBreaker;
import dev.reknit.Fallback;
import dev.reknit.RateLimit;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;

/** Policies on classes and interfaces. */
public final class OnClasses {
    private OnClasses() {}

    /** Has the policies on the class itself. */
    @Fallback(value = Instead.class, applyOn = Trouble.Hopeless.class)
    @Retry(maxRetries = 1, jitter = 0, retryOn = Trouble.Passing.class)
    @CircuitBreaker(requestVolumeThreshold = 2, failOn = Trouble.Lasting.class)
    @RateLimit(value = 4, window = 1, windowUnit = ChronoUnit.HOURS)
    @Timeout(1000)
    @Bulkhead(value = 2, waitingTaskQueue = 1)
    public static class Own implements Cell {
        @Override
        public String call(Callable<String> body) throws Exception {
            return body.call();
        }

        @Override
        public CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception {
            return body.call();
        }
    }

    /** Has the annotations, but declares no method. */
    @Fallback(value = Instead.class, applyOn = Trouble.Hopeless.class)
    @Retry(maxRetries = 1, jitter = 0, retryOn = Trouble.Passing.class)
    @CircuitBreaker(requestVolumeThreshold = 2, failOn = Trouble.Lasting.class)
    @RateLimit(value = 4, window = 1, windowUnit = ChronoUnit.HOURS)
    @Timeout(1000)
    @Bulkhead(value = 2, waitingTaskQueue = 1)
    public abstract static class Base implements Cell {}

    /** Inherits the policies from its superclass. */
    public static class Inherited extends Base {
        @Override
        public String call(Callable<String> body) throws Exception {
            return body.call();
        }

        @Override
        public CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception {
            return body.call();
        }
    }

    /** Returns an instance of an anonymous class that inherits the policies from its superclass. */
    public static Cell anonymous() {
        return new Base() {
            @Override
            public String call(Callable<String> body) throws Exception {
                return body.call();
            }

            @Override
            public CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception {
                return body.call();
            }
        };
    }

    /**
     * Inherits the policies through two levels, and calls the superclass methods from its overrides. An override and
     * its {@code super} call count as one guarded call.
     */
    public static final class Deep extends Inherited {
        @Override
        public String call(Callable<String> body) throws Exception {
            return super.call(body);
        }

        @Override
        public CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception {
            return super.later(body);
        }
    }

    /** Declares the policies for its implementations. */
    @Fallback(value = Instead.class, applyOn = Trouble.Hopeless.class)
    @Retry(maxRetries = 1, jitter = 0, retryOn = Trouble.Passing.class)
    @CircuitBreaker(requestVolumeThreshold = 2, failOn = Trouble.Lasting.class)
    @RateLimit(value = 4, window = 1, windowUnit = ChronoUnit.HOURS)
    @Timeout(1000)
    @Bulkhead(value = 2, waitingTaskQueue = 1)
    public interface Api {}

    /** Inherits the policies from an annotated interface. */
    public static final class OfApi implements Api, Cell {
        @Override
        public String call(Callable<String> body) throws Exception {
            return body.call();
        }

        @Override
        public CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception {
            return body.call();
        }
    }

    /** Inherits the policies, and declares none. */
    public interface NearerApi extends Api {}

    /** A record that inherits the policies from an interface. */
    public record OfRecord(String name) implements NearerApi, Cell {
        @Override
        public String call(Callable<String> body) throws Exception {
            return body.call();
        }

        @Override
        public CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception {
            return body.call();
        }
    }

    /** A record that is annotated with the policies. */
    @Fallback(value = Instead.class, applyOn = Trouble.Hopeless.class)
    @Retry(maxRetries = 1, jitter = 0, retryOn = Trouble.Passing.class)
    @CircuitBreaker(requestVolumeThreshold = 2, failOn = Trouble.Lasting.class)
    @RateLimit(value = 4, window = 1, windowUnit = ChronoUnit.HOURS)
    @Timeout(1000)
    @Bulkhead(value = 2, waitingTaskQueue = 1)
    public record Record(String name) implements Cell {
        @Override
        public String call(Callable<String> body) throws Exception {
            return body.call();
        }

        @Override
        public CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception {
            return body.call();
        }
    }

    /** An enum whose policies apply to the body of its constant. */
    @Fallback(value = Instead.class, applyOn = Trouble.Hopeless.class)
    @Retry(maxRetries = 1, jitter = 0, retryOn = Trouble.Passing.class)
    @CircuitBreaker(requestVolumeThreshold = 2, failOn = Trouble.Lasting.class)
    @RateLimit(value = 4, window = 1, windowUnit = ChronoUnit.HOURS)
    @Timeout(1000)
    @Bulkhead(value = 2, waitingTaskQueue = 1)
    public enum Constant implements Cell {
        /** The only constant. */
        ONE {
            @Override
            public String call(Callable<String> body) throws Exception {
                return body.call();
            }

            @Override
            public CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception {
                return body.call();
            }
        }
    }

    /** An interface whose policies apply to its own default methods. */
    @Fallback(value = Instead.class, applyOn = Trouble.Hopeless.class)
    @Retry(maxRetries = 1, jitter = 0, retryOn = Trouble.Passing.class)
    @CircuitBreaker(requestVolumeThreshold = 2, failOn = Trouble.Lasting.class)
    @RateLimit(value = 4, window = 1, windowUnit = ChronoUnit.HOURS)
    @Timeout(1000)
    @Bulkhead(value = 2, waitingTaskQueue = 1)
    public interface WithBodies extends Cell {
        @Override
        default String call(Callable<String> body) throws Exception {
            return body.call();
        }

        @Override
        default CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception {
            return body.call();
        }
    }

    /** Inherits the default methods and overrides none of them. */
    public static final class OfWithBodies implements WithBodies {}
}
