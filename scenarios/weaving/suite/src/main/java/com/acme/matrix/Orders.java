package com.acme.matrix;

import dev.reknit.Retry;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;

/** Methods that call one another, all guarded by one class-level annotation. */
@Retry(maxRetries = 3, jitter = 0)
public class Orders {
    /** Calls a guarded method that in turn calls another guarded method. */
    public String place(Callable<String> body) throws Exception {
        return check(body);
    }

    public String check(Callable<String> body) throws Exception {
        return load(body);
    }

    public String load(Callable<String> body) throws Exception {
        return body.call();
    }

    /** Wraps the failure of a nested guarded call in a new exception. */
    public String wrap(Callable<String> body) {
        try {
            return load(body);
        } catch (Exception failure) {
            throw new IllegalStateException("wrapped", failure);
        }
    }

    /** Calls itself. */
    public String down(int levels, Callable<String> body) throws Exception {
        return levels == 0 ? body.call() : down(levels - 1, body);
    }

    /** Catches the failure of a nested guarded call, and then runs a second body that can fail too. */
    public String tryFirst(Callable<String> first, Callable<String> then) throws Exception {
        try {
            return load(first);
        } catch (Exception failure) {
            return then.call();
        }
    }

    /** Returns a stage that depends on the stage of another guarded method. */
    public CompletionStage<String> placeLater(Callable<CompletionStage<String>> body) throws Exception {
        return loadLater(body).thenApply(each -> "placed " + each);
    }

    public CompletionStage<String> loadLater(Callable<CompletionStage<String>> body) throws Exception {
        return body.call();
    }
}
