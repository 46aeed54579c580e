package dev.reknit.spring;

import dev.reknit.runtime.Tracing;
import java.util.List;
import java.util.Map;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The starter's own properties. {@code SpringSettings} passes all others under {@code reknit} to the runtime.
 *
 * @param metrics for {@code reknit-micrometer}
 * @param tracing which calls have spans
 * @param events the buffer of the endpoint {@code reknitevents}
 * @param weaving the check for unwoven beans at startup
 * @param health the conditions that make the application {@code DOWN}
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
     * @param enabled whether meters are registered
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
     * @param enabled whether spans are sent to the application's tracer, and events to its OpenTelemetry
     * @param spans which calls have spans
     */
    public record Traces(
            @DefaultValue("true") boolean enabled,
            @DefaultValue("retried") Tracing.Spans spans) {}

    /**
     * Recent events.
     *
     * @param size the number of events that are kept
     */
    public record Events(@DefaultValue("200") int size) {}

    /**
     * The check for annotated beans that are not woven.
     *
     * @param check the reaction to them
     */
    public record Weaving(@DefaultValue("fail") Check check) {}

    /**
     * Health.
     *
     * @param breakers circuit breakers that make the application {@code DOWN} while they are open, by their names
     */
    public record Health(@DefaultValue List<String> breakers) {}

    /** The reaction to annotated beans that are not woven. */
    public enum Check {
        /** The application does not start. */
        FAIL,
        /** No check. */
        OFF
    }

    /** The transactions of a guarded method that is {@code @Transactional}. */
    public enum Transactions {
        /** Each attempt has its own transaction. */
        PER_ATTEMPT,
        /** All attempts share one transaction. */
        AROUND
    }
}
