package dev.reknit.runtime.jmx;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Observer;
import dev.reknit.runtime.internal.SourceProbe;

/**
 * Registers the program's beans with the platform's server, unless the system property {@code reknit/jmx/enabled} is
 * {@code false} or this Java has no JMX.
 *
 * @hidden Internal; not part of the API.
 */
public final class JmxObserver implements Observer {
    /** For {@link java.util.ServiceLoader}. */
    public JmxObserver() {}

    @Override
    public void observe(Environment system) {
        if (!SourceProbe.IN_NATIVE_IMAGE && !"false".equalsIgnoreCase(System.getProperty("reknit/jmx/enabled"))) {
            try {
                // This class references no JMX type, so that it can be loaded on a JVM without JMX.
                Beans.onThePlatform(system);
            } catch (LinkageError withoutManagement) {
                // Without JMX, there are no clients either.
            }
        }
    }
}
