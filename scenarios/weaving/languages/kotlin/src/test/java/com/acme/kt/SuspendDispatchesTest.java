package com.acme.kt;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Queue;
import kotlin.coroutines.Continuation;
import kotlin.jvm.functions.Function1;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** How often a successful call waits in the queue of its dispatcher. */
class SuspendDispatchesTest extends CoroutineFixture {

    private static int dispatches(Function1<Continuation<Object>, Object> body) {
        Queue<Runnable> queue = new ArrayDeque<>();
        Launcher.Call call = new Launcher((Runnable task) -> queue.add(task)).start(body);
        int count = 0;
        for (; !queue.isEmpty(); count++) {
            queue.remove().run();
        }
        assertThat(call.getOutcome().getNow("running")).isEqualTo("tea");
        return count;
    }

    @ParameterizedTest
    @EnumSource
    void callThatDoesNotSuspend_addsNoDispatch(Policy policy) {
        assertThat(dispatches(next -> policy.getCall().invoke(offers, new Server("tea at once"), next)))
                .isEqualTo(dispatches(next -> new Server("tea at once").answer(next)));
    }

    @ParameterizedTest
    @EnumSource
    void callThatSuspends_addsAtMostOne(Policy policy) {
        assertThat(dispatches(next -> policy.getCall().invoke(offers, new Server("tea"), next)))
                .isLessThanOrEqualTo(dispatches(next -> new Server("tea").answer(next)) + 1);
    }
}
