package dev.reknit.async.internal;

import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.RedisCommandInterruptedException;
import io.lettuce.core.RedisFuture;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Guards a {@link RedisFuture}. The call starts at once, and cancelling the result cancels the running command. */
final class RedisFutureResult extends Adapter<RedisFuture<Object>> {
    RedisFutureResult() {
        super(RedisFuture.class);
    }

    @Override
    public RedisFuture<Object> defer(Call<RedisFuture<Object>> call) {
        CompletableFuture<@Nullable Object> outcome = call.make(command -> command);
        Result result = new Result();
        var unused = outcome.whenComplete(result::end);
        // The caller may end the result first, by cancelling or completing it.
        unused = result.whenComplete((value, failure) -> outcome.cancel(true));
        return result;
    }

    /** The future that the caller holds. */
    private static final class Result extends CompletableFuture<Object> implements RedisFuture<Object> {
        private volatile @Nullable String error;

        void end(@Nullable Object value, @Nullable Throwable failure) {
            if (failure == null) {
                complete(value);
            } else {
                error = failure instanceof RedisCommandExecutionException ? failure.getMessage() : null;
                completeExceptionally(failure);
            }
        }

        /** Returns the server's error if the call has failed with one, and otherwise null. */
        @Override
        public @Nullable String getError() {
            return error;
        }

        /** Waits as Lettuce's own futures do, which report an interrupt by an unchecked exception. */
        @Override
        public boolean await(long timeout, TimeUnit unit) {
            try {
                get(timeout, unit);
            } catch (ExecutionException | TimeoutException failedOrPending) {
                return failedOrPending instanceof ExecutionException;
            } catch (InterruptedException stop) {
                Thread.currentThread().interrupt();
                throw new RedisCommandInterruptedException(stop);
            }
            return true;
        }
    }
}
