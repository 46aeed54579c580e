package com.acme.remote;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Classify;
import dev.reknit.Idempotent;
import dev.reknit.Retry;
import dev.reknit.launcher.ChildJvm;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * An enclosing retry learns whether a non-idempotent call was executed, even if that is the first such call of the
 * process and so starts after the enclosing call has begun.
 */
@Tag("integration")
class FirstMarkTest {
    static final class Program {
        private static final AtomicInteger CHARGES = new AtomicInteger();
        private static final CompletableFuture<String> REFUSED = new CompletableFuture<>();

        @Idempotent(false)
        @Classify(connectsOnce = true)
        static CompletableFuture<String> charge(CompletableFuture<String> response) {
            CHARGES.incrementAndGet();
            return response;
        }

        @Retry(jitter = 0)
        static void failAfter(boolean charges) throws IOException {
            if (charges) {
                charge(CompletableFuture.completedFuture("paid"));
                throw new IOException();
            }
        }

        @Retry(jitter = 0)
        static CompletableFuture<String> refusedLater() {
            return charge(REFUSED.isDone() ? CompletableFuture.completedFuture("paid") : REFUSED);
        }

        public static void main(String[] arguments) {
            try {
                failAfter(false);
                failAfter(arguments[0].equals("executed"));
                CompletableFuture<String> result = refusedLater();
                REFUSED.completeExceptionally(new ConnectException());
                System.out.print(result.join());
            } catch (IOException failure) {
                System.out.print("failed");
            }
            System.out.print(" after " + CHARGES);
        }
    }

    @ParameterizedTest
    @CsvSource({"executed,failed after 1", "refused,paid after 2"})
    void enclosingCall_learnsOfIt(String outcome, String expected) throws Exception {
        Process program = ChildJvm.java()
                .main(Program.class, outcome)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        assertThat(new String(program.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .isEqualTo(expected);
    }
}
