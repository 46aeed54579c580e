package dev.reknit.spring;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Rejects a version of Spring Boot that lacks classes which the starter needs, before those classes are loaded. */
final class BootVersion {
    private static final Pattern TOO_OLD = Pattern.compile("([12]|3\\.[0-3])\\..*");

    private BootVersion() {}

    /**
     * Checks a version; null stands for an unknown one, as in a shaded jar.
     *
     * @throws IllegalStateException if the starter cannot run on it
     */
    static void check(@Nullable String version) {
        if (version != null && TOO_OLD.matcher(version).matches()) {
            throw new IllegalStateException("Reknit's starter supports Spring Boot 3.5 and 4.x, but this application"
                    + " runs on Spring Boot " + version + ". Upgrade Spring Boot, or replace"
                    + " reknit-spring-boot-starter with reknit-runtime and put the settings into reknit.properties");
        }
    }
}
