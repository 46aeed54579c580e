package dev.reknit.samples.shop;

import dev.reknit.RateLimit;
import dev.reknit.RateLimitException;
import java.util.Optional;
import java.util.UUID;
import org.springframework.dao.EmptyResultDataAccessException;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** What customers can ask for. */
@RestController
class Counter {
    private final Checkout checkout;
    private final Orders orders;

    Counter(Checkout checkout, Orders orders) {
        this.checkout = checkout;
        this.orders = orders;
    }

    /** A request that repeats an id gets the first receipt. */
    @PostMapping("/orders/{article}")
    @RateLimit(200)
    Checkout.Receipt order(@PathVariable String article, @RequestParam Optional<String> id) {
        orders.sold(article); // Rejects an unknown article before a run starts.
        return checkout.place(id.orElseGet(() -> UUID.randomUUID().toString()), article);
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
