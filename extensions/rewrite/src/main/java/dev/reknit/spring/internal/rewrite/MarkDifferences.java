package dev.reknit.spring.internal.rewrite;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.openrewrite.ExecutionContext;
import org.openrewrite.SourceFile;
import org.openrewrite.java.tree.J;

/**
 * Marks the code and the settings whose behaviour the migration changes, and all uses of the old library that are not
 * translated. It runs first, while the files have their types.
 */
public final class MarkDifferences extends MigrationStep {
    private static final Pattern IMPORT = Pattern.compile("(?m)^import\\s.*\\R");
    private static final Pattern AFTER_PACKAGE =
            Pattern.compile("(?m)(?=^import\\s)|^package\\s.*\\R(?![\\s\\S]*^import\\s)");

    /**
     * Creates the step.
     *
     * @param library {@code RESILIENCE4J} or {@code SPRING_RETRY}
     */
    @JsonCreator
    public MarkDifferences(@JsonProperty("library") String library) {
        super(library);
    }

    @Override
    public String getDisplayName() {
        return "Mark the differences";
    }

    @Override
    SourceFile edit(SourceFile file, BuildSurvey survey, ExecutionContext context) {
        if (file instanceof J.CompilationUnit unit) {
            return (SourceFile) new DifferenceVisitor(old(), survey).visitNonNull(unit, context);
        }
        if (SettingsFile.isSettings(file) && SourceNeeds.isMain(file)) {
            return SourceText.edit(file, text -> survey.marked(file));
        }
        if (SourceText.isKotlinOrGroovy(file)) {
            return SourceText.edit(file, this::markFile);
        }
        return SourceText.isJava(file) ? SourceText.edit(file, this::removeImports) : file;
    }

    /** An import that cannot be resolved is a mark that fits into any Kotlin or Groovy file. */
    private String markFile(String source) {
        ReviewMark mark = old().remainingUse;
        if (!old().isNamedIn(source) || source.contains(mark.annotation)) {
            return source;
        }
        Matcher place = AFTER_PACKAGE.matcher(source);
        int at = place.find() ? place.end() : 0;
        return source.substring(0, at) + "import " + mark.annotation + " // " + mark.text + SourceText.newline(source)
                + source.substring(at);
    }

    /** The other library's recipe has edited this file, so it has no types. Without imports, no use compiles. */
    private String removeImports(String source) {
        return IMPORT.matcher(source)
                .replaceAll(each -> old().isNamedIn(each.group()) ? "" : Matcher.quoteReplacement(each.group()));
    }
}
