package dev.reknit.samples.booking;

import dev.reknit.Atomic;
import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.workflow.Workflows;
import java.time.Duration;
import org.springframework.stereotype.Service;

@Service
class Bookings {
    private static final int PRICE_CENTS = 4_500;

    private final Payments payments;

    Bookings(Payments payments) {
        this.payments = payments;
    }

    @Workflow(name = "booking", failOn = Refused.class)
    void book(@Key String id, String seat) {
        while (!pay()) {
            Workflows.reply("card", "declined");
        }
        sell(id, seat);
        Workflows.reply("card", "booked");
    }

    private boolean pay() {
        String card = Workflows.receive("card", String.class, Duration.ofHours(1))
                .orElseThrow(() -> new Refused("not paid in time"));
        return payments.charge(payments.choose(), card, PRICE_CENTS);
    }

    @Step
    @Atomic
    void sell(String id, String number) {
        Seat seat = Checkpoints.get(Seat.class, number);
        if (!seat.isFree()) {
            throw new Refused(number + " is taken");
        }
        seat.sellTo(id);
    }

    static class Refused extends RuntimeException {
        private static final long serialVersionUID = 1;

        Refused(String message) {
            super(message);
        }
    }
}
