package com.acme;

import dev.reknit.runtime.DeferredResult;

/** Guards the deferred work, and not only the call that returns it. */
public final class LazyResults implements DeferredResult<Lazy<Object>> {
    @Override
    public Class<?> type() {
        return Lazy.class;
    }

    @Override
    public Lazy<Object> defer(Call<Lazy<Object>> call) {
        return new Lazy<>(() -> call.make(Lazy::begin));
    }
}
