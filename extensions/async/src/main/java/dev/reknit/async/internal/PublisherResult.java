package dev.reknit.async.internal;

import java.util.concurrent.Flow;
import org.reactivestreams.FlowAdapters;

/** Guards each subscription to a {@link Flow.Publisher}. */
final class PublisherResult extends StreamAdapter<Flow.Publisher<Object>> {
    PublisherResult() {
        super(Flow.Publisher.class);
    }

    @Override
    public Flow.Publisher<Object> defer(Call<Flow.Publisher<Object>> call) {
        return FlowAdapters.toFlowPublisher(guard(call, FlowAdapters::toPublisher));
    }
}
