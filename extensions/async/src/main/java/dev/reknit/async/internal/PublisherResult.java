package dev.reknit.async.internal;

import dev.reknit.runtime.GuardedStream;
import java.util.concurrent.Flow;

/** Guards each subscription to a {@link Flow.Publisher}. */
final class PublisherResult extends Adapter.OfStream<Flow.Publisher<Object>> {
    PublisherResult() {
        super(Flow.Publisher.class);
    }

    @Override
    public Flow.Publisher<Object> defer(Call<Flow.Publisher<Object>> call) {
        return GuardedStream.of(this, call, attempt -> attempt);
    }
}
