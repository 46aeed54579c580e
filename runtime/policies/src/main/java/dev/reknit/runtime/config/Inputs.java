package dev.reknit.runtime.config;

import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.function.Supplier;

/**
 * The sources of a configuration, other than class paths.
 *
 * @param properties supplies the system properties
 * @param environment the environment variables
 * @param file the file in the working directory
 * @hidden Internal; not part of the API.
 */
public record Inputs(Supplier<Properties> properties, Map<String, String> environment, Path file) {
    /** Returns the sources of this process. */
    public static Inputs ofProgram() {
        return new Inputs(
                new SystemProperties(),
                System.getenv(),
                Path.of(ClassPathFiles.NAME).toAbsolutePath());
    }

    private static final class SystemProperties implements Supplier<Properties> {
        @Override
        public Properties get() {
            return System.getProperties();
        }
    }
}
