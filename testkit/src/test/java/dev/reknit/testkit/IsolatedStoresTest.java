package dev.reknit.testkit;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.CircuitBreaker;
import dev.reknit.CircuitBreakerOpenException;
import dev.reknit.RateLimit;
import dev.reknit.RateLimitException;
import dev.reknit.Retry;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.store.FolderStoreProvider;
import dev.reknit.runtime.store.Stores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/**
 * With {@link IsolatedStores}, each test has its own stores and policy state without any annotation. The tests run the
 * nested sample classes in a JUnit launcher.
 */
class IsolatedStoresTest {
    /** The folders of the default store that the samples have seen. */
    private static final Set<Path> FOLDERS = ConcurrentHashMap.newKeySet();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void unannotatedTests_haveTheirOwnStores_whichAreDeleted(boolean parallel) {
        Stores before = Stores.of(Environment.current());

        run(true, parallel, Plain.class, PerClass.class, Virtual.class);

        assertThat(FOLDERS).hasSize(7).allMatch(Files::notExists);
        assertThat(Stores.of(Environment.current())).isSameAs(before);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void unannotatedTests_haveTheirOwnBreakersLimitsAndBudgets(boolean parallel) {
        run(true, parallel, Guarded.class);
    }

    @Test
    void isolatedStores_haveNoBackupOrShippingTarget() {
        run(true, false, WithTargets.class);
    }

    @Test
    void reknitTests_haveTheirOwnStoresWithoutTheParameter() {
        run(false, false, Virtual.class);

        assertThat(FOLDERS).hasSize(2).allMatch(Files::notExists).doesNotContain(Path.of("reknit-store"));
    }

    @Test
    void autodetectionAlone_changesNothing() {
        run(false, false, PerClass.class);

        assertThat(FOLDERS).containsExactly(Path.of("reknit-store"));
    }

    private static void run(boolean isolated, boolean parallel, Class<?>... samples) {
        FOLDERS.clear();
        SummaryGeneratingListener results = new SummaryGeneratingListener();
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(Stream.of(samples)
                                        .map(DiscoverySelectors::selectClass)
                                        .toList())
                                .configurationParameter("junit.jupiter.extensions.autodetection.enabled", "true")
                                .configurationParameter(
                                        "junit.jupiter.execution.parallel.enabled", String.valueOf(parallel))
                                .configurationParameter("junit.jupiter.execution.parallel.mode.default", "concurrent")
                                .configurationParameter(IsolatedStores.PARAMETER, String.valueOf(isolated))
                                .build(),
                        results);
        assertThat(results.getSummary().getFailures())
                .map(each -> each.getException())
                .isEmpty();
    }

    private static Path folder() {
        Path folder =
                FolderStoreProvider.folder(Stores.of(Environment.current()).settings(Stores.DEFAULT, null));
        FOLDERS.add(folder);
        return folder;
    }

    static class Plain {
        private final Path atConstruction = folder();

        @BeforeAll
        static void ofTheClass() {
            assertThat(folder()).isEmptyDirectory();
        }

        @RepeatedTest(2)
        void opens() {
            assertThat(folder()).isEqualTo(atConstruction).isEmptyDirectory();
            Stores.of(Environment.current()).named(Stores.DEFAULT);
            assertThat(folder()).isNotEmptyDirectory();
        }

        @Nested
        class Inner {
            @Test
            void nestedTest_sharesTheStoreOfItsOuterInstance() {
                opens();
            }
        }
    }

    static class Guarded {
        private static final Guard BREAKER =
                Guard.of("breaker", policy(CircuitBreaker.class).with(CircuitBreaker::requestVolumeThreshold, 1));
        private static final Guard LIMIT = Guard.of(
                "limit",
                policy(RateLimit.class)
                        .with(RateLimit::name, "shared")
                        .with(RateLimit::value, 1)
                        .with(RateLimit::windowUnit, ChronoUnit.DAYS));
        private static final Guard BUDGET = Guard.of(
                "budget",
                policy(Retry.class)
                        .with(Retry::maxRetries, 1000)
                        .with(Retry::jitter, 0)
                        .with(Retry::budget, "shared"));

        private final AtomicInteger attempts = new AtomicInteger();

        private String fail() throws IOException {
            attempts.incrementAndGet();
            throw new IOException();
        }

        @RepeatedTest(2)
        void failedCall_opensTheBreaker() {
            assertThatThrownBy(() -> BREAKER.call(this::fail)).isInstanceOf(IOException.class);
            assertThatThrownBy(() -> BREAKER.call(this::fail)).isInstanceOf(CircuitBreakerOpenException.class);
        }

        @RepeatedTest(2)
        void firstCall_exhaustsTheLimit() {
            assertThatThrownBy(() -> LIMIT.call(this::fail)).isInstanceOf(IOException.class);
            assertThatThrownBy(() -> LIMIT.call(this::fail)).isInstanceOf(RateLimitException.class);
        }

        @RepeatedTest(2)
        void retries_exhaustTheBudget() {
            assertThatThrownBy(() -> BUDGET.call(this::fail)).isInstanceOf(IOException.class);
            assertThat(attempts).hasValueBetween(5, 1000);
        }
    }

    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    static class PerClass {
        private final Path atConstruction = folder();

        @RepeatedTest(2)
        void shares() {
            assertThat(folder()).isEqualTo(atConstruction);
        }
    }

    static class WithTargets {
        @Test
        void backupAndShippingTargets_areIgnored(@TempDir Path real) {
            Environment environment = Environment.current();
            for (String each : List.of("backup.to", "ship.to")) {
                environment.configuration().set("reknit.store.default." + each, real.toString());
                assertThat(Stores.of(environment).settings(Stores.DEFAULT, null).textOfPart(each))
                        .isEmpty();
            }

            Stores.of(environment).named(Stores.DEFAULT);

            assertThat(real).isEmptyDirectory();
            List.of("backup.to", "ship.to")
                    .forEach(each -> environment.configuration().remove("reknit.store.default." + each));
        }
    }

    @ReknitTest
    static class Virtual {
        @RepeatedTest(2)
        void repeatedLookup_givesTheSameFolder() {
            assertThat(folder()).isEqualTo(folder());
        }
    }
}
