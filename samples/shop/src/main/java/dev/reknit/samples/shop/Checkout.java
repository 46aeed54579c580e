package dev.reknit.samples.shop;

import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.workflow.Workflows;
import org.springframework.stereotype.Service;

/**
 * Places orders. If a crash interrupts an order, the next start of the shop completes it at the price that was quoted.
 */
@Service
class Checkout {
    private final Supplier supplier;
    private final Orders orders;
    private final Visits visits;
    private final Parcels parcels;

    record Receipt(long visit, String article, int cents, int sold) {}

    Checkout(Supplier supplier, Orders orders, Visits visits, Parcels parcels) {
        this.supplier = supplier;
        this.orders = orders;
        this.visits = visits;
        this.parcels = parcels;
    }

    @Workflow(keep = "1h")
    Receipt place(@Key String order, String article) {
        int cents = quote(article);
        long visit = visits.next();
        int sold = sell(article, cents);
        requestShipment(order, cents);
        return new Receipt(visit, article, cents, sold);
    }

    /**
     * Starts a separate workflow run that waits for the payment, so that the customer gets the receipt at once. The
     * order is the key of that run, which makes this step idempotent.
     */
    @Step
    private void requestShipment(String order, int cents) {
        Workflows.start(() -> parcels.ship(order, cents));
    }

    @Step
    private int quote(String article) {
        return supplier.price(article);
    }

    /** A crash can repeat this step, so the database recognizes the sale by the step's key. */
    @Step
    private int sell(String article, int cents) {
        return orders.place(Workflows.stepKey(), article, cents);
    }
}
