package dev.reknit.runtime.event;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** The log of a pool with many failing members. */
class FleetLogTest {
    private static final Site SITE = new Site(FleetLogTest.class, "fleet");

    private final Logger logger = (Logger) LoggerFactory.getLogger("reknit");
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private final Slf4jListener log = new Slf4jListener();

    @BeforeEach
    void listen() {
        lines.start();
        logger.addAppender(lines);
    }

    @AfterEach
    void stop() {
        logger.detachAppender(lines);
    }

    @Test
    void flakyMembersAreDemotedRepeatedly_shareOneBudget() {
        long begin = System.nanoTime();
        for (int i = 0; i < 500; i++) {
            log.on(RuntimeCode.INSTANCE_DEMOTED.with(SITE, "server" + i % 100, 50, new IOException()));
        }
        int refilled = (int) ((System.nanoTime() - begin) / LogBudget.REFILL_NANOS);
        assertThat(lines.list).hasSizeBetween(LogBudget.BURST, LogBudget.BURST + refilled);
    }

    @Test
    void twentyMembersGoDownTogether_allAreNamed() {
        for (int i = 0; i < 10; i++) {
            log.on(new Event.InstanceEjected(SITE, "ejected" + i, 5, 1_000, 19 - i, new IOException()));
            log.on(RuntimeCode.INSTANCE_DEMOTED.with(SITE, "demoted" + i, 10, new IOException()));
        }
        assertThat(lines.list)
                .map(each -> each.getFormattedMessage().replaceAll(".* instance=(\\w+).*", "$1"))
                .hasSize(20)
                .doesNotHaveDuplicates();
    }
}
