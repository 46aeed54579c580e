package dev.reknit.testkit;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Hedge;
import dev.reknit.Timeout;
import dev.reknit.runtime.Guard;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each attempt of a hedged call has its own faults. */
@ReknitTest
class HedgedChaosTest {
    private final Guard guard = Guard.of(
            HedgedChaosTest.class, "price", policy(Hedge.class).with(Hedge::delay, 100L), policy(Timeout.class));

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void firstAttemptHangs_secondWins(boolean staged, Chaos chaos, VirtualTime time) throws Exception {
        chaos.in(HedgedChaosTest.class, "price").first(1).hang();
        int price = staged ? time.await(guard.stage(() -> CompletableFuture.completedFuture(7))) : guard.call(() -> 7);
        assertThat(price).isEqualTo(7);
        assertThat(chaos.struck()).isOne();
    }
}
