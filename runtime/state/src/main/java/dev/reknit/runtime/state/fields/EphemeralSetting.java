package dev.reknit.runtime.state.fields;

import dev.reknit.runtime.config.PropertiesFile;
import dev.reknit.runtime.config.Setting;
import dev.reknit.runtime.internal.SourceProbe;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The syntax of {@code reknit/ephemeral} and the other lists of names that the weaver reads from the class path. */
public final class EphemeralSetting {
    private EphemeralSetting() {}

    /** Returns the binary names of classes, and the {@code class.field} names, in all lines of all files. */
    public static Set<String> names(List<byte[]> files) {
        return new TreeSet<>(names(files, SourceProbe.EPHEMERAL));
    }

    /** Returns the names in the lines with a key, in their order. */
    public static Set<String> names(List<byte[]> files, String key) {
        Set<String> names = new LinkedHashSet<>();
        for (byte[] file : files) {
            try {
                for (Setting each : PropertiesFile.read(SourceProbe.FILE, file).settings()) {
                    if (each.key().equals(key)) {
                        names.addAll(List.of(each.value().split("[,\\s]+", -1)));
                    }
                }
            } catch (IOException malformed) {
                // The build and the configuration report the file. Without its names, more is state, so nothing is
                // lost.
            }
        }
        names.remove("");
        return names;
    }

    /** Returns the advice to declare a constant or its class, as a clause that ends with the line to paste. */
    public static String constantAdvice(String name) {
        return "to save a constant that never changes by its name, add to reknit.properties on the class path: "
                + SourceProbe.CONSTANTS + " = " + name;
    }

    /** Returns the advice to declare a field of a library, as a clause that ends with the line to paste. */
    public static String advice(String className, String field) {
        return "if " + className.substring(className.lastIndexOf('.') + 1) + '.' + field
                + " holds none of your data, add to reknit.properties on the class path: " + SourceProbe.EPHEMERAL
                + " = " + className + '.' + field;
    }
}
