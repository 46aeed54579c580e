package dev.reknit.spring;

import dev.reknit.runtime.internal.MissingWeaving;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringApplicationRunListener;
import org.springframework.core.NativeDetector;

/** Attaches the agent, if it is needed and present, before Spring loads the classes of beans. */
final class AgentAttachment implements SpringApplicationRunListener {
    /**
     * Attaches the agent in the constructor instead of in {@code starting}, whose parameter type differs between Spring
     * Boot 3 and 4.
     */
    AgentAttachment(SpringApplication application, String[] arguments) {
        if (!NativeDetector.inNativeImage()) {
            // Use a source class of the application, because in a test the main class is the test runner.
            MissingWeaving.attachAgent(application.getAllSources().stream()
                    .filter(Class.class::isInstance)
                    .<Class<?>>map(Class.class::cast)
                    .findFirst()
                    .orElse(null));
        }
    }
}
