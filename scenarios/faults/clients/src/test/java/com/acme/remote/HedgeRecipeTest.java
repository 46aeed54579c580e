package com.acme.remote;

import static org.assertj.core.api.Assertions.assertThat;

import com.acme.remote.CountingServer.Behavior;
import dev.reknit.Classify;
import dev.reknit.Hedge;
import dev.reknit.Idempotent;
import dev.reknit.TimeoutMode;
import dev.reknit.runtime.classify.HttpFailures;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The hedges of {@code docs/reference/http-client.md} return while the first request still hangs, and leak no connection. */
@ReknitTest
@Tag("integration")
class HedgeRecipeTest {
    @Classify(HttpFailures.class)
    @Idempotent
    static class Hedged {
        @Hedge(delay = 100, mode = TimeoutMode.ABANDON)
        Object get(Client client) throws Exception {
            return client.get();
        }

        @Hedge(delay = 100)
        CompletionStage<?> getLater(Client client) {
            return client.getLater();
        }
    }

    @ParameterizedTest
    @EnumSource
    void secondAttempt_endsTheWait(Library library, VirtualTime time) throws Exception {
        for (int kind = library.hasAsynchronousCalls ? 0 : 1; kind < 2; kind++) {
            boolean blocking = kind == 1;
            try (CountingServer server = new CountingServer(Behavior.HANGS_ONCE)) {
                Client client = library.clients.apply(server.uri);
                Future<Object> call = Eventually.call(() -> blocking
                        ? new Hedged().get(client)
                        : new Hedged().getLater(client).toCompletableFuture().get());
                Eventually.holds(() -> {
                    time.advance(Duration.ofMillis(server.executions.get() == 1 ? 100 : 0));
                    return call.isDone();
                });
                ClientMatrixTest.close(call.get());
                assertThat(server.executions).hasValue(2);
            }
            Eventually.idle();
        }
    }
}
