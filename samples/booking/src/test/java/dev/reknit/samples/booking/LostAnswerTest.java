package dev.reknit.samples.booking;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.Reknit;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.WorkflowRun;
import dev.reknit.workflow.Workflows;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.web.client.RestClient;

/** The answers to a charge are lost until its retries end, and an operator then cancels the booking. */
@ReknitTest
class LostAnswerTest {
    private volatile boolean losesAnswers = true;

    @ParameterizedTest
    @CsvSource({"4100, charged 4100;refunded 4100", "5500, declined 5500"})
    void bookingIsCancelled_onlyAChargeIsRefunded(String card, String ledger, VirtualTime time) throws Exception {
        Reknit.configuration().set("Retry/maxRetries", "2");
        try (FakeProvider provider = new FakeProvider(0)) {
            Bookings bookings = new Bookings(new Payments(client(), List.of(provider.url())));
            try (var serving = Workflows.serve(bookings)) {
                Workflows.send("booking", "ann", "card", card);
                WorkflowRun run = Workflows.start(() -> bookings.book("ann", "A1"));
                advanceUntil(RunState.BLOCKED, run, time);

                losesAnswers = false;
                run.cancel();
                advanceUntil(RunState.CANCELLED, run, time);
            }

            assertThat(provider.ledger()).containsExactly(ledger.split(";"));
        }
    }

    private RestClient.Builder client() {
        return RestClient.builder().requestInterceptor((request, body, execution) -> {
            ClientHttpResponse response = execution.execute(request, body);
            if (losesAnswers && request.getURI().getPath().startsWith("/charges/")) {
                response.close();
                throw new IOException("the answer is lost");
            }
            return response;
        });
    }

    private static void advanceUntil(RunState state, WorkflowRun run, VirtualTime time) {
        Awaitility.await().pollInSameThread().atMost(Duration.ofMinutes(3)).until(() -> {
            time.advance(Duration.ofMinutes(1));
            return run.state() == state;
        });
    }
}
