package com.acme;

import java.util.concurrent.Executor;
import java.util.concurrent.Future;

/** A custom future interface with additional methods. */
public interface Promise<T> extends Future<T> {
    void addListener(Runnable listener, Executor executor);
}
