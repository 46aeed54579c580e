package dev.reknit.runtime.event;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.reknit.CircuitBreaker;
import dev.reknit.Retry;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.internal.Redaction;
import dev.reknit.runtime.time.SystemTime;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** The log has what an operator needs during an outage, and stays bounded. */
class OutageLogTest {
    private static final Site SITE = new Site(OutageLogTest.class, "api");

    private final Logger logger = (Logger) LoggerFactory.getLogger("reknit");
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private final Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);

    @BeforeEach
    void listen() {
        environment.add(new Slf4jListener());
        lines.start();
        logger.addAppender(lines);
        logger.setLevel(Level.DEBUG);
    }

    @AfterEach
    void stop() {
        logger.detachAppender(lines);
        logger.setLevel(null);
    }

    @Test
    void failure_endsWithItsMaskedRootCause() {
        Throwable root = new ConnectException("refused\njdbc:postgresql://db/shop?password=hunter2");
        Throwable failure = new Exception("not available", new IllegalStateException("middle", root));
        String expected = "java.lang.Exception: not available; caused by java.net.ConnectException: refused"
                + " jdbc:postgresql://db/shop?password=***";
        assertThat(Events.values(new Event.GaveUp(SITE, 1, "", failure))).containsEntry("failure", expected);
        assertThat(Events.values(RuntimeCode.LEASE_RENEWAL_FAILED.with(failure)))
                .containsEntry("failure", expected);
    }

    @Test
    void causeIsNoNetworkFailure_onlyItsClassIsLogged() {
        Throwable root = new IllegalArgumentException("invalid header value: Bearer hunter2");
        assertThat(LogFormat.failure(new Exception("login failed", root)))
                .isEqualTo("java.lang.Exception: login failed; caused by java.lang.IllegalArgumentException");
    }

    @Test
    void longMessage_isCutBeforeAnIncompleteUrl() {
        String body = "HTTP 502 db://ann:" + "hunter2".repeat(200) + "@host";
        assertThat(Redaction.describe(new IOException(body))).isEqualTo("java.io.IOException: HTTP 502 ...");
    }

    @Test
    void failuresAndInstancesDiffer_stderrHasEachCodeOncePerSite() {
        List<Event> printed = new ArrayList<>();
        ErrorStream stderr = new ErrorStream(printed::add);
        for (String at : List.of("pay", "refund")) {
            for (int i = 0; i < 2_000; i++) {
                stderr.on(RuntimeCode.REPEAT_WITHHELD.with(at, "a POST", "look it up", at, "server" + i, "order " + i));
                stderr.on(RuntimeCode.INSTANCE_DEMOTED.with(at, "server" + i, 0, "order " + i));
            }
        }
        assertThat(printed)
                .map(each -> Events.values(each).get("at"))
                .containsExactly("pay", "pay", "refund", "refund");
    }

    @Test
    void causeInTheMessageOrInACycle_isNotRepeated() {
        Throwable root = new IOException("refused");
        Throwable failure = new Exception(root);
        assertThat(LogFormat.failure(failure)).isEqualTo(failure.toString());
        root.initCause(failure);
        assertThat(LogFormat.failure(failure)).isEqualTo(failure.toString());
    }

    @Test
    void breakerOpens_lineHasOnlyTheClassOfTheLastFailure() {
        fail(
                Guard.of("opens", policy(CircuitBreaker.class).with(CircuitBreaker::requestVolumeThreshold, 1)),
                new IOException("card 4711"));
        assertThat(texts("CIRCUIT_BREAKER_OPENED"))
                .singleElement()
                .asString()
                .endsWith(" lastFailure=java.io.IOException");
        assertThat(lines.list).allMatch(each -> each.getThrowableProxy() == null);
    }

    @Test
    void failureOutsideRetryOn_isOnlyLogged_unlessItIsInAbortOn() {
        List<Event> events = new ArrayList<>();
        environment.add(events::add);
        Guard guard = Guard.of(
                "unlisted",
                policy(Retry.class)
                        .with(Retry::retryOn, IOException.class)
                        .with(Retry::abortOn, IllegalStateException.class));
        fail(guard, new IllegalStateException());
        fail(guard, new UncheckedIOException(new IOException()));
        assertThat(texts("FAILURE_NOT_RETRIED")).singleElement().asString().contains("UncheckedIOException");
        assertThat(events).isEmpty();
    }

    @Test
    void manyInstancesChange_eachIsNamed_butFlappingIsLimited() {
        long begin = System.nanoTime();
        for (int i = 0; i < 20; i++) {
            environment.publish(new Event.InstanceReturned(SITE, "server" + i));
            environment.publish(new InstanceEvent.Up(SITE, "flapping"));
            environment.publish(RuntimeCode.POOL_FAILED.with(SITE, 60));
        }
        int refilled = (int) ((System.nanoTime() - begin) / LogBudget.REFILL_NANOS);
        assertThat(texts("INSTANCE_RETURNED")).hasSize(20);
        assertThat(texts("INSTANCE_UP")).hasSizeBetween(10, 10 + refilled);
        assertThat(texts("POOL_FAILED")).hasSizeBetween(10, 10 + refilled);
    }

    @Test
    void everNewInstances_shareABudget_untilTheOthersAreIdle() {
        LogBudget budget = new LogBudget();
        for (long now : new long[] {0, 60 * LogBudget.REFILL_NANOS}) {
            assertThat(IntStream.range(0, LogBudget.MAX_INSTANCES + 50)
                            .filter(i -> budget.take(now + "/" + i, now) >= 0))
                    .hasSize(LogBudget.MAX_INSTANCES + LogBudget.BURST);
        }
    }

    private void fail(Guard guard, Exception failure) {
        try (Environment.Binding ignored = environment.bind()) {
            assertThatThrownBy(() -> guard.run(() -> {
                        throw failure;
                    }))
                    .isSameAs(failure);
        }
    }

    private List<String> texts(String code) {
        return lines.list.stream()
                .map(ILoggingEvent::getFormattedMessage)
                .filter(each -> each.contains("code=" + code))
                .toList();
    }
}
