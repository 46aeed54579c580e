package dev.reknit.benchmarks.state;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import org.slf4j.LoggerFactory;

/** Controls the logging of rollbacks. */
final class Logs {
    private Logs() {}

    /**
     * Turns off the logging of rollbacks in this process, so that a failing call creates no event. Returns its
     * argument.
     */
    static <T> T quiet(T contender) {
        ((Logger) LoggerFactory.getLogger("reknit.checkpoint")).setLevel(Level.WARN);
        return contender;
    }
}
