package dev.reknit.scenarios.policies;

import dev.reknit.Retry;
import dev.reknit.scenarios.Script;
import java.util.concurrent.CompletableFuture;

/** A retry on another thread, which reads a scoped value of a class without policies. */
public final class ScopedUser {
    private final Script script = Script.failing(1);

    /** Has no policy. */
    public static final class Request {
        /** The caller. */
        public static final ScopedValue<String> USER = ScopedValue.newInstance();

        private Request() {}
    }

    /** Returns the user that the second attempt sees. */
    @Retry(delay = 1, jitter = 0)
    public CompletableFuture<String> load() {
        script.attempt();
        return CompletableFuture.completedFuture(Request.USER.orElse("nobody"));
    }
}
