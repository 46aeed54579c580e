package dev.reknit.samples.loadbalancer;

import dev.reknit.Probe;
import java.io.IOException;
import java.net.URI;

/** The interface of a price server. */
interface Prices {
    int price(String item) throws IOException, InterruptedException;

    @Probe(interval = 500, timeout = 1_000, fall = 2, rise = 1)
    URI health();
}
