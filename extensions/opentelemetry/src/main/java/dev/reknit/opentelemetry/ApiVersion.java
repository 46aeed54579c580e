package dev.reknit.opentelemetry;

import dev.reknit.runtime.event.ErrorStream;
import dev.reknit.runtime.event.RuntimeCode;
import java.util.concurrent.atomic.AtomicBoolean;

/** Detects an OpenTelemetry API that is older than this module needs, as Spring Boot may select one. */
final class ApiVersion {
    /** The first version that has every method that this module calls. */
    private static final String LOWEST = "1.60.0";

    private static final AtomicBoolean REPORTED = new AtomicBoolean();

    private ApiVersion() {}

    /**
     * Returns whether the API has the methods that a probe calls. Only the first missing method is reported.
     *
     * @param probe a lambda without effects; a method reference would fail to link before it is passed here
     */
    static boolean supports(Runnable probe) {
        try {
            probe.run();
            return true;
        } catch (NoSuchMethodError missing) {
            if (!REPORTED.getAndSet(true)) {
                ErrorStream.print(RuntimeCode.OPENTELEMETRY_TOO_OLD.with(LOWEST));
            }
            return false;
        }
    }
}
