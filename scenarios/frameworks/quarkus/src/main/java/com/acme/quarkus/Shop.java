package com.acme.quarkus;

import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;

/** Calls the guarded bean from the event loop, and from a worker thread. */
@Path("/{user}")
public class Shop {
    private final Prices prices;
    private final Customer customer;

    Shop(Prices prices, Customer customer) {
        this.prices = prices;
        this.customer = customer;
    }

    @GET
    @Path("uni")
    public Uni<String> uni(@PathParam("user") String user) {
        customer.logIn(user);
        return prices.price();
    }

    @GET
    @Path("multi")
    public Uni<String> multi(@PathParam("user") String user) {
        customer.logIn(user);
        return prices.offers().collect().last();
    }

    @GET
    @Path("blocking")
    public String blocking(@PathParam("user") String user) {
        customer.logIn(user);
        return prices.price().await().indefinitely();
    }
}
