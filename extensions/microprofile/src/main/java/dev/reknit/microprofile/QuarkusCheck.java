package dev.reknit.microprofile;

import jakarta.enterprise.inject.build.compatible.spi.BuildCompatibleExtension;
import jakarta.enterprise.inject.build.compatible.spi.Messages;
import jakarta.enterprise.inject.build.compatible.spi.Validation;

/**
 * Fails a Quarkus build. Quarkus ignores portable extensions, so the annotations would silently have no effect.
 *
 * @hidden Internal; not part of the API.
 */
public class QuarkusCheck implements BuildCompatibleExtension {
    /** Reports an error if the container is that of Quarkus. */
    @Validation
    public void check(Messages messages) {
        if (messages.getClass().getName().startsWith("io.quarkus.")) {
            messages.error("reknit-microprofile needs CDI portable extensions, which Quarkus does not run. Remove it,"
                    + " and use the woven annotations of dev.reknit or quarkus-smallrye-fault-tolerance");
        }
    }
}
