package com.acme;

import dev.reknit.CircuitBreaker;
import dev.reknit.Fallback;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import java.util.concurrent.Callable;
import java.util.function.Supplier;

/** Composed annotations, and classes that use them. Only the annotation declarations mention Reknit. */
public final class Carrying {
    private Carrying() {}

    /** Has the default retention, so it is absent at run time. */
    @Retry(jitter = 0, maxRetries = 1)
    public @interface Plain {}

    /** Sets attributes of its meta-annotations. */
    @Retry(jitter = 0, maxRetries = 1)
    @Timeout(500)
    public @interface Tuned {
        int maxRetries() default 2;

        long value() default 250;

        String team() default "none";
    }

    /** Composes two policies that share an attribute name; the policy resolves the ambiguity. */
    @Retry(jitter = 0)
    @CircuitBreaker
    public @interface Ambiguous {
        long delay() default 77;

        long retryDelay() default 5;
    }

    /** Maps its attributes with a container's alias annotation. */
    @Retry(jitter = 0)
    public @interface Aliased {
        @AliasFor(annotation = Retry.class, attribute = "maxRetries")
        int times() default 7;
    }

    /** Two annotations that are meta-annotated with each other. */
    @Second
    public @interface First {}

    @First
    @Retry(jitter = 0, maxRetries = 4)
    public @interface Second {}

    public static class Bearing {
        private int attempts;

        @Plain
        public String plain() {
            return attempts++ == 0 ? fail() : "plain";
        }

        @Tuned
        public void tuned() {}

        @Tuned(maxRetries = 9, value = 1)
        public void tunedHere() {}

        @Ambiguous
        public void ambiguous() {}

        @Aliased
        public void aliased() {}

        @First
        public void first() {}

        private static String fail() {
            throw new IllegalStateException("once");
        }
    }

    /** Requires a method that its implementations must provide. */
    @Fallback(fallbackMethod = "instead")
    @Retry(jitter = 0, maxRetries = 1)
    public interface Asking {
        String ask();
    }

    /** Lacks that method; the other policies still apply. */
    public static class WithoutFallback implements Asking {
        private int attempts;

        @Override
        public String ask() {
            return attempts++ == 0 ? Bearing.fail() : "asked";
        }
    }

    @Retry(jitter = 0, maxRetries = 1)
    public interface Fetch {
        String fetch() throws Exception;
    }

    /** Creates lambdas and method references. */
    public static class Making {
        private int attempts;

        public String byLambda(Callable<String> body) throws Exception {
            Fetch fetch = () -> body.call();
            return fetch.fetch();
        }

        public String byLambdaOfThis() throws Exception {
            Fetch fetch = () -> attempts++ == 0 ? Bearing.fail() : "fetched " + attempts;
            return fetch.fetch();
        }

        public Fetch byReference(Callable<String> body) {
            return body::call;
        }

        public Supplier<String> ofOthers() {
            return () -> "any";
        }
    }
}
