package dev.reknit.samples.booking;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.spring.test.AutoConfigureReknit;
import dev.reknit.workflow.Workflows;
import dev.reknit.workflow.testing.WorkflowCrashes;
import java.io.IOException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

@SpringBootTest
@AutoConfigureReknit
class BookingsTest {
    @AutoClose
    static FakeProvider provider;

    @DynamicPropertySource
    static void startProvider(DynamicPropertyRegistry properties) throws IOException {
        provider = new FakeProvider(0);
        properties.add("booking.providers", provider::url);
    }

    @Test
    void seatIsTaken_onlyTheChargedCardIsRefunded(@Autowired Bookings bookings) {
        Checkpoints.get(Seat.class, "A1").sellTo("bob");
        Workflows.send("booking", "ann", "card", "5500");
        Workflows.send("booking", "ann", "card", "4100");

        assertThatThrownBy(() -> WorkflowCrashes.atEachRecord(() -> {
                    bookings.book("ann", "A1");
                    return null;
                }))
                .hasMessage("A1 is taken");

        assertThat(provider.ledger()).containsExactly("declined 5500", "charged 4100", "refunded 4100");
    }
}
