package dev.reknit.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.LeaderOnly;
import dev.reknit.runtime.durable.Checkpoints;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.TestPropertySource;

/** Contexts that Spring's test framework caches, all with the same durable bean. */
class TestContextsTest {
    @TempDir
    static Path folder;

    @Checkpointed
    static class Cart {
        @Key
        final String customer;

        private int articles;

        Cart(String customer) {
            this.customer = customer;
        }

        @Journaled
        int add() {
            return ++articles;
        }
    }

    @Import(ReknitAutoConfiguration.class)
    static class Shop {
        @Bean
        Cart cart() {
            return new Cart("bean");
        }

        @LeaderOnly("shop")
        void lead(Runnable task) {
            task.run();
        }
    }

    @ContextConfiguration(classes = Shop.class)
    static class WithoutFolder {
        @Autowired
        Cart cart;

        @Autowired
        Shop shop;
    }

    static class WithFolder extends WithoutFolder {
        @DynamicPropertySource
        static void folder(DynamicPropertyRegistry properties) {
            properties.add("reknit.stores.default.folder", () -> folder);
        }
    }

    @TestPropertySource(properties = "other=true")
    static class WithSameFolder extends WithFolder {}

    @Test
    void eachHasItsOwnStoresAndLeadership() throws Exception {
        List<WithoutFolder> tests = List.of(new WithoutFolder(), new WithFolder(), new WithSameFolder());
        AtomicInteger led = new AtomicInteger();
        try {
            for (int round = 1; round <= 2; round++) {
                for (WithoutFolder each : tests) {
                    new TestContextManager(each.getClass()).prepareTestInstance(each);
                    assertThat(each.cart.add()).isEqualTo(round);
                    assertThat(new Cart("guest " + round).add()).isOne();
                    assertThat(Checkpoints.keys(Cart.class)).hasSize(1 + round);
                    each.shop.lead(led::incrementAndGet);
                }
            }
        } finally {
            tests.forEach(each ->
                    new TestContextManager(each.getClass()).getTestContext().markApplicationContextDirty(null));
        }
        assertThat(led).hasValue(6);
        assertThat(Path.of("reknit-store")).doesNotExist();
        new ApplicationContextRunner()
                .withUserConfiguration(Shop.class)
                .withPropertyValues("reknit.stores.default.folder=" + folder)
                .run(context -> assertThat(context.getBean(Cart.class).add()).isEqualTo(3));
    }
}
