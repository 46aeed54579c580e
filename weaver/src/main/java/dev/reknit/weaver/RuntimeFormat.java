package dev.reknit.weaver;

import dev.reknit.runtime.WeavingFormat;
import dev.reknit.runtime.internal.ReleaseName;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModelReader;
import dev.reknit.weaver.model.Marks;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Detects a runtime of another {@link WeavingFormat} than the weaver's, on which no woven class would run. */
public final class RuntimeFormat {
    private RuntimeFormat() {}

    /** Returns whether a class path has such a runtime. */
    public static boolean differsOn(ClassIndex classPath) {
        byte[] format = classPath.read(Marks.WEAVING_FORMAT);
        return format == null
                ? RuntimePart.POLICIES.isOn(classPath)
                : ClassModelReader.whole(format).fields().stream()
                        .noneMatch(each -> each.name().equals("NUMBER")
                                && each.constant() instanceof Integer number
                                && number == WeavingFormat.NUMBER);
    }

    /** Returns the error, given the name of the runtime's release. */
    public static String error(String runtime) {
        try {
            return "Reknit's runtime " + runtime + " has another weaving format than its weaver "
                    + ReleaseName.of(RuntimeFormat.class)
                    + "; use the same release for the plugin and all dependencies on dev.reknit";
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
