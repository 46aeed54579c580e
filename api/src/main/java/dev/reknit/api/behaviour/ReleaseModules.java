package dev.reknit.api.behaviour;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The Maven modules in the checkout of a release, as folders relative to its root. */
final class ReleaseModules {
    private static final Pattern OWN_ARTIFACT = Pattern.compile("(?s)</parent>.*?<artifactId>(.*?)<");
    private static final Pattern DEPENDENCY =
            Pattern.compile("(?s)<dependency>\\s*<groupId>dev.reknit</groupId>\\s*<artifactId>(.*?)<.*?</dependency>");
    private static final Pattern UNPUBLISHED = Pattern.compile("api|benchmarks|(scenarios|samples)/.*");

    private final Map<String, String> pomsByModule = new HashMap<>();
    private final Map<String, String> modulesByArtifact = new HashMap<>();

    ReleaseModules(Path root) throws IOException {
        try (Stream<Path> files = Files.walk(root, 4)) {
            for (Path file : files.filter(each -> each.endsWith("pom.xml")).toList()) {
                String module = JavaSource.relative(root, file).replace("/pom.xml", "");
                String pom = Files.readString(file);
                Matcher artifact = OWN_ARTIFACT.matcher(pom);
                if (artifact.find()) {
                    pomsByModule.put(module, pom.replaceAll("(?s)<dependencyManagement>.*</dependencyManagement>", ""));
                    modulesByArtifact.put(artifact.group(1), module);
                }
            }
        }
    }

    /** Returns these modules, and those with their fixtures. Maven takes the others from the current build. */
    Set<String> withFixtures(Collection<String> modules) {
        Set<String> reached = new TreeSet<>();
        modules.forEach(each -> reach(each, reached));
        return reached;
    }

    private void reach(String module, Set<String> reached) {
        if (!reached.add(module)) {
            return;
        }
        for (String folder = module; !folder.isEmpty(); folder = folder.replaceFirst("/?[^/]+$", "")) {
            DEPENDENCY.matcher(pomsByModule.getOrDefault(folder, "")).results().forEach(each -> {
                String needed = modulesByArtifact.get(each.group(1));
                if (needed != null
                        && (UNPUBLISHED.matcher(needed).matches()
                                || each.group().contains("test-jar"))) {
                    reach(needed, reached);
                }
            });
        }
    }
}
