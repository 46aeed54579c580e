package dev.reknit.samples.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.Event;
import dev.reknit.samples.postgres.PostgresServer;
import dev.reknit.spring.ReknitHttp;
import dev.reknit.spring.test.AutoConfigureReknit;
import dev.reknit.testkit.Chaos;
import dev.reknit.testkit.RecordedEvents;
import dev.reknit.testkit.VirtualTime;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.WorkflowRun;
import dev.reknit.workflow.Workflows;
import dev.reknit.workflow.testing.WorkflowCrashes;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.dao.DataAccessException;
import org.springframework.http.MediaType;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.web.client.HttpClientErrorException;
import org.springframework.web.client.RestClient;

/** The sample shop as its customers and operators see it, with a real database and a local supplier service. */
@SpringBootTest(
        webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT,
        properties = {
            "shop.customers=false",
            "management.endpoint.reknit.access=unrestricted",
            "reknit.overrides.timeout.value=1m"
        })
@AutoConfigureReknit
@DirtiesContext
@Timeout(90)
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
class ShopTest {
    private static PostgresServer database;
    private static FlakyNeighbour neighbour;

    @TempDir
    static Path folder;

    @LocalServerPort
    int port;

    @DynamicPropertySource
    static void surroundings(DynamicPropertyRegistry properties) throws Exception {
        database = new PostgresServer();
        neighbour = new FlakyNeighbour(false);
        properties.add("shop.database", database::url);
        properties.add("shop.supplier", neighbour::url);
        properties.add("shop.folder", folder::toString);
    }

    @AfterAll
    static void stop() {
        neighbour.close();
    }

    private String get(String path) {
        return RestClient.create("http://127.0.0.1:" + port)
                .get()
                .uri(path)
                .retrieve()
                .body(String.class);
    }

    private String post(String path, MediaType type, String body) {
        return RestClient.create("http://127.0.0.1:" + port)
                .post()
                .uri(path)
                .contentType(type)
                .body(body)
                .retrieve()
                .body(String.class);
    }

    private String post(String path, String json) {
        return post(path, MediaType.APPLICATION_JSON, json);
    }

    @Test
    void supplierFailsTwice_customerNoticesNothing(Chaos chaos) {
        chaos.in(ReknitHttp.class).first(2).fail(() -> new IOException("busy"));

        assertThat(post("/orders/tea", "")).contains("\"cents\":450");
        assertThat(chaos.struck()).isEqualTo(2);
    }

    @Test
    void orderCrashesAtEachRecord_isCountedAndSoldOnce(@Autowired Checkout checkout) throws Exception {
        Checkout.Receipt before = checkout.place("before", "tea");

        assertThat(WorkflowCrashes.atEachRecord(() -> checkout.place("crashing", "tea")))
                .isEqualTo(new Checkout.Receipt(before.visit() + 1, "tea", 450, before.sold() + 1));
    }

    @Test
    void parcel_waitsForItsPayment_andIsUnpackedIfThatIsTooSmall() {
        post("/orders/tea?id=paid", "");
        awaitParcel("paid", "awaiting payment");
        assertThat(post("/payments/paid?event=e1&cents=500", "")).contains("ACCEPTED");
        assertThat(post("/payments/paid?event=e1&cents=500", "")).contains("DUPLICATE");
        awaitParcel("paid", "shipped");

        post("/payments/short?event=e2&cents=1", "");
        post("/orders/tea?id=short", "");
        awaitParcel("short", "unpacked");
    }

    private void awaitParcel(String order, String state) {
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> get("/parcels/" + order), state::equals);
    }

    @Test
    void supplierHangs_deliveryHasNoDate(Chaos chaos, VirtualTime time) throws Exception {
        assertThat(get("/delivery/tea")).isEqualTo("in 2 days");
        chaos.in(Deliveries.class, "delivery").hang();

        assertThat(time.await(CompletableFuture.supplyAsync(() -> get("/delivery/tea"))))
                .isEqualTo("as soon as possible");
    }

    @Test
    void operatorOpensTheBreaker_listPriceAnswers_andTheShopIsUp() {
        String breaker = "/actuator/reknit/breakers/supplier";
        String open = "{\"state\":\"FORCED_OPEN\"}";
        post("/orders/tea", "");
        assertThatThrownBy(() -> post(breaker, MediaType.TEXT_PLAIN, open))
                .as("what a form of another site can send")
                .isInstanceOf(HttpClientErrorException.UnsupportedMediaType.class);
        assertThatThrownBy(() -> post(breaker, "{\"state\":\"AJAR\"}"))
                .isInstanceOf(HttpClientErrorException.BadRequest.class)
                .hasMessageContaining("allowed are FORCED_OPEN");

        post(breaker, open);

        assertThat(post("/orders/tea", "")).contains("\"cents\":500");
        assertThat(get("/actuator/health"))
                .contains("\"openBreakers\":[\"supplier\"]")
                .doesNotContain("DOWN");
    }

    @Test
    void operatorAsksForACheckpoint_itIsWritten() {
        post("/orders/tea?id=saved", "");
        // The parcel's run writes to the store in the background until it waits for the payment.
        awaitParcel("saved", "awaiting payment");
        WorkflowRun parcel = Workflows.find("Parcels.ship", "saved").orElseThrow();
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(parcel::state, RunState.WAITING::equals);

        assertThat(post("/actuator/reknit/stores/default", "{\"action\":\"checkpoint\"}"))
                .matches("\\{\"objects\":[1-9]\\d*}");
        assertThat(Environment.system().view().stores().get(0).unsaved()).isZero();
    }

    @Test
    void anotherSaleCommitsFirst_orderIsRetriedInANewTransaction(@Autowired JdbcClient rows, RecordedEvents events)
            throws Exception {
        try (Connection other = database.connect()) {
            other.setAutoCommit(false);
            other.createStatement().execute("update article set sold = 10 where name = 'coffee'");
            CompletableFuture<String> order = CompletableFuture.supplyAsync(() -> post("/orders/coffee", ""));
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> rows.sql("select count(*) from pg_locks where not granted")
                                    .query(Integer.class)
                                    .single()
                            > 0);
            other.commit();

            assertThat(order.get()).contains("\"sold\":11");
        }
        assertThat(events.only(Event.AttemptFailed.class).failure()).isInstanceOf(ConcurrencyFailureException.class);
        assertThat(rows.sql("select count(*) from sale where article = 'coffee'")
                        .query(Integer.class)
                        .single())
                .isOne();
    }

    @Test
    void callFails_isInTracesAndMetrics(@Autowired Orders orders, @Autowired SdkTracerProvider spans) {
        assertThatThrownBy(() -> Environment.system().call(() -> orders.place("sale", "milk", 1)))
                .isInstanceOf(DataAccessException.class);
        spans.forceFlush().join(1, TimeUnit.MINUTES);

        assertThat(get("/traces")).containsOnlyOnce("Orders.place attempt").contains("gaveUp");
        assertThat(get("/actuator/prometheus"))
                .contains("ft_store_objects{store=\"default\",team=\"shop\"}", "shop.Orders.place");
    }
}
