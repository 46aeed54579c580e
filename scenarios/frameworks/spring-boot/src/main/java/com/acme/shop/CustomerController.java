package com.acme.shop;

import dev.reknit.Retry;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** The endpoints for customers, who earn points with their orders. */
@RestController
class CustomerController {
    private final Orders orders;
    private final Prices prices;
    private final Points points;

    CustomerController(Orders orders, Prices prices, Points points) {
        this.orders = orders;
        this.prices = prices;
        this.points = points;
    }

    /** Places an order, and returns the customer's new total of points. */
    @PostMapping("/customers/{name}/orders/{sku}")
    int order(@PathVariable String name, @PathVariable String sku) {
        place(sku);
        return points.collect(name, prices.cost(sku));
    }

    @Retry(maxRetries = 10, delay = 200, jitter = 0)
    private void place(String sku) {
        orders.place(sku);
    }

    @PostMapping("/customers/{name}")
    void join(@PathVariable String name) {
        points.welcome(name);
    }

    @GetMapping("/customers/{name}/points")
    int points(@PathVariable String name) {
        return points.of(name);
    }
}
