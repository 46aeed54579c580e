package dev.reknit.async.internal;

import kotlin.coroutines.CoroutineContext;
import kotlinx.coroutines.Job;
import kotlinx.coroutines.channels.BufferOverflow;
import kotlinx.coroutines.flow.Flow;
import kotlinx.coroutines.flow.FlowKt;
import kotlinx.coroutines.reactive.ReactiveFlowKt;

/**
 * Guards each collection of a Kotlin {@link Flow}. An attempt is a coroutine with the collector's context and a job of
 * its own. It produces an element only when the collector has finished with the previous one.
 */
final class KotlinFlowResult extends StreamAdapter<Flow<Object>> {
    /** Stands in for a null element, which a publisher cannot emit. */
    private static final Object NULL = new Object();

    KotlinFlowResult() {
        super(Flow.class);
    }

    @Override
    public Flow<Object> defer(Call<Flow<Object>> call) {
        return (collector, continuation) -> {
            CoroutineContext context = continuation.getContext().minusKey(Job.Key);
            Flow<Object> guarded = ReactiveFlowKt.asFlow(
                    guard(call, attempt -> ReactiveFlowKt.asPublisher(withoutNulls(attempt), context)));
            return FlowKt.buffer(guarded, /* capacity= */ 0, BufferOverflow.SUSPEND)
                    .collect((element, next) -> collector.emit(element == NULL ? null : element, next), continuation);
        };
    }

    private static Flow<Object> withoutNulls(Flow<Object> attempt) {
        return (collector, continuation) -> attempt.collect(
                (element, next) -> collector.emit(element == null ? NULL : element, next), continuation);
    }
}
