package dev.reknit.weaver.project;

import dev.reknit.runtime.config.PropertiesFile;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.select.Configured;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The {@code reknit.properties} file that is packaged with the classes.
 *
 * @param settings its settings
 * @param problems the problems that do not depend on the classes
 */
record ConfigurationFile(Configured settings, List<Problem> problems) {
    static final String NAME = "reknit.properties";

    /** Reads the file of a directory of classes, if there is one. */
    static ConfigurationFile read(Path classes) throws IOException {
        byte[] content;
        try {
            content = Files.readAllBytes(classes.resolve(NAME));
        } catch (NoSuchFileException absent) {
            return new ConfigurationFile(Configured.NONE, List.of());
        }
        try {
            PropertiesFile file = PropertiesFile.read(NAME, content);
            Configured settings = Configured.of(file.withoutDeclarations());
            List<Problem> problems = new ArrayList<>(settings.problems());
            if (!file.doubt().isEmpty()) {
                problems.add(Problem.at(NAME, Problem.Severity.WARNING, file.doubt()));
            }
            return new ConfigurationFile(settings, problems);
        } catch (IOException malformed) {
            Problem problem = new Problem(
                    Problem.Severity.ERROR, NAME, "", "file", null, null, String.valueOf(malformed.getMessage()));
            return new ConfigurationFile(Configured.NONE, List.of(problem));
        }
    }
}
