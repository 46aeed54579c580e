package com.acme.shop;

import static org.assertj.core.api.Assertions.assertThat;

import com.acme.shop.Application.Answer;
import dev.reknit.samples.postgres.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.io.TempDir;

/** The shop's HTTP responses without faults, whether it is guarded or not. */
@TestInstance(Lifecycle.PER_CLASS)
abstract class ShopTests {
    final Way way;
    PostgresServer postgres;
    Application shop;
    Path folder;

    ShopTests(Way way) {
        this.way = way;
    }

    @BeforeAll
    void start(@TempDir Path work) throws Exception {
        folder = work;
        postgres = new PostgresServer();
        shop = start("shop");
    }

    /** Starts a shop in the named folder, which an earlier shop may have used. */
    Application start(String name) throws Exception {
        return new Application(way, Files.createDirectories(folder.resolve(name)), postgres.url());
    }

    @AfterAll
    void end() throws Exception {
        try {
            shop.close();
            assertThat(shop.errors()).doesNotContain("reknit").doesNotContain("Exception");
            assertThat(shop.out())
                    .as("nothing refused, each rule selects something")
                    .doesNotContain("reknit.weave");
        } finally {
            postgres.close();
        }
    }

    boolean logged(String beginning, String... parts) {
        return shop.out()
                .lines()
                .anyMatch(each ->
                        each.startsWith("shop|" + beginning) && Stream.of(parts).allMatch(each::contains));
    }

    @Test
    void beans_answer() {
        assertThat(shop.get("/prices/lamp")).isEqualTo(new Answer(200, "8"));
        assertThat(shop.get("/products/lamp/name")).isEqualTo(new Answer(200, "Desk lamp"));
        assertThat(shop.get("/search/lamp")).isEqualTo(new Answer(200, "lamp"));
    }

    @Test
    void beansWithTransactionsAndThreads_areBehindProxies() {
        assertThat(shop.get("/costs/proxy").body()).isEqualTo("true");
        assertThat(shop.post("/orders/shelf").status()).isEqualTo(201);
        assertThat(shop.get("/orders/shelf/receipt").body()).startsWith("1 shelf by task-");
    }

    @Test
    void points_areCollected() {
        assertThat(shop.post("/customers/ann/orders/lamp")).isEqualTo(new Answer(200, "4"));
        assertThat(shop.post("/customers/ann/orders/stool")).isEqualTo(new Answer(200, "9"));
        assertThat(shop.post("/customers/ann").status()).isEqualTo(200);
        Waiting.until(() -> shop.get("/customers/ann/points").equals(new Answer(200, "19")));
    }
}
