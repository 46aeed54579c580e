package dev.reknit.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Atomic;
import dev.reknit.Key;
import dev.reknit.Retry;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.workflow.WorkflowException;
import dev.reknit.workflow.WorkflowRun;
import dev.reknit.workflow.Workflows;
import dev.reknit.workflow.internal.Engines;
import dev.reknit.workflow.internal.operator.Operations;
import dev.reknit.workflow.internal.store.RunReader;
import dev.reknit.workflow.testing.WorkflowCrashes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.MDC;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.client.HttpClientErrorException;

/** Workflows of beans, and the transactions of their steps. */
@Timeout(180)
@Tag("integration")
class WorkflowsTest {
    /** The ways in which a workflow calls its step: on {@code this} or through the proxy, and atomic or not. */
    static final List<String> WAYS = List.of("this", "proxy", "atomic this", "atomic proxy");

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir
    Path folder;

    @Import({ReknitAutoConfiguration.class, Rows.class, Desk.class, Teller.class, Listener.class})
    @EnableTransactionManagement(proxyTargetClass = true)
    static class Application {}

    @Lazy
    static class Desk {
        @Autowired
        private JdbcTemplate jdbc;

        @Autowired
        private ObjectProvider<Desk> proxy;

        private int attempts;

        @Workflow(name = "book")
        String book(@Key String way, boolean commitFails) {
            Desk desk = way.contains("proxy") ? proxy.getObject() : this;
            return way.contains("atomic") ? desk.insertOnce(commitFails) : desk.insert(commitFails);
        }

        @Step
        @Transactional
        String insert(boolean commitFails) {
            Rows.insert(jdbc);
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void beforeCommit(boolean readOnly) {
                    if (commitFails) {
                        throw new IllegalStateException("commit failed");
                    }
                }
            });
            return "booked";
        }

        @Step
        @Atomic
        @Transactional
        String insertOnce(boolean commitFails) {
            return insert(commitFails);
        }

        @Workflow
        @Step
        @Retry(jitter = 0)
        @Transactional
        void retried() throws IOException {
            Rows.insert(jdbc);
            if (++attempts < 3) {
                throw new IOException("busy");
            }
        }

        @Workflow(name = "unsaveable")
        @Step
        Object unsaveable() {
            return Thread.currentThread();
        }
    }

    /** Fails after a transactional step, with the step's result as the message. */
    static class Teller {
        @Autowired
        private JdbcTemplate jdbc;

        @Autowired
        private ObjectProvider<Teller> proxy;

        @Workflow(name = "pay", failOn = RuntimeException.class)
        void pay(@Key String way, Ending ending) {
            Teller teller = way.contains("proxy") ? proxy.getObject() : this;
            throw new IllegalStateException(way.contains("atomic") ? teller.debitOnce(ending) : teller.debit(ending));
        }

        @Step(undo = "refund")
        @Transactional
        String debit(Ending ending) {
            Rows.insert(jdbc);
            switch (ending) {
                case COMMIT -> {}
                case ROLLBACK_ONLY ->
                    TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
                case CAUGHT_ERROR -> assertThatThrownBy(() -> jdbc.execute("select 1 / 0"));
            }
            return "returned";
        }

        @Step(undo = "refund")
        @Atomic
        @Transactional
        String debitOnce(Ending ending) {
            return debit(ending);
        }

        @Transactional
        void refund(Ending ending, boolean returned) {
            assertThat(TransactionSynchronizationManager.isActualTransactionActive())
                    .isTrue();
        }
    }

    /** Starts a run for each event, once its transaction has committed. */
    static class Listener {
        @Autowired
        private ObjectProvider<Desk> desk;

        @Autowired
        private PlatformTransactionManager manager;

        @TransactionalEventListener
        void committed(String key) {
            Workflows.start(() -> desk.getObject().book(key, false));
            // This joins the completed transaction, so nothing would commit it.
            new TransactionTemplate(manager)
                    .executeWithoutResult(
                            status -> Workflows.start(() -> desk.getObject().book(key + " joined", false)));
        }

        @Workflow(name = "limited")
        String limited() {
            try {
                return call();
            } catch (HttpClientErrorException.TooManyRequests rejected) {
                return rejected.getStatusCode().value() + " "
                        + rejected.getResponseHeaders().getFirst("retry-after") + " "
                        + rejected.getResponseBodyAsString() + " " + MDC.get("workflow");
            }
        }

        @Step
        String call() {
            HttpHeaders headers = new HttpHeaders();
            headers.add("Retry-After", "7");
            throw HttpClientErrorException.create(
                    HttpStatus.TOO_MANY_REQUESTS,
                    "Too Many Requests",
                    HttpHeaders.readOnlyHttpHeaders(headers),
                    "slow".getBytes(StandardCharsets.UTF_8),
                    StandardCharsets.UTF_8);
        }

        @Workflow(name = "broken")
        @Step
        void broken(@Key String key) {
            throw new IllegalStateException("no address for " + MDC.get("workflowKey"));
        }
    }

    enum Ending {
        COMMIT,
        ROLLBACK_ONLY,
        CAUGHT_ERROR
    }

    static class LongTransaction {
        @Workflow
        @Transactional
        void run() {}
    }

    ApplicationContextRunner application(boolean atomic) {
        return new ApplicationContextRunner()
                .withUserConfiguration(Application.class)
                .withPropertyValues(store(atomic))
                .withPropertyValues("reknit.jdbc.atomic=" + atomic);
    }

    /** Returns the properties of a store. A test has one for each value of {@code reknit.jdbc.atomic}. */
    String[] store(boolean atomic) {
        return new String[] {"reknit.stores.default.folder=" + folder.resolve("store-" + atomic)};
    }

    static Operations operations() {
        return new Operations(Engines.stores().get("default"));
    }

    /** Returns the records of a teller's step and of its undo method. */
    static List<String> steps(String way) {
        return operations().find("pay", way).records().stream()
                .filter(each -> each.position() != 0)
                .map(each -> each.position() < 0 ? "compensated" : each.kind())
                .toList();
    }

    @Test
    void rollbackOnly_returnsTheResult_andIsNotCompensatedIfAtomic() {
        application(true).run(context -> {
            for (String way : WAYS) {
                assertThatThrownBy(() -> WorkflowCrashes.atEachRecord(() -> {
                            context.getBean(Teller.class).pay(way, Ending.ROLLBACK_ONLY);
                            return null;
                        }))
                        .as(way)
                        .hasMessage("returned");
                assertThat(steps(way).contains("compensated")).as(way).isEqualTo(!way.contains("atomic"));
                assertThat(Rows.take(context.getBean(JdbcTemplate.class))).isZero();
            }
        });
    }

    @Test
    void commitFails_noSuccessIsRecorded() {
        for (boolean atomic : List.of(false, true)) {
            application(atomic).run(context -> {
                for (String way : atomic ? WAYS : List.of("this", "proxy")) {
                    assertThatThrownBy(() -> context.getBean(Desk.class).book(way, true))
                            .as(way)
                            .hasMessage("commit failed");
                    assertThat(operations().find("book", way).records())
                            .as(way)
                            .extracting(RunReader.Entry::kind)
                            .contains("FAILURE")
                            .doesNotContain("RESULT");
                    assertThat(Rows.take(context.getBean(JdbcTemplate.class))).isZero();
                }
            });
        }
    }

    @Test
    void crashAtEachRecord_repeatsOnlyStepsThatAreNotAtomic() {
        application(true).run(context -> {
            for (String way : WAYS) {
                assertThat(WorkflowCrashes.atEachRecord(
                                () -> context.getBean(Desk.class).book(way, false)))
                        .isEqualTo("booked");
                assertThat(Rows.take(context.getBean(JdbcTemplate.class)))
                        .as(way)
                        .isEqualTo(way.contains("atomic") ? 1 : 2);
            }
            assertThatThrownBy(() -> WorkflowCrashes.atEachRecord(
                            () -> context.getBean(Desk.class).book("this", false)))
                    .hasMessageContaining("No run was crashed");
        });
    }

    @Test
    void eachAttempt_hasItsOwnTransaction_asDoesAStepOutsideOfARun() {
        application(false).run(context -> {
            context.getBean(Desk.class).retried();
            assertThat(Rows.take(context.getBean(JdbcTemplate.class))).isOne();
            assertThatThrownBy(() -> context.getBean(Desk.class).insert(true)).hasMessage("commit failed");
            assertThat(Rows.take(context.getBean(JdbcTemplate.class))).isZero();
        });
    }

    @Test
    void start_commitsWithTheCallersTransaction() {
        application(true).run(context -> {
            TransactionTemplate transaction =
                    new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
            Desk desk = context.getBean(Desk.class);
            transaction.executeWithoutResult(status -> {
                Workflows.start(() -> desk.book("rolled back", false));
                status.setRollbackOnly();
            });
            assertThat(Workflows.find("book", "rolled back")).isEmpty();
            assertThat(transaction
                            .execute(status -> Workflows.start(() -> desk.book("committed", false)))
                            .await(TIMEOUT))
                    .isEqualTo("booked");
        });
    }

    @Test
    void startAfterACommit_commitsByItself() {
        for (boolean atomic : List.of(false, true)) {
            application(atomic).run(context -> {
                Desk desk = context.getBean(Desk.class);
                TransactionTemplate transaction =
                        new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
                transaction.executeWithoutResult(status -> {
                    Rows.insert(context.getBean(JdbcTemplate.class));
                    context.publishEvent("event");
                    TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public void afterCommit() {
                            Workflows.start(() -> desk.book("callback", false));
                        }
                    });
                });
                for (String key : List.of("event", "event joined", "callback")) {
                    assertThat(Workflows.find("book", key))
                            .as("%s, atomic: %s", key, atomic)
                            .isPresent();
                    assertThat(Workflows.find("book", key).orElseThrow().await(TIMEOUT))
                            .isEqualTo("booked");
                }
            });
        }
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void exceptions_keepStatusAndHeaders_andAreLoggedWithTheirRun(CapturedOutput log) {
        application(false)
                .withPropertyValues("reknit.stores.default.workflows.concurrency=4")
                .run(context -> {
                    Listener listener = context.getBean(Listener.class);
                    assertThat(listener.limited()).isEqualTo("429 7 slow limited");
                    assertThat(MDC.get("workflow")).isNull();
                    WorkflowRun run = Workflows.start(() -> listener.broken("ann"));
                    assertThatThrownBy(() -> run.await(TIMEOUT)).hasMessage("no address for ann");
                });
        assertThat(log)
                .contains("WORKFLOW_FAILED", "IllegalStateException: no address for ann", "Listener.reknit$broken(");
    }

    @Test
    void transactionThatCannotIncludeTheRun_isRejected() {
        application(false).run(context -> {
            Desk desk = context.getBean(Desk.class);
            new TransactionTemplate(context.getBean(PlatformTransactionManager.class)).executeWithoutResult(status -> {
                assertThatThrownBy(() -> desk.book("called", false)).hasMessageContaining("transaction");
                assertThatThrownBy(() -> Workflows.start(() -> desk.book("started", false)))
                        .hasMessageContaining("transaction");
            });
        });
        application(false)
                .withBean(LongTransaction.class)
                .run(context ->
                        assertThat(context).getFailure().hasStackTraceContaining("move @Transactional to its steps"));
    }

    @Test
    void restart_resumesTheRunsOfALazyBean_andHealthReportsBlockedOnes() {
        application(false).run(context -> {
            assertThatThrownBy(context.getBean(Desk.class)::unsaveable).isInstanceOf(WorkflowException.class);
            operations().setPaused(true);
            Workflows.start(() -> context.getBean(Desk.class).book("later", false));
        });
        application(false).run(context -> {
            assertThat(HealthReport.of(List.of()).details())
                    .containsEntry("blockedRuns", Map.of("unsaveable", 1L))
                    .containsEntry("workflowStores", Map.of("default", "paused"));
            operations().setPaused(false);
            assertThat(Workflows.find("book", "later").orElseThrow().await(TIMEOUT))
                    .isEqualTo("booked");
            assertThat(Rows.take(context.getBean(JdbcTemplate.class))).isOne();
        });
    }
}
