package dev.reknit.samples.booking;

import dev.reknit.Idempotent;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import dev.reknit.Step;
import dev.reknit.Strategy;
import dev.reknit.workflow.Workflows;
import java.util.List;
import java.util.Optional;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.stereotype.Service;
import org.springframework.web.client.RestClient;

@Service
class Payments {
    interface Provider {
        /** Returns the provider's URL if it is up, and throws otherwise. */
        @Idempotent
        String reach();
    }

    private final RestClient http;
    private final List<Provider> providers;

    @Redundant(from = "providers", strategy = Strategy.FAILOVER)
    private Provider pool;

    Payments(RestClient.Builder builder, @Value("${booking.providers}") List<String> urls) {
        http = builder.build();
        providers = urls.stream().<Provider>map(url -> () -> reach(url)).toList();
    }

    @Step
    @Retry(maxRetries = 900, delay = 2_000)
    String choose() {
        return pool.reach();
    }

    /** Returns false if the card is declined. */
    @Step(undo = "refund")
    @Idempotent
    @Retry(maxRetries = 900, delay = 2_000)
    boolean charge(String provider, String card, int cents) {
        return requestCharge(provider, card, cents);
    }

    @Idempotent
    @Retry(maxRetries = 900, delay = 2_000)
    void refund(String provider, String card, int cents, Optional<Boolean> charged) {
        // Without an outcome, the answer may have been lost. The same request returns it.
        if (charged.orElseGet(() -> requestCharge(provider, card, cents))) {
            http.put()
                    .uri(provider + "/refunds/{key}", Workflows.stepKey())
                    .retrieve()
                    .toBodilessEntity();
        }
    }

    private boolean requestCharge(String provider, String card, int cents) {
        return http.put()
                .uri(provider + "/charges/{key}?card={card}&cents={cents}", Workflows.stepKey(), card, cents)
                .retrieve()
                .requiredBody(Boolean.class);
    }

    private String reach(String provider) {
        http.get().uri(provider + "/health").retrieve().toBodilessEntity();
        return provider;
    }
}
