package dev.reknit.scenarios.methods;

import dev.reknit.Retry;
import dev.reknit.scenarios.Script;

/** A generic superclass. The compiler generates bridge methods for the overrides in its subclasses. */
public abstract class Source<T> {
    public abstract T next(T after, Script script);

    public Object any(Script script) {
        return "parent";
    }

    /** Binds the type parameter: {@code next} gets a bridge. */
    public static class Names extends Source<String> {
        @Override
        @Retry(maxRetries = 2, jitter = 0)
        public String next(String after, Script script) {
            return after + script.attempt();
        }

        /** Has a covariant return type, which also requires a bridge method. */
        @Override
        @Retry(maxRetries = 2, jitter = 0)
        public String any(Script script) {
            return "child" + script.attempt();
        }
    }

    /** A subclass that is itself generic. */
    public static class Doubles<N extends Number & Comparable<N>> extends Source<N> {
        @Override
        @Retry(maxRetries = 2, jitter = 0)
        public N next(N after, Script script) {
            script.attempt();
            return after;
        }
    }
}
