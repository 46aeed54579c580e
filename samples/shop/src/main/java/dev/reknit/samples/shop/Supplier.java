package dev.reknit.samples.shop;

import dev.reknit.Fallback;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.service.annotation.GetExchange;

/**
 * The HTTP client interface of the supplier. Spring generates the client, and {@code reknit.http} in
 * {@code application.yml} guards its requests.
 */
interface Supplier {
    /** Returns the price of an article in cents. */
    @GetExchange("/prices/{article}")
    @Fallback(ListPrices.class)
    int price(@PathVariable String article);
}
