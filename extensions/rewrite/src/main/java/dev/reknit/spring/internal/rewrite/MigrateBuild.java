package dev.reknit.spring.internal.rewrite;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.openrewrite.ExecutionContext;
import org.openrewrite.SourceFile;
import org.openrewrite.text.PlainText;

/**
 * Replaces the old library in the build. Reknit's artifacts take the place of its dependencies, and each module gets the
 * artifacts, the plugin and the {@code reknit.properties} that its own sources need. That file also has the marks that
 * concern the whole module.
 */
public final class MigrateBuild extends MigrationStep {
    private static final Addition COMPATIBILITY = new Addition(
            "reknit.properties",
            "Reads resilience4j.* from Spring's settings, with Resilience4j's defaults.",
            "reknit/compatibility",
            "resilience4j");
    private static final Addition NO_BULKHEADS = new Addition(
            "application.properties",
            "Spring Cloud had no bulkheads here, because resilience4j-bulkhead was not on the class path.",
            "spring.cloud.circuitbreaker.bulkhead.resilience4j.enabled",
            "false");

    /** A property for a resource of a module. */
    private record Addition(String file, String comment, String key, String value) {
        Path path(Path module) {
            return module.resolve("src/main/resources").resolve(file);
        }

        /** It comes first, because the end of the file may belong to a profile. */
        String addTo(String text) {
            String newline = SourceText.newline(text);
            return Pattern.compile("(?m)^\\s*" + Pattern.quote(key) + "\\b")
                            .matcher(text)
                            .find()
                    ? text
                    : "# " + comment + newline + key + " = " + value + newline + (text.isEmpty() ? "" : newline + text);
        }
    }

    /**
     * Creates the step.
     *
     * @param library {@code RESILIENCE4J} or {@code SPRING_RETRY}
     */
    @JsonCreator
    public MigrateBuild(@JsonProperty("library") String library) {
        super(library);
    }

    @Override
    public String getDisplayName() {
        return "Migrate the build";
    }

    /** Creates the missing files without content, which {@link #edit} then adds. */
    @Override
    public Collection<SourceFile> generate(
            BuildSurvey survey, Collection<SourceFile> generated, ExecutionContext context) {
        Set<Path> needed = new TreeSet<>();
        survey.modules().forEach((module, needs) -> {
            if (!needs.marks.isEmpty()) {
                needed.add(COMPATIBILITY.path(module));
            }
            additions(module, needs, survey).forEach(each -> needed.add(each.path(module)));
            if (needs.needsArtifacts() && survey.buildFiles(module).isEmpty()) {
                for (String dsl : List.of("", ".kts")) {
                    if (survey.hasFile(Path.of("settings.gradle" + dsl))) {
                        needed.add(module.resolve("build.gradle" + dsl));
                    }
                }
            }
        });
        // The recipe of the other library may need the same file.
        generated.forEach(each -> needed.remove(each.getSourcePath()));
        return needed.stream()
                .filter(each -> !survey.hasFile(each))
                .<SourceFile>map(
                        each -> PlainText.builder().sourcePath(each).text("").build())
                .toList();
    }

    @Override
    SourceFile edit(SourceFile file, BuildSurvey survey, ExecutionContext context) {
        Path path = file.getSourcePath();
        if (PomEdit.isPom(file) || GradleEdit.isScript(file)) {
            ModuleNeeds needs = survey.modules().getOrDefault(BuildSurvey.folder(path), new ModuleNeeds());
            return PomEdit.isPom(file)
                    ? new PomEdit(file, old()).apply(needs, survey.keepsLibrary())
                    : SourceText.edit(
                            file,
                            text -> new GradleEdit(text, old(), survey.aliases()).apply(needs, survey.keepsLibrary()));
        }
        SourceFile edited = file;
        for (Map.Entry<Path, ModuleNeeds> module : survey.modules().entrySet()) {
            if (COMPATIBILITY.path(module.getKey()).equals(path)) {
                edited =
                        SourceText.edit(edited, text -> marked(text, survey.marks(module.getKey(), module.getValue())));
            }
            for (Addition each : List.of(COMPATIBILITY, NO_BULKHEADS)) {
                if (each.path(module.getKey()).equals(path)
                        && additions(module.getKey(), module.getValue(), survey).contains(each)) {
                    edited = SourceText.edit(edited, each::addTo);
                }
            }
        }
        return edited;
    }

    private static String marked(String text, List<ReviewMark> marks) {
        String newline = SourceText.newline(text);
        String comments = marks.stream()
                .filter(each -> !text.contains(each.comment()))
                .map(each -> "# " + each.comment() + newline)
                .collect(Collectors.joining());
        return comments + (comments.isEmpty() || text.isEmpty() ? "" : newline) + text;
    }

    /** Reknit reads every {@code reknit.properties} on the class path, and a library's own tests need one too. */
    private List<Addition> additions(Path module, ModuleNeeds needs, BuildSurvey survey) {
        boolean migrated = needs.needsArtifacts()
                || (needs.hasMainSources
                        && survey.buildFiles(module).stream().anyMatch(each -> declaresLibrary(each, survey)));
        if (old() != OldLibrary.RESILIENCE4J || !migrated) {
            return List.of();
        }
        return survey.hadNoCloudBulkheads(module, needs)
                ? List.of(COMPATIBILITY, NO_BULKHEADS)
                : List.of(COMPATIBILITY);
    }

    private boolean declaresLibrary(SourceFile buildFile, BuildSurvey survey) {
        return PomEdit.isPom(buildFile)
                ? new PomEdit(buildFile, old()).declaresLibrary()
                : new GradleEdit(SourceText.of(buildFile), old(), survey.aliases()).declaresLibrary();
    }
}
