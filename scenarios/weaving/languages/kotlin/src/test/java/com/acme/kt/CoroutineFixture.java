package com.acme.kt;

import static org.assertj.core.api.Assertions.assertThat;

import com.acme.kt.Launcher.Call;
import dev.reknit.runtime.Deadline;
import dev.reknit.runtime.lock.Lease;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.time.Duration;
import kotlin.coroutines.Continuation;
import kotlin.jvm.functions.Function1;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** Runs coroutines on virtual time. The testkit checks after each test that no permit or timer is left. */
@ReknitTest
abstract class CoroutineFixture {
    final Offers offers = new Offers();
    private VirtualTime time;

    @BeforeEach
    void takeTime(VirtualTime virtual) {
        time = virtual;
    }

    @AfterEach
    void threadKeepsNoStateOfAnAttempt() {
        assertThat(Deadline.remaining()).isEmpty();
        assertThat(Lease.tokens()).isEmpty();
    }

    Launcher launcher() {
        return new Launcher((Runnable task) -> time.schedule(0, task));
    }

    Call start(Function1<Continuation<Object>, Object> body) {
        Call call = launcher().start(body);
        pass(0);
        return call;
    }

    Call start(Policy policy, Server server) {
        return start(next -> policy.getCall().invoke(offers, server, next));
    }

    void pass(long millis) {
        time.advance(Duration.ofMillis(millis));
    }

    /** Returns the value or exception of a call after some time, or the string "running". */
    Object after(long millis, Call call) {
        pass(millis);
        return call.getOutcome().getNow("running");
    }
}
