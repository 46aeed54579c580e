package dev.reknit.scenarios.policies;

import dev.reknit.BackedUp;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;

/** Changes a file. */
public final class Filed {
    public static final String FILE = "target/filed.txt";

    @BackedUp(FILE)
    public <T> T now(Callable<T> body) throws Exception {
        return body.call();
    }

    @BackedUp(FILE)
    public static <T> CompletionStage<T> later(CompletionStage<T> work) {
        return work;
    }
}
