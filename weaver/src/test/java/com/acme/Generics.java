package com.acme;

import java.util.Optional;

/** Generic types whose variables are bound by subtypes. */
public final class Generics {
    private Generics() {}

    /** A fallback method. */
    public interface Answers<K extends Comparable<K>, V> {
        default V absent(K key, RuntimeException failure) {
            return null;
        }

        default Optional<V> none(K key) {
            return Optional.empty();
        }
    }

    /** Two levels of type variables. */
    public abstract static class Base<T> extends Root<T, Integer> {}

    /** Has a method for subclasses. */
    public abstract static class Root<A, B> {
        protected A spare(B key) {
            return null;
        }
    }
}
