package dev.reknit.samples.shop;

import dev.reknit.RateLimit;
import dev.reknit.RateLimitException;
import dev.reknit.workflow.Delivery;
import java.util.Optional;
import java.util.UUID;
import org.springframework.dao.EmptyResultDataAccessException;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.ProblemDetail;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** The HTTP endpoints for customers. */
@RestController
class Counter {
    private final Checkout checkout;
    private final Orders orders;
    private final Parcels parcels;

    Counter(Checkout checkout, Orders orders, Parcels parcels) {
        this.checkout = checkout;
        this.orders = orders;
        this.parcels = parcels;
    }

    /** Places an order. A request that repeats an id gets the receipt of the first request with that id. */
    @PostMapping("/orders/{article}")
    @RateLimit(200)
    Checkout.Receipt order(@PathVariable String article, @RequestParam Optional<String> id) {
        orders.sold(article); // Rejects an unknown article before a run starts.
        return checkout.place(id.orElseGet(() -> UUID.randomUUID().toString()), article);
    }

    /** The webhook of the payment provider. */
    @PostMapping("/payments/{order}")
    Delivery pay(@PathVariable String order, @RequestParam String event, @RequestParam int cents) {
        return parcels.confirm(order, event, cents);
    }

    @GetMapping(path = "/parcels/{order}", produces = MediaType.TEXT_PLAIN_VALUE)
    String parcel(@PathVariable String order) {
        return parcels.state(order);
    }

    @ExceptionHandler(EmptyResultDataAccessException.class)
    ProblemDetail unknown() {
        return ProblemDetail.forStatusAndDetail(HttpStatus.NOT_FOUND, "There is tea and coffee.");
    }

    @ExceptionHandler(RateLimitException.class)
    ProblemDetail crowded() {
        return ProblemDetail.forStatus(HttpStatus.TOO_MANY_REQUESTS);
    }
}
