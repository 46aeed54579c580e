package dev.reknit.samples.shop;

import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.workflow.Delivery;
import dev.reknit.workflow.Workflows;
import java.time.Duration;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Service;

/** Ships an order once its payment is confirmed. A parcel that is not paid in full and in time is unpacked. */
@Service
class Parcels {
    private static final String WORKFLOW = "Parcels.ship";
    private static final String PAYMENT = "payment";
    private static final Duration PAYMENT_TERM = Duration.ofMinutes(2);

    private final JdbcClient database;

    record Payment(int cents) {}

    /** Fails a run, which unpacks its parcel. Any other exception blocks the run until it is fixed. */
    static final class Unpaid extends RuntimeException {
        private static final long serialVersionUID = 1;

        Unpaid(String message) {
            super(message);
        }
    }

    Parcels(JdbcClient database) {
        this.database = database;
    }

    /**
     * Ships an order once it is paid. While waiting for the payment, the workflow run holds no thread and survives
     * restarts.
     */
    @Workflow(name = WORKFLOW, keep = "1h", failOn = Unpaid.class)
    void ship(@Key String order, int cents) {
        pack(order);
        Payment payment = Workflows.receive(PAYMENT, Payment.class, PAYMENT_TERM)
                .orElseThrow(() -> new Unpaid("no payment within " + PAYMENT_TERM.toMinutes() + " minutes"));
        if (payment.cents() < cents) {
            throw new Unpaid("paid " + payment.cents() + " of " + cents + " cents");
        }
        dispatch(order);
    }

    /**
     * Sends a payment confirmation to the workflow run of an order. The confirmation may arrive before the run waits
     * for it, and the payment provider may repeat its event.
     */
    Delivery confirm(String order, String event, int cents) {
        return Workflows.send(WORKFLOW, order, PAYMENT, new Payment(cents), event);
    }

    String state(String order) {
        return database.sql("select state from parcel where id = ?")
                .param(order)
                .query(String.class)
                .optional()
                .orElse("unknown");
    }

    @Step(undo = "unpack")
    private void pack(String order) {
        setState(order, "awaiting payment");
    }

    private void unpack(String order, boolean returned) {
        setState(order, "unpacked");
    }

    @Step
    private void dispatch(String order) {
        setState(order, "shipped");
    }

    private void setState(String order, String state) {
        database.sql("insert into parcel values (?, ?) on conflict (id) do update set state = excluded.state")
                .params(order, state)
                .update();
    }
}
