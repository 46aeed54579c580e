package dev.reknit.samples.shop;

import dev.reknit.Bulkhead;
import dev.reknit.CircuitBreaker;
import dev.reknit.CircuitBreakerOpenException;
import dev.reknit.Fallback;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.service.annotation.GetExchange;

/**
 * The HTTP client interface of the supplier. Spring generates the client; the settings of its policies are in
 * {@code application.yml}.
 */
interface Supplier {
    /** Returns the price of an article in cents. */
    @GetExchange("/prices/{article}")
    @Fallback(ListPrices.class)
    @Retry(abortOn = CircuitBreakerOpenException.class)
    @CircuitBreaker(name = "supplier")
    @Timeout
    @Bulkhead
    int price(@PathVariable String article);
}
