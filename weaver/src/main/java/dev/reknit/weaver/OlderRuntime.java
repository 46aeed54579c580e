package dev.reknit.weaver;

import dev.reknit.runtime.internal.ReleaseName;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModelReader;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Detects a runtime of an earlier release than the weaver's, which may lack methods that woven classes call. */
public final class OlderRuntime {
    private OlderRuntime() {}

    /** Returns whether a class path has such a runtime. The first releases have no number. */
    public static boolean isOn(ClassIndex classPath) {
        byte[] release = classPath.read("dev/reknit/runtime/internal/ReleaseName");
        return release == null
                ? RuntimePart.POLICIES.isOn(classPath)
                : ClassModelReader.whole(release).fields().stream()
                        .noneMatch(each -> each.name().equals("NUMBER")
                                && each.constant() instanceof Integer number
                                && number >= ReleaseName.NUMBER);
    }

    /** Returns the warning, given the name of the runtime's release. */
    public static String warning(String runtime) {
        try {
            return "Reknit's runtime " + runtime + " is older than its weaver " + ReleaseName.of(OlderRuntime.class)
                    + ", so woven classes may fail with a NoSuchMethodError; use the same release for the plugin and"
                    + " all dependencies on dev.reknit";
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
