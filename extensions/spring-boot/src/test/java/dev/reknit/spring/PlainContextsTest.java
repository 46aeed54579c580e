package dev.reknit.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Configured;
import dev.reknit.Fallback;
import dev.reknit.Retry;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Import;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

/** Test contexts that no {@code SpringApplication} starts, and that do not import the auto-configuration. */
@Tag("integration")
class PlainContextsTest {
    static class Files {
        @Configured("files")
        @Retry(jitter = 0)
        @Fallback(fallbackMethod = "count")
        @Transactional
        public int attempts(AtomicInteger attempts) {
            throw new IllegalStateException("attempt " + attempts.incrementAndGet());
        }

        int count(AtomicInteger attempts) {
            return attempts.get();
        }
    }

    static class Base {
        @Autowired
        Files files;
    }

    @ContextConfiguration(classes = Files.class)
    @TestPropertySource(properties = "reknit.configs.files.retry.max-retries=1")
    static class Plain extends Base {}

    @ContextConfiguration(classes = Files.class)
    static class WithoutSettings extends Base {}

    @SpringBootTest(
            classes = Files.class,
            webEnvironment = SpringBootTest.WebEnvironment.NONE,
            properties = "reknit.configs.files.retry.max-retries=2")
    static class ByApplication extends Base {}

    @ParameterizedTest
    @CsvSource({"0,1,2", "2,0,1", "1,2,0"})
    void eachHasItsOwnSettings_inAnyOrder(int first, int second, int third) throws Exception {
        List<Base> tests = List.of(new Plain(), new ByApplication(), new WithoutSettings());
        try {
            for (int each : new int[] {first, second, third, first, third, second}) {
                Base test = tests.get(each);
                new TestContextManager(test.getClass()).prepareTestInstance(test);
                assertThat(test.files.attempts(new AtomicInteger())).isEqualTo(each + 2);
            }
        } finally {
            tests.forEach(each ->
                    new TestContextManager(each.getClass()).getTestContext().markApplicationContextDirty(null));
        }
    }

    @EnableTransactionManagement
    @Import({Rows.class, Files.class})
    static class WithDatabase {}

    @Nested
    @SpringJUnitConfig(WithDatabase.class)
    @DirtiesContext
    @Transactional
    class TransactionalTests extends Base {
        @Test
        void inTheTransactionOfTheTest_oneAttemptFails() {
            assertThatThrownBy(() -> files.attempts(new AtomicInteger())).hasMessage("attempt 1");
        }

        @Test
        @Transactional(propagation = Propagation.NOT_SUPPORTED)
        void withoutIt_retriesAndFallbackApply() {
            assertThat(files.attempts(new AtomicInteger())).isEqualTo(4);
        }
    }
}
