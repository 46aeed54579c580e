package dev.reknit.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.LeaderOnly;
import dev.reknit.runtime.durable.Checkpoints;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.MapPropertySource;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.TestPropertySource;

/** Contexts that Spring's test framework caches, all with the same durable bean. */
class TestContextsTest {
    @TempDir
    static Path folder;

    @TempDir
    static Path real;

    @TempDir
    static Path own;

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

    /** Adds the locations of an application, with the precedence of its files. */
    static class ApplicationFile implements ApplicationContextInitializer<ConfigurableApplicationContext> {
        @Override
        public void initialize(ConfigurableApplicationContext context) {
            Map<String, Object> settings = new HashMap<>(Map.of("reknit.stores.default.backup.on-shutdown", "on"));
            for (String each : List.of("folder", "backup.to", "ship.to")) {
                settings.put("reknit.stores.default." + each, real.resolve(each).toString());
            }
            settings.put("reknit.locks.folder", real.resolve("locks").toString());
            context.getEnvironment().getPropertySources().addLast(new MapPropertySource("application", settings));
        }
    }

    @ContextConfiguration(initializers = ApplicationFile.class)
    static class WithApplicationFile extends WithoutFolder {}

    static class WithApplicationFileAndFolder extends WithApplicationFile {
        @DynamicPropertySource
        static void folder(DynamicPropertyRegistry properties) {
            properties.add("reknit.stores.default.folder", () -> own);
        }
    }

    @Test
    void applicationsLocations_areNotUsed() throws Exception {
        AtomicInteger led = new AtomicInteger();
        for (WithoutFolder each : List.of(new WithApplicationFile(), new WithApplicationFileAndFolder())) {
            TestContextManager manager = new TestContextManager(each.getClass());
            try {
                manager.prepareTestInstance(each);
                assertThat(each.cart.add()).isOne();
                each.shop.lead(led::incrementAndGet);
            } finally {
                manager.getTestContext().markApplicationContextDirty(null);
            }
        }

        assertThat(led).hasValue(2);
        assertThat(real).isEmptyDirectory();
        assertThat(own).isNotEmptyDirectory();
    }

    @ParameterizedTest
    @CsvSource({
        "other=true, reknit.locks.type = jdbc",
        "reknit.stores.default.backup.evry=1h, backup.every",
        "reknt.stores.default.encryption=hush, reknit.stores.",
        "reknit.stores.defalt.encryption=hush, reknit.store.default.encryption"
    })
    void application_doesNotStartWithoutLocks_orWithAMisspeltKey(String property, String remedy, @TempDir Path store) {
        new ApplicationContextRunner()
                .withUserConfiguration(Shop.class)
                .withPropertyValues("reknit.stores.default.folder=" + store, property)
                .run(context -> assertThat(NestedExceptionUtils.getMostSpecificCause(context.getStartupFailure()))
                        .hasMessageContaining(remedy)
                        .hasMessageNotContaining("hush"));
    }

    @Test
    void applicationWithDisabledLocks_needsNoLockStore(@TempDir Path store) {
        new ApplicationContextRunner()
                .withUserConfiguration(Shop.class)
                .withPropertyValues(
                        "reknit.stores.default.folder=" + store, "reknit.overrides.leader-only.enabled=false")
                .run(context -> assertThat(context).hasNotFailed());
    }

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
                .withPropertyValues("reknit.stores.default.folder=" + folder, "reknit.locks.type=folder")
                .run(context -> assertThat(context.getBean(Cart.class).add()).isEqualTo(3));
    }
}
