package dev.reknit.weaver.select;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.weaver.check.Problem;
import jakarta.transaction.Transactional;
import org.junit.jupiter.api.Test;

/** Only {@code @Atomic} undoes its changes if the commit of its transaction fails. */
class StateInTransactionsTest {
    static class Shop {
        private int sold;

        @Transactional
        @Checkpointed
        void sell() {
            sold++;
        }

        @Transactional
        @Atomic
        void sellAtomically() {
            sold++;
        }
    }

    @Test
    void checkpointedMethod_isRefused_andAtomicOneAccepted() {
        assertThat(UndeclaredIdempotencyTest.problems(Shop.class))
                .singleElement()
                .extracting(Problem::line)
                .asString()
                .contains("sell()", "write @Atomic in its place");
    }
}
