package com.acme;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Work that runs on each subscription, as in a reactive library. */
public final class Lazy<T> {
    private final Supplier<CompletableFuture<T>> work;

    public Lazy(Supplier<CompletableFuture<T>> work) {
        this.work = work;
    }

    public CompletableFuture<T> begin() {
        return work.get();
    }
}
