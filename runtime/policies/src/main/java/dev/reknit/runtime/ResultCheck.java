package dev.reknit.runtime;

import dev.reknit.runtime.internal.TicketTransfer;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The innermost policy of a method whose results are classified. A result that is classified as an answer leaves
 * without a {@link Run}. Any other result is sent to the layers before a policy has counted it as a success.
 */
record ResultCheck(Classification classification, boolean asynchronous) implements Policy, Admission {
    @Override
    public String name() {
        return "Classify";
    }

    @Override
    public Admission admission() {
        return this;
    }

    @Override
    public TicketTransfer transfer() {
        return TicketTransfer.PLAIN;
    }

    @Override
    public Layer around(Run run, long ticket) {
        return () -> Layer.PASS;
    }

    @Override
    public long enter(@Nullable Object self, @Nullable Object key) {
        return 1;
    }

    @Override
    public boolean leave(long ticket, @Nullable Object self, @Nullable Object key) {
        return false;
    }

    @Override
    public boolean leave(long ticket, @Nullable Object self, @Nullable Object key, @Nullable Object result) {
        Object value = asynchronous && result instanceof CompletableFuture<?> done ? done.join() : result;
        return classification.isSuccess(self, value);
    }
}
