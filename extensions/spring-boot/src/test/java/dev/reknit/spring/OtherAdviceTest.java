package dev.reknit.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.times;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import dev.reknit.Bulkhead;
import dev.reknit.Fallback;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.TimeoutMode;
import jakarta.validation.ConstraintViolationException;
import jakarta.validation.constraints.NotNull;
import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import org.aspectj.lang.ProceedingJoinPoint;
import org.aspectj.lang.annotation.Around;
import org.aspectj.lang.annotation.Aspect;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.EnableAspectJAutoProxy;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.security.access.AccessDeniedException;
import org.springframework.security.access.prepost.PostAuthorize;
import org.springframework.security.config.annotation.method.configuration.EnableMethodSecurity;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.bean.override.mockito.MockitoSpyBean;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;
import org.springframework.test.util.AopTestUtils;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.validation.annotation.Validated;
import org.springframework.validation.beanvalidation.MethodValidationPostProcessor;

/**
 * Each attempt of a transactional method has its own transaction, also if the bean is in a dependency cycle, is a
 * Mockito spy, or has aspects and checks of its result.
 */
@SpringJUnitConfig(OtherAdviceTest.Application.class)
@DirtiesContext
@Tag("integration")
class OtherAdviceTest {
    @Autowired
    JdbcTemplate jdbc;

    @Autowired
    Cyclic cyclic;

    @Autowired
    Audited audited;

    @MockitoSpyBean
    Bookings spied;

    private final AtomicInteger attempts = new AtomicInteger();

    static class Bookings {
        @Transactional
        @Retry(maxRetries = 2, jitter = 0)
        @Fallback(fallbackMethod = "spare")
        public String book(Callable<String> work) throws Exception {
            return work.call();
        }

        private String spare(Callable<String> work) {
            return "spare";
        }
    }

    static class Cyclic {
        @Autowired
        Partner partner;

        @Transactional
        @Retry(maxRetries = 2, jitter = 0)
        public String book(Callable<String> work) throws Exception {
            return work.call();
        }
    }

    record Partner(Cyclic cyclic) {}

    @Validated
    static class Audited {
        @Transactional
        @Retry(maxRetries = 2, jitter = 0)
        @Timeout(value = 60_000, mode = TimeoutMode.ABANDON)
        @Bulkhead(1)
        @Fallback(fallbackMethod = "spare")
        @NotNull
        @PostAuthorize("returnObject != 'secret'")
        public String audit(String user, Callable<String> work) throws Exception {
            return work.call();
        }

        private String spare(String user, Callable<String> work) {
            return "spare";
        }
    }

    @Aspect
    static class Audit {
        @Autowired
        JdbcTemplate jdbc;

        @Around(value = "execution(* dev.reknit..*.audit(..)) && args(user, ..)", argNames = "call,user")
        Object around(ProceedingJoinPoint call, String user) throws Throwable {
            Rows.insert(jdbc);
            if (user.isEmpty()) {
                throw new SecurityException();
            }
            return call.proceed();
        }
    }

    @EnableTransactionManagement(order = 0)
    @EnableAspectJAutoProxy
    @EnableMethodSecurity
    @Import({
        Rows.class,
        ReknitAutoConfiguration.class,
        Cyclic.class,
        Partner.class,
        Bookings.class,
        Audited.class,
        Audit.class,
        MethodValidationPostProcessor.class
    })
    static class Application {}

    private String failsTwice() throws IOException {
        Rows.insert(jdbc);
        if (attempts.incrementAndGet() < 3) {
            throw new IOException();
        }
        return "booked";
    }

    @Test
    void beanInACycle_commitsOneRow() throws Exception {
        assertThat(cyclic.book(this::failsTwice)).isEqualTo("booked");
        assertThat(Rows.take(jdbc)).isOne();
    }

    @Test
    void allAttemptsFail_policiesApplyOnce() {
        assertThatThrownBy(() -> cyclic.book(() -> {
                    throw new IOException("attempt " + attempts.incrementAndGet());
                }))
                .hasMessage("attempt 3");
    }

    @Test
    void recursionPastTheProxy_leavesTheRetriesToTheOuterCall() throws Exception {
        Cyclic target = AopTestUtils.getTargetObject(cyclic);
        cyclic.book(() -> target.book(this::failsTwice));
        assertThat(attempts).hasValue(3);
        assertThat(Rows.take(jdbc)).isEqualTo(1);
    }

    @Test
    void spy_answersWithItsStubs() throws Exception {
        Callable<String> work = this::failsTwice;
        doReturn("stub").doThrow(new IOException("stubbed")).when(spied).book(work);
        assertThat(spied.book(work)).isEqualTo("stub");
        assertThatThrownBy(() -> spied.book(work)).hasMessage("stubbed");
        assertThat(attempts).hasValue(0);
    }

    @Test
    void spy_recordsOneCall() throws Exception {
        Callable<String> work = this::failsTwice;
        assertThat(spied.book(work)).isEqualTo("booked");
        verify(spied).book(work);
        assertThatThrownBy(() -> verify(spied).book(null)).isInstanceOf(AssertionError.class);
        assertThat(Rows.take(jdbc)).isOne();
    }

    @Test
    @SuppressWarnings("unchecked")
    void spyWithAMockedCollaborator_isRetried() throws Exception {
        Callable<String> server = mock(Callable.class);
        when(server.call()).thenThrow(new IOException("busy")).thenReturn("ok");
        assertThat(spied.book(server)).isEqualTo("ok");
        verify(server, times(2)).call();
    }

    @Test
    void aspect_runsInTheTransactionOfEachAttempt_andNoFallbackAnswersItsRejection() throws Exception {
        assertThatThrownBy(() -> audited.audit("", this::failsTwice)).isInstanceOf(SecurityException.class);
        assertThat(audited.audit("ann", this::failsTwice)).isEqualTo("booked");
        assertThat(Rows.take(jdbc)).isEqualTo(2);
    }

    @Test
    void rejectedResult_rollsBack() {
        assertThatThrownBy(() -> audited.audit("ann", () -> null)).isInstanceOf(ConstraintViolationException.class);
        assertThatThrownBy(() -> audited.audit("ann", () -> "secret")).isInstanceOf(AccessDeniedException.class);
        assertThat(Rows.take(jdbc)).isZero();
    }
}
