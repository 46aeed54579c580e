package dev.reknit.workflow;

import dev.reknit.Atomic;
import dev.reknit.Fallback;
import dev.reknit.Key;
import dev.reknit.Retry;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.runtime.store.StoreException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/** Workflows whose code a test can replace, and steps that log their calls. */
class Script {
    final List<String> calls = new CopyOnWriteArrayList<>();
    final Set<String> keys = ConcurrentHashMap.newKeySet();
    volatile Callable<Object> code = () -> null;
    volatile Runnable inUndo = () -> {};

    @Workflow(name = "script", keep = "24h")
    Object run(@Key String key, long amount) throws Exception {
        return code.call();
    }

    @Workflow(
            name = "saga",
            failOn = {
                IOException.class,
                IllegalStateException.class,
                IllegalArgumentException.class,
                StoreException.class,
                Family.SoldOut.class
            })
    Object saga(@Key String key, long amount) throws Exception {
        return code.call();
    }

    @Workflow(
            name = "nap",
            failOn = {})
    String nap(@Key String key) {
        pay("before");
        Workflows.sleep(Duration.ofHours(1));
        return pay("after");
    }

    @Workflow(name = "doze")
    int doze(@Key String key) {
        Workflows.sleep(Duration.ofHours(1));
        return System.identityHashCode(Thread.currentThread());
    }

    @Workflow(name = "tidy")
    void tidy() {
        try {
            Workflows.sleep(Duration.ofHours(1));
        } finally {
            calls.add("finally");
        }
    }

    @Workflow(name = "call")
    @Step
    @Retry(maxRetries = 4, delay = 3_600_000, jitter = 0)
    void call(@Key String key) throws IOException {
        log("attempt");
        throw new IOException("busy");
    }

    @Workflow
    @Step
    @Retry(maxRetries = 2, delay = 60_000)
    @Fallback(fallbackMethod = "apologize")
    String deliver() throws IOException {
        log("attempt");
        throw new IOException("busy");
    }

    String apologize() {
        log("fallback");
        return "sorry";
    }

    @Workflow(
            name = "inputs",
            failOn = {})
    String inputs(@Key String key) {
        return pay(UUID.randomUUID() + " " + Math.random() + " " + System.nanoTime()) + twice(secret());
    }

    @Step(undo = "refund")
    String pay(Object payee) {
        log("pay " + payee);
        return "paid " + payee;
    }

    void refund(Object payee, Optional<String> result) {
        inUndo.run();
        log("refund " + result.orElse("unknown"));
    }

    @Step(undo = "revert")
    Object act(Callable<Object> action) throws Exception {
        log("act");
        return action.call();
    }

    void revert(Callable<Object> action, Optional<Object> result) {
        log("revert " + result.orElse("unknown"));
    }

    @Step
    List<Parcel> pack(List<String> articles) {
        Parcel parcel = new Parcel();
        parcel.articles.add(articles.remove(0));
        return List.of(parcel);
    }

    @Step
    private int secret() {
        return 21;
    }

    @Step
    static int twice(int number) {
        return 2 * number;
    }

    @Step
    @Atomic(lockTimeout = 500)
    static boolean commit(Runnable work) {
        work.run();
        return true;
    }

    @Atomic
    static <T> T atomically(Supplier<T> work) {
        return work.get();
    }

    private void log(String call) {
        calls.add(call);
        keys.add(Workflows.stepKey());
    }
}
