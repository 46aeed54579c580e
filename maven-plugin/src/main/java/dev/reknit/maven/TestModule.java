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
 * Computes the JVM options for the woven tests of a named module. Tests run inside the module under test, whose
 * declaration covers only the main classes. Woven tests may need more runtime modules, and the runtime may need
 * reflective access to their packages.
 */
final class TestModule {
    /** The property that Surefire and Failsafe read, and other plugins add to. */
    static final String OPTIONS = "argLine";

    private TestModule() {}

    /**
     * Returns the options that the test JVM needs, possibly none.
     *
     * @param needed the part of the runtime that the woven tests call
     * @param packages the packages of the woven tests
     */
    static List<String> options(ModuleDeclaration module, RuntimePart needed, Set<String> packages) {
        List<String> options = new ArrayList<>();
        // If the module does not read the runtime, the runtime is on the class path and needs no options.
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

    /** Prepends options to the project's {@code argLine} property. */
    static void add(List<String> options, Properties project) {
        String before = project.getProperty(OPTIONS, "");
        project.setProperty(OPTIONS, (String.join(" ", options) + " " + before).strip());
    }

    /**
     * Returns a warning if Surefire's configuration would start the tests without the options.
     *
     * @param configured the {@code argLine} in Surefire's configuration; null if it has none and uses the property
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
