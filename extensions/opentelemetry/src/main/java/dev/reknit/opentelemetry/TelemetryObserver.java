package dev.reknit.opentelemetry;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Observer;
import io.opentelemetry.api.GlobalOpenTelemetry;
import org.jspecify.annotations.Nullable;

/**
 * Starts exporting automatically if the application has a global OpenTelemetry, unless the system property
 * {@code reknit/telemetry} is {@code false}. An export that the application starts itself, earlier or later, replaces
 * the automatic one, so that nothing is exported twice.
 *
 * @hidden Internal; not part of the API.
 */
public final class TelemetryObserver implements Observer {
    @Override
    public void observe(Environment environment) {
        startIfWanted(environment);
    }

    static void startIfWanted(Environment environment) {
        Automatic automatic = Automatic.of(environment);
        if (!automatic.needless
                && !"false".equalsIgnoreCase(System.getProperty("reknit/telemetry"))
                && ApiVersions.hasGlobal()) {
            automatic.start(environment);
        }
    }

    static void giveWay(Environment environment) {
        Automatic.of(environment).end();
    }

    private static final class Automatic {
        private volatile boolean needless;
        private @Nullable ReknitTelemetry started;

        static Automatic of(Environment environment) {
            return environment.sharedPart(Automatic.class, _ -> new Automatic());
        }

        synchronized void start(Environment environment) {
            if (!needless) {
                started = ReknitTelemetry.with(GlobalOpenTelemetry.get()).start(environment);
            }
        }

        synchronized void end() {
            needless = true;
            if (started != null) {
                started.close();
                started = null;
            }
        }
    }
}
