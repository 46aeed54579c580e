package dev.reknit.samples.shop;

import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestClientException;

/** Simulates customers, so that the shop has traffic to observe. {@code --shop.customers=false} disables them. */
@Component
@ConditionalOnProperty(name = "shop.customers", matchIfMissing = true)
class Customers {
    private static final Logger LOG = LoggerFactory.getLogger(Customers.class);

    private final RestClient client = RestClient.create();
    private final ConfigurableEnvironment environment;

    Customers(ConfigurableEnvironment environment) {
        this.environment = environment;
    }

    /**
     * Simulates one customer. Two run at a time and order the same article. One customer in twenty pays too little, and
     * one in twenty does not pay.
     */
    @Scheduled(fixedRate = 1_000)
    @Scheduled(fixedRate = 1_000)
    void visit() {
        String shop = "http://127.0.0.1:" + environment.getProperty("local.server.port");
        try {
            String order = UUID.randomUUID().toString();
            client.post().uri(shop + "/orders/tea?id=" + order).retrieve().toBodilessEntity();
            int kind = ThreadLocalRandom.current().nextInt(20);
            if (kind > 0) {
                String payment = "/payments/" + order + "?event=1&cents=" + (kind == 1 ? 100 : 500);
                client.post().uri(shop + payment).retrieve().toBodilessEntity();
            }
            client.get().uri(shop + "/delivery/tea").retrieve().toBodilessEntity();
        } catch (RestClientException failure) {
            LOG.error("A customer was not served: {}", failure.getMessage());
        }
    }
}
