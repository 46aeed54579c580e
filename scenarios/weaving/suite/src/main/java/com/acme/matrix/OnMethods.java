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

/** Policies on methods. */
public final class OnMethods {
    private OnMethods() {}

    /** Has the policies on the methods that the test calls. */
    public static class Own implements Cell {
        @Fallback(value = Instead.class, applyOn = Trouble.Hopeless.class)
        @Retry(maxRetries = 1, jitter = 0, retryOn = Trouble.Passing.class)
        @CircuitBreaker(requestVolumeThreshold = 2, failOn = Trouble.Lasting.class)
        @RateLimit(value = 4, window = 1, windowUnit = ChronoUnit.HOURS)
        @Timeout(1000)
        @Bulkhead(value = 2, waitingTaskQueue = 1)
        @Override
        public String call(Callable<String> body) throws Exception {
            return body.call();
        }

        @Fallback(value = Instead.class, applyOn = Trouble.Hopeless.class)
        @Retry(maxRetries = 1, jitter = 0, retryOn = Trouble.Passing.class)
        @CircuitBreaker(requestVolumeThreshold = 2, failOn = Trouble.Lasting.class)
        @RateLimit(value = 4, window = 1, windowUnit = ChronoUnit.HOURS)
        @Timeout(1000)
        @Bulkhead(value = 2, waitingTaskQueue = 1)
        @Override
        public CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception {
            return body.call();
        }
    }

    /** Has the policies on private methods, which the public ones call. */
    public static final class Hidden implements Cell {
        @Override
        public String call(Callable<String> body) throws Exception {
            return hidden(body);
        }

        @Override
        public CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception {
            return hiddenLater(body);
        }

        @Fallback(value = Instead.class, applyOn = Trouble.Hopeless.class)
        @Retry(maxRetries = 1, jitter = 0, retryOn = Trouble.Passing.class)
        @CircuitBreaker(requestVolumeThreshold = 2, failOn = Trouble.Lasting.class)
        @RateLimit(value = 4, window = 1, windowUnit = ChronoUnit.HOURS)
        @Timeout(1000)
        @Bulkhead(value = 2, waitingTaskQueue = 1)
        private String hidden(Callable<String> body) throws Exception {
            return body.call();
        }

        @Fallback(value = Instead.class, applyOn = Trouble.Hopeless.class)
        @Retry(maxRetries = 1, jitter = 0, retryOn = Trouble.Passing.class)
        @CircuitBreaker(requestVolumeThreshold = 2, failOn = Trouble.Lasting.class)
        @RateLimit(value = 4, window = 1, windowUnit = ChronoUnit.HOURS)
        @Timeout(1000)
        @Bulkhead(value = 2, waitingTaskQueue = 1)
        private CompletionStage<String> hiddenLater(Callable<CompletionStage<String>> body) throws Exception {
            return body.call();
        }
    }

    /** Has the policies on static methods, which the instance methods call. */
    public static final class Shared implements Cell {
        @Override
        public String call(Callable<String> body) throws Exception {
            return shared(body);
        }

        @Override
        public CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception {
            return sharedLater(body);
        }

        @Fallback(value = Instead.class, applyOn = Trouble.Hopeless.class)
        @Retry(maxRetries = 1, jitter = 0, retryOn = Trouble.Passing.class)
        @CircuitBreaker(requestVolumeThreshold = 2, failOn = Trouble.Lasting.class)
        @RateLimit(value = 4, window = 1, windowUnit = ChronoUnit.HOURS)
        @Timeout(1000)
        @Bulkhead(value = 2, waitingTaskQueue = 1)
        static String shared(Callable<String> body) throws Exception {
            return body.call();
        }

        @Fallback(value = Instead.class, applyOn = Trouble.Hopeless.class)
        @Retry(maxRetries = 1, jitter = 0, retryOn = Trouble.Passing.class)
        @CircuitBreaker(requestVolumeThreshold = 2, failOn = Trouble.Lasting.class)
        @RateLimit(value = 4, window = 1, windowUnit = ChronoUnit.HOURS)
        @Timeout(1000)
        @Bulkhead(value = 2, waitingTaskQueue = 1)
        static CompletionStage<String> sharedLater(Callable<CompletionStage<String>> body) throws Exception {
            return body.call();
        }
    }

    /** Has the policies on generic methods. */
    public static final class Generic implements Cell {
        @Override
        public String call(Callable<String> body) throws Exception {
            return any(body);
        }

        @Override
        public CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception {
            return anyLater(body);
        }

        @Fallback(value = Instead.class, applyOn = Trouble.Hopeless.class)
        @Retry(maxRetries = 1, jitter = 0, retryOn = Trouble.Passing.class)
        @CircuitBreaker(requestVolumeThreshold = 2, failOn = Trouble.Lasting.class)
        @RateLimit(value = 4, window = 1, windowUnit = ChronoUnit.HOURS)
        @Timeout(1000)
        @Bulkhead(value = 2, waitingTaskQueue = 1)
        public <T> T any(Callable<T> body) throws Exception {
            return body.call();
        }

        @Fallback(value = Instead.class, applyOn = Trouble.Hopeless.class)
        @Retry(maxRetries = 1, jitter = 0, retryOn = Trouble.Passing.class)
        @CircuitBreaker(requestVolumeThreshold = 2, failOn = Trouble.Lasting.class)
        @RateLimit(value = 4, window = 1, windowUnit = ChronoUnit.HOURS)
        @Timeout(1000)
        @Bulkhead(value = 2, waitingTaskQueue = 1)
        public <T, S extends CompletionStage<T>> CompletionStage<T> anyLater(Callable<S> body) throws Exception {
            return body.call();
        }
    }

    /**
     * Has the policies both on an overriding method and on the superclass method that it calls. The two count as one
     * guarded call.
     */
    public static final class Twice extends Own {
        @Fallback(value = Instead.class, applyOn = Trouble.Hopeless.class)
        @Retry(maxRetries = 1, jitter = 0, retryOn = Trouble.Passing.class)
        @CircuitBreaker(requestVolumeThreshold = 2, failOn = Trouble.Lasting.class)
        @RateLimit(value = 4, window = 1, windowUnit = ChronoUnit.HOURS)
        @Timeout(1000)
        @Bulkhead(value = 2, waitingTaskQueue = 1)
        @Override
        public String call(Callable<String> body) throws Exception {
            return super.call(body);
        }

        @Fallback(value = Instead.class, applyOn = Trouble.Hopeless.class)
        @Retry(maxRetries = 1, jitter = 0, retryOn = Trouble.Passing.class)
        @CircuitBreaker(requestVolumeThreshold = 2, failOn = Trouble.Lasting.class)
        @RateLimit(value = 4, window = 1, windowUnit = ChronoUnit.HOURS)
        @Timeout(1000)
        @Bulkhead(value = 2, waitingTaskQueue = 1)
        @Override
        public CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception {
            return super.later(body);
        }
    }

    /** Declares the policies on abstract methods. */
    public abstract static class Bodiless implements Cell {
        @Fallback(value = Instead.class, applyOn = Trouble.Hopeless.class)
        @Retry(maxRetries = 1, jitter = 0, retryOn = Trouble.Passing.class)
        @CircuitBreaker(requestVolumeThreshold = 2, failOn = Trouble.Lasting.class)
        @RateLimit(value = 4, window = 1, windowUnit = ChronoUnit.HOURS)
        @Timeout(1000)
        @Bulkhead(value = 2, waitingTaskQueue = 1)
        @Override
        public abstract String call(Callable<String> body) throws Exception;

        @Fallback(value = Instead.class, applyOn = Trouble.Hopeless.class)
        @Retry(maxRetries = 1, jitter = 0, retryOn = Trouble.Passing.class)
        @CircuitBreaker(requestVolumeThreshold = 2, failOn = Trouble.Lasting.class)
        @RateLimit(value = 4, window = 1, windowUnit = ChronoUnit.HOURS)
        @Timeout(1000)
        @Bulkhead(value = 2, waitingTaskQueue = 1)
        @Override
        public abstract CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception;
    }

    /** Inherits the policies from abstract methods of its superclass. */
    public static final class OfBodiless extends Bodiless {
        @Override
        public String call(Callable<String> body) throws Exception {
            return body.call();
        }

        @Override
        public CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception {
            return body.call();
        }
    }

    /** Declares the policies on interface methods. */
    public interface Contract {
        @Fallback(value = Instead.class, applyOn = Trouble.Hopeless.class)
        @Retry(maxRetries = 1, jitter = 0, retryOn = Trouble.Passing.class)
        @CircuitBreaker(requestVolumeThreshold = 2, failOn = Trouble.Lasting.class)
        @RateLimit(value = 4, window = 1, windowUnit = ChronoUnit.HOURS)
        @Timeout(1000)
        @Bulkhead(value = 2, waitingTaskQueue = 1)
        String call(Callable<String> body) throws Exception;

        @Fallback(value = Instead.class, applyOn = Trouble.Hopeless.class)
        @Retry(maxRetries = 1, jitter = 0, retryOn = Trouble.Passing.class)
        @CircuitBreaker(requestVolumeThreshold = 2, failOn = Trouble.Lasting.class)
        @RateLimit(value = 4, window = 1, windowUnit = ChronoUnit.HOURS)
        @Timeout(1000)
        @Bulkhead(value = 2, waitingTaskQueue = 1)
        CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception;
    }

    /** Inherits the policies from interface methods. */
    public static final class OfContract implements Contract, Cell {
        @Override
        public String call(Callable<String> body) throws Exception {
            return body.call();
        }

        @Override
        public CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception {
            return body.call();
        }
    }

    /** Declares the policies on the methods of a generic interface. */
    public interface GenericContract<P, L> {
        @Fallback(value = Instead.class, applyOn = Trouble.Hopeless.class)
        @Retry(maxRetries = 1, jitter = 0, retryOn = Trouble.Passing.class)
        @CircuitBreaker(requestVolumeThreshold = 2, failOn = Trouble.Lasting.class)
        @RateLimit(value = 4, window = 1, windowUnit = ChronoUnit.HOURS)
        @Timeout(1000)
        @Bulkhead(value = 2, waitingTaskQueue = 1)
        String call(P body) throws Exception;

        @Fallback(value = Instead.class, applyOn = Trouble.Hopeless.class)
        @Retry(maxRetries = 1, jitter = 0, retryOn = Trouble.Passing.class)
        @CircuitBreaker(requestVolumeThreshold = 2, failOn = Trouble.Lasting.class)
        @RateLimit(value = 4, window = 1, windowUnit = ChronoUnit.HOURS)
        @Timeout(1000)
        @Bulkhead(value = 2, waitingTaskQueue = 1)
        CompletionStage<String> later(L body) throws Exception;
    }

    /** Inherits the policies from the methods of a generic interface, which it implements through bridge methods. */
    public static final class OfGenericContract
            implements GenericContract<Callable<String>, Callable<CompletionStage<String>>>, Cell {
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
