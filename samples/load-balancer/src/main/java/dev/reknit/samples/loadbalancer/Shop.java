package dev.reknit.samples.loadbalancer;

import dev.reknit.Idempotent;
import dev.reknit.Redundant;
import dev.reknit.Strategy;
import java.io.IOException;
import java.util.List;

/** The client. It makes plain calls, and contains no code that handles server failures. */
final class Shop {
    private final List<? extends Prices> servers;

    @Redundant(from = "servers", timeout = 2_000, ejectAfter = 2, ejectionTime = 1_000, maxEjectionTime = 2_000)
    @SuppressWarnings("NullAway.Init") // filled by Reknit
    @Idempotent
    private Prices first;

    @Redundant(
            from = "servers",
            strategy = Strategy.VOTE,
            delay = 1_000,
            timeout = 10_000,
            ejectAfter = 2,
            ejectionTime = 1_000,
            maxEjectionTime = 2_000)
    @SuppressWarnings("NullAway.Init") // filled by Reknit
    private Prices majority;

    Shop(List<? extends Prices> servers) {
        this.servers = servers;
    }

    int ask(Strategy strategy, String item) throws IOException, InterruptedException {
        return (strategy == Strategy.VOTE ? majority : first).price(item);
    }
}
