package dev.reknit.scenarios.policies;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.scenarios.BeforeLoading;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A scoped value needs no declaration. */
@ReknitTest
class ScopedUserTest {
    @Test
    @BeforeLoading(BeforeLoading.STAGE)
    void retryAfterTheScope_seesTheValue(VirtualTime time) throws Exception {
        CompletableFuture<String> result =
                ScopedValue.where(ScopedUser.Request.USER, "ann").call(new ScopedUser()::load);

        assertThat(time.await(result)).isEqualTo("ann");
    }
}
