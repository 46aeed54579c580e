package dev.reknit.runtime.internal;

import java.io.IOException;
import java.net.JarURLConnection;
import java.net.URL;
import java.util.jar.Attributes;
import org.jspecify.annotations.Nullable;

/** The version and the commit in the manifest of one of Reknit's jars. */
public final class ReleaseName {
    /** The length of the commits in the table of releases. */
    private static final int COMMIT_LENGTH = 8;

    private ReleaseName() {}

    /** Returns a text such as {@code 0.1.0-M7 (commit 6694f5d6)}, or {@code (unpacked)} for a class outside a jar. */
    public static String of(Class<?> type) throws IOException {
        String version = type.getPackage().getImplementationVersion();
        if (version == null) {
            return "(unpacked)";
        }
        URL file = type.getResource("/" + type.getName().replace('.', '/') + ".class");
        Attributes manifest =
                file != null && file.openConnection() instanceof JarURLConnection jar ? jar.getMainAttributes() : null;
        return of(version, manifest);
    }

    /** Returns the same text for a version and the main attributes of a manifest. */
    public static String of(String version, @Nullable Attributes manifest) {
        String commit = manifest == null ? null : manifest.getValue("Implementation-Build");
        return commit == null
                ? version
                : version + " (commit " + commit.substring(0, Math.min(commit.length(), COMMIT_LENGTH)) + ")";
    }
}
