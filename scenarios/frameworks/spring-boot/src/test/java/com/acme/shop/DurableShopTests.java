package com.acme.shop;

import static org.assertj.core.api.Assertions.assertThat;

import com.acme.shop.Application.Answer;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The state that a durable component keeps if Reknit's weaver has woven its class. */
abstract class DurableShopTests extends GuardedShopTests {
    DurableShopTests(Way way) {
        super(way);
    }

    @Test
    void applicationThatIsKilled_comesBackWithItsPoints() throws Exception {
        try (Application killed = start("killed")) {
            killed.failing("collect", 2);
            assertThat(killed.post("/customers/ann/orders/lamp")).isEqualTo(new Answer(200, "4"));
            killed.failing("collect", 3);
            assertThat(killed.post("/customers/ann/orders/lamp").status()).isEqualTo(502);
            killed.kill();
        }
        try (Application back = start("killed")) {
            assertThat(back.get("/customers/ann/points")).isEqualTo(new Answer(200, "4"));
            assertThat(back.post("/customers/ann/orders/stool")).isEqualTo(new Answer(200, "9"));
        }
    }

    @Test
    void applicationThatIsToEnd_keepsThePointsOfTheLastRequest() throws Exception {
        try (Application ending = start("ended")) {
            ending.failing("order", 5);
            CompletableFuture<Answer> order = ending.send("POST", "/customers/ann/orders/lamp");
            Waiting.until(() -> ending.calls("order") > 0);
            ending.end().join();
            assertThat(order.join()).isEqualTo(new Answer(200, "4"));
        }
        try (Application back = start("ended")) {
            assertThat(back.get("/customers/ann/points")).isEqualTo(new Answer(200, "4"));
        }
    }
}
