package com.acme;

import java.util.Optional;

/** Provides fallback methods whose types its subclasses bind. */
public abstract class Repository<T, K> {
    protected Optional<T> absent(K id, IllegalStateException failure) {
        return Optional.empty();
    }

    protected T spare(K[] ids) {
        return null;
    }

    protected boolean isStale(T found) {
        return found == null;
    }
}
