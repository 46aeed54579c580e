package dev.reknit.async.internal;

import kotlinx.coroutines.flow.Flow;

/** Guards each collection of a Kotlin {@link Flow}. */
final class KotlinFlowResult extends Adapter.OfStream<Flow<Object>> {
    KotlinFlowResult() {
        super(Flow.class);
    }

    @Override
    public Flow<Object> defer(Call<Flow<Object>> call) {
        return (collector, continuation) -> new FlowCollection(this, collector, continuation).collect(call);
    }
}
