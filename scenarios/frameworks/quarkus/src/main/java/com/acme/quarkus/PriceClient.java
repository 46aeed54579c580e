package com.acme.quarkus;

import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.QueryParam;
import org.eclipse.microprofile.rest.client.inject.RegisterRestClient;

/** The remote service. */
@RegisterRestClient(configKey = "prices")
@Path("/price")
public interface PriceClient {
    @GET
    Uni<String> price(@QueryParam("customer") String customer);
}
