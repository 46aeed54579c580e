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

/** Keep the shop busy, so that there is something to see; {@code --shop.customers=false} sends them home. */
@Component
@ConditionalOnProperty(name = "shop.customers", matchIfMissing = true)
class Customers {
    private static final Logger LOG = LoggerFactory.getLogger(Customers.class);

    private final RestClient client = RestClient.create();
    private final ConfigurableEnvironment environment;

    Customers(ConfigurableEnvironment environment) {
        this.environment = environment;
    }

    /** Two at a time, who want the same. One in twenty pays too little, and one not at all. */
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
