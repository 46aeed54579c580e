package dev.reknit.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.CheckpointDeadlockException;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.samples.postgres.PostgresDatabase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Phaser;
import java.util.function.IntConsumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Import;
import org.springframework.stereotype.Service;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/** The service with two repositories of the guide to shared stores does not deadlock. */
@Timeout(180)
@Tag("integration")
class SharedStoreGuideTest {
    private static final int THREADS = 4;
    private static final int CARTS = 20;

    static class Product {
        private int reserved;

        void reserve() {
            reserved++;
        }
    }

    static class Cart {
        private final List<String> articles = new ArrayList<>(); // keys, not Products

        void add(String article) {
            articles.add(article);
        }
    }

    @Checkpointed
    static class Products {
        @Key
        private final String shop;

        private final Map<String, Product> all = new HashMap<>();

        Products(String shop) {
            this.shop = shop;
        }

        @Journaled
        void add(String article) {
            all.putIfAbsent(article, new Product());
        }

        @Checkpointed(readOnly = true)
        Product find(String article) {
            return all.get(article);
        }
    }

    @Checkpointed
    static class Carts {
        @Key
        private final String shop;

        private final Map<Long, Cart> all = new HashMap<>();

        Carts(String shop) {
            this.shop = shop;
        }

        @Journaled
        void save(long id, Cart cart) {
            all.put(id, cart);
        }

        @Checkpointed(readOnly = true)
        Cart find(long id) {
            return all.get(id);
        }
    }

    @Service
    static class Shop {
        // Every transaction uses carts first, and then products.
        private final Carts carts = Checkpoints.get(Carts.class, "north");
        private final Products products = Checkpoints.get(Products.class, "north");

        @Transactional
        public void open(long id, String article) {
            if (carts.find(id) != null) { // locks carts
                throw new IllegalArgumentException("cart " + id + " exists");
            }
            products.find(article).reserve(); // locks products
            Cart cart = new Cart();
            cart.add(article);
            carts.save(id, cart);
        }

        @Transactional
        public void extend(long id, String article) {
            carts.find(id).add(article);
            products.find(article).reserve();
        }
    }

    @Import({ReknitAutoConfiguration.class, Rows.class, Shop.class})
    @EnableTransactionManagement(proxyTargetClass = true)
    static class Application {}

    @Test
    void page_showsTheseClasses() throws IOException {
        String source = Files.readString(
                Path.of("../../extensions/spring-boot/src/test/java/dev/reknit/spring/SharedStoreGuideTest.java"));
        String page = Files.readString(Path.of("../../docs/state/shared-store.md"));
        assertThat(Pattern.compile("(?s)```java spring(.*?)```").matcher(page).results())
                .singleElement()
                .satisfies(each ->
                        assertThat(source.replace("static class", "class")).containsIgnoringWhitespaces(each.group(1)));
    }

    @Test
    @EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
    void concurrentTransactions_deadlockOnlyInOppositeOrders() throws Exception {
        try (PostgresDatabase database = new PostgresDatabase()) {
            ApplicationContextRunner runner = new ApplicationContextRunner()
                    .withUserConfiguration(Application.class)
                    .withPropertyValues(
                            "rows.url=" + database.newSchemaUrl(),
                            "reknit.stores.default.type=jdbc",
                            "reknit.stores.default.shared=on");
            runner.run(context -> {
                products().add("tea");
                Shop shop = context.getBean(Shop.class);
                assertThat(failuresOf(THREADS, thread -> {
                            for (int id = thread * CARTS; id < (thread + 1) * CARTS; id++) {
                                shop.open(id, "tea");
                                shop.extend(id, "tea");
                            }
                        }))
                        .isEmpty();
                assertThat(failuresInOppositeOrders(context.getBean(PlatformTransactionManager.class)))
                        .isNotEmpty()
                        .hasOnlyElementsOfType(CheckpointDeadlockException.class);
            });
            runner.run(restarted -> {
                assertThat(products().find("tea").reserved).isEqualTo(2 * THREADS * CARTS);
                assertThat(IntStream.range(0, THREADS * CARTS))
                        .allSatisfy(id -> assertThat(carts().find(id).articles).containsExactly("tea", "tea"));
            });
        }
    }

    private static List<Throwable> failuresInOppositeOrders(PlatformTransactionManager transactions) {
        List<Runnable> queries = List.of(() -> carts().find(0), () -> products().find("tea"));
        Phaser bothHoldALock = new Phaser(2);
        return failuresOf(
                2,
                thread -> new TransactionTemplate(transactions).executeWithoutResult(status -> {
                    queries.get(thread).run();
                    bothHoldALock.arriveAndAwaitAdvance();
                    queries.get(1 - thread).run();
                }));
    }

    private static List<Throwable> failuresOf(int threads, IntConsumer task) {
        List<CompletableFuture<Throwable>> running = IntStream.range(0, threads)
                .mapToObj(each -> CompletableFuture.runAsync(() -> task.accept(each), run -> new Thread(run).start())
                        .handle((none, failure) -> failure == null ? null : failure.getCause()))
                .toList();
        return running.stream()
                .map(CompletableFuture::join)
                .filter(Objects::nonNull)
                .toList();
    }

    private static Carts carts() {
        return Checkpoints.get(Carts.class, "north");
    }

    private static Products products() {
        return Checkpoints.get(Products.class, "north");
    }
}
