package dev.reknit.runtime.durable.registry;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Lets one virtual thread prepare a class for its first use, while a burst of others waits. Thread-safe. */
final class FirstUses {
    /** The wait is limited, since a waiting thread may be initializing the class, or hold a monitor that is needed. */
    private static final long MAX_WAIT_SECONDS = 3;

    private final Map<Class<?>, Running> running = new ConcurrentHashMap<>();

    private record Running(Thread thread, CountDownLatch ended) {}

    /** Returns the result of a preparation, which must be cheap once it has succeeded on any thread. */
    <T> T prepare(Class<?> type, Supplier<T> preparation) {
        Running own = new Running(Thread.currentThread(), new CountDownLatch(1));
        Running other = running.putIfAbsent(type, own);
        try {
            if (other != null && other.thread != own.thread) {
                boolean _ = other.ended.await(MAX_WAIT_SECONDS, TimeUnit.SECONDS);
            }
        } catch (InterruptedException kept) {
            Thread.currentThread().interrupt();
        }
        try {
            return preparation.get();
        } finally {
            running.remove(type, own);
            own.ended.countDown();
        }
    }
}
