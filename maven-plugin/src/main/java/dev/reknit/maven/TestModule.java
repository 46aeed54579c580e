package dev.reknit.maven;

import dev.reknit.weaver.ModuleDeclaration;
import dev.reknit.weaver.RuntimePart;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Tests run as a part of the module that they test, and its declaration is about what it delivers. Woven tests may call more of the runtime,
 * and have objects that it must look into. The JVM of the tests is told so by options.
 */
final class TestModule {
    /** The property that Surefire and Failsafe read, and other plugins add to. */
    static final String OPTIONS = "argLine";

    private TestModule() {}

    /**
     * What the JVM of the tests has to be told; empty for nothing.
     *
     * @param needed what the woven tests call
     * @param packages where they are
     */
    static List<String> options(ModuleDeclaration module, RuntimePart needed, Set<String> packages) {
        List<String> options = new ArrayList<>();
        // If the module needs nothing of the runtime, that is on the class path, which is open to all.
        if (module.reads(RuntimePart.POLICIES) && needed != RuntimePart.POLICIES) {
            if (!module.reads(needed)) {
                String parts = Arrays.stream(RuntimePart.values())
                        .filter(each -> each.compareTo(needed) <= 0)
                        .flatMap(each -> each.ownModules().stream())
                        .collect(Collectors.joining(","));
                options.add("--add-reads " + module.name() + "=" + parts);
            }
            packages.stream()
                    .filter(each -> !module.opens(each))
                    .forEach(each -> options.add("--add-opens " + module.name() + "/" + each + "=" + needed.module()));
        }
        return options;
    }

    /** Adds options to those that there are. */
    static void add(List<String> options, Properties project) {
        String before = project.getProperty(OPTIONS, "");
        project.setProperty(OPTIONS, (String.join(" ", options) + " " + before).strip());
    }

    /**
     * What to say if the tests are started without the options.
     *
     * @param configured what the POM has Surefire give to the JVM; null for nothing but the property
     */
    static Optional<String> unheeded(@Nullable String configured, List<String> options) {
        return configured == null || configured.contains("{" + OPTIONS + "}")
                ? Optional.empty()
                : Optional.of("woven tests of this module need " + String.join(" ", options)
                        + ", and the configuration of maven-surefire-plugin has an " + OPTIONS
                        + " of its own; begin it with @{"
                        + OPTIONS + "}");
    }
}
