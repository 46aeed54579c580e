package dev.reknit.runtime.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Detects whether an application may have settings, without loading the classes that read settings. Those classes apply
 * the same tests to system properties and environment variables, so they never find a setting that this class has
 * missed.
 */
public final class SourceProbe {
    /** The name of the configuration file, in the working directory and on the class path. */
    public static final String FILE = "reknit.properties";

    /** The key that lists the classes and fields which are not state. It is read from the class path only. */
    public static final String EPHEMERAL = "reknit/ephemeral";

    /** The key that lists the classes and fields whose constants are saved by name. It is read like the one above. */
    public static final String CONSTANTS = "reknit/constants";

    /** The key that lists the methods of libraries which run a function in place. It is read like the one above. */
    public static final String IN_PLACE = "reknit/runsInPlace";

    /** The prefix of the keys of stores. */
    public static final String STORE = "reknit.store.";

    /** The prefix of the keys of the lock store. */
    public static final String LOCKS = "reknit.locks.";

    /** The prefix of the keys of databases. */
    public static final String JDBC = "reknit.jdbc.";

    /** MicroProfile's switch for all policies but {@code Fallback}. */
    public static final String NON_FALLBACK = "MP_Fault_Tolerance_NonFallback_Enabled";

    /**
     * Whether the code runs in a GraalVM native image, or in its builder. Every application loads this class, so
     * testing the flag loads no other.
     */
    public static final boolean IN_NATIVE_IMAGE =
            List.of("runtime", "buildtime").contains(System.getProperty("org.graalvm.nativeimage.imagecode", ""));

    private SourceProbe() {}

    /** Returns whether a key is one of those that the weaver reads from the class path. */
    public static boolean isDeclaration(String key) {
        return key.equals(EPHEMERAL) || key.equals(CONSTANTS) || key.equals(IN_PLACE);
    }

    /**
     * Returns whether the working directory, the system properties or the environment variables may have a setting.
     *
     * @param policies the simple names of the annotations that can be configured
     */
    public static boolean processMayHaveSettings(Collection<String> policies) {
        for (String each : System.getProperties().stringPropertyNames()) {
            if (mayBeKey(each)) {
                return true;
            }
        }
        return !variablesAmong(System.getenv().keySet(), policies).isEmpty() || workingFileMayExist();
    }

    /** Returns false only if the file in the working directory is certainly absent. A broken link counts as a file. */
    public static boolean workingFileMayExist() {
        try {
            return !Files.notExists(Path.of(FILE).toAbsolutePath(), LinkOption.NOFOLLOW_LINKS);
        } catch (SecurityException denied) {
            return true;
        }
    }

    /** Returns false only if neither a class loader nor its parents have the file. */
    public static boolean classPathMayHaveFile(@Nullable ClassLoader loader) {
        try {
            for (ClassLoader each = loader; each != null; each = each.getParent()) {
                if (each.getResources(FILE).hasMoreElements()) {
                    return true;
                }
            }
            return false;
        } catch (IOException | RuntimeException unreadable) {
            return true; // The configuration classes will retry the read, and report the failure.
        }
    }

    /** Returns whether the name of a system property has the form of a key. */
    public static boolean mayBeKey(String name) {
        return name.indexOf('/') >= 0 || name.equals(NON_FALLBACK) || isStorageKey(name);
    }

    /** Returns whether a key configures a store, the lock store or a database. */
    public static boolean isStorageKey(String key) {
        return key.startsWith(STORE) || key.startsWith(LOCKS) || key.startsWith(JDBC);
    }

    /** Returns the names of the environment variables that may stand for a key. */
    public static List<String> variablesAmong(Collection<String> names, Collection<String> policies) {
        Set<String> upperPolicies = new HashSet<>();
        for (String each : policies) {
            upperPolicies.add(each.toUpperCase(Locale.ROOT));
        }
        List<String> found = new ArrayList<>();
        for (String each : names) {
            if (mayBeVariable(variableName(each).toUpperCase(Locale.ROOT), upperPolicies)) {
                found.add(each);
            }
        }
        return found;
    }

    private static boolean mayBeVariable(String upper, Set<String> policies) {
        // A policy's name begins the variable or follows an underscore, and ends before one. It may contain others.
        for (int end = upper.indexOf('_'); end >= 0; end = upper.indexOf('_', end + 1)) {
            for (int start = 0; start < end; start = upper.indexOf('_', start) + 1) {
                if (policies.contains(upper.substring(start, end))) {
                    return true;
                }
            }
        }
        return upper.endsWith("_ENABLED")
                || upper.endsWith("_ORDER")
                || upper.endsWith("_CONFIGURATION")
                || upper.startsWith("REKNIT_");
    }

    /** Replaces each character of a key that is not an ASCII letter or digit with an underscore. */
    public static String variableName(String key) {
        char[] name = key.toCharArray();
        for (int i = 0; i < name.length; i++) {
            if (name[i] >= 128 || !Character.isLetterOrDigit(name[i])) {
                name[i] = '_';
            }
        }
        return new String(name);
    }
}
