package dev.reknit.spring;

import dev.reknit.runtime.Tracing;
import java.util.List;
import java.util.Map;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * What the starter itself is told. All else under {@code reknit} goes to the runtime, see {@link SpringSettings}.
 *
 * @param metrics for {@code reknit-micrometer}
 * @param tracing which calls have spans
 * @param events what the endpoint {@code reknitevents} keeps
 * @param weaving what is looked at when the application starts
 * @param health what makes the application {@code DOWN}
 * @param transactions which transactions guarded methods have
 * @hidden Internal; not part of the API.
 */
@ConfigurationProperties("reknit")
public record ReknitProperties(
        @DefaultValue Metrics metrics,
        @DefaultValue Traces tracing,
        @DefaultValue Events events,
        @DefaultValue Weaving weaving,
        @DefaultValue Health health,
        @DefaultValue("per-attempt") Transactions transactions) {

    /**
     * Metrics.
     *
     * @param enabled whether there are any
     * @param successes whether calls that succeed at once are counted, and times measured
     * @param tags are added to each meter
     */
    public record Metrics(
            @DefaultValue("true") boolean enabled,
            @DefaultValue("true") boolean successes,
            @DefaultValue Map<String, String> tags) {}

    /**
     * Traces.
     *
     * @param enabled whether the application's tracer gets spans, and its OpenTelemetry events
     * @param spans which calls have spans
     */
    public record Traces(
            @DefaultValue("true") boolean enabled,
            @DefaultValue("retried") Tracing.Spans spans) {}

    /**
     * Recent events.
     *
     * @param size how many are kept
     */
    public record Events(@DefaultValue("200") int size) {}

    /**
     * Beans with annotations that nobody wove.
     *
     * @param check what is done about them
     */
    public record Weaving(@DefaultValue("warn") Check check) {}

    /**
     * Health.
     *
     * @param breakers circuit breakers that make the application {@code DOWN} while they are open, by their names
     */
    public record Health(@DefaultValue List<String> breakers) {}

    /** What is done about beans that nobody wove. */
    public enum Check {
        /** They are named in the log; a durable one stops the start. */
        WARN,
        /** The application does not start. */
        FAIL,
        /** Nothing. */
        OFF
    }

    /** The transactions of a guarded method that is {@code @Transactional}. */
    public enum Transactions {
        /** Each attempt has one. */
        PER_ATTEMPT,
        /** All attempts share one. */
        AROUND
    }
}
