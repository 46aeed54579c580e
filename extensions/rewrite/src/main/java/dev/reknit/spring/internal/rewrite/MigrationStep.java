package dev.reknit.spring.internal.rewrite;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.openrewrite.ExecutionContext;
import org.openrewrite.Option;
import org.openrewrite.ScanningRecipe;
import org.openrewrite.SourceFile;
import org.openrewrite.Tree;
import org.openrewrite.TreeVisitor;

/** A step that surveys the unchanged build, and then edits one file at a time. */
public abstract class MigrationStep extends ScanningRecipe<BuildSurvey> {
    @Option(displayName = "Library", description = "The library to replace.", example = "RESILIENCE4J")
    private final String library;

    MigrationStep(String library) {
        this.library = library;
    }

    /** Returns the edited file, or the same object. */
    abstract SourceFile edit(SourceFile file, BuildSurvey survey, ExecutionContext context);

    /** Returns the option, for OpenRewrite's reports. */
    public String getLibrary() {
        return library;
    }

    OldLibrary old() {
        return OldLibrary.valueOf(library);
    }

    @Override
    public String getDescription() {
        return "A step of Reknit's migration recipes; do not run it alone.";
    }

    @Override
    public BuildSurvey getInitialValue(ExecutionContext context) {
        return new BuildSurvey(old());
    }

    @Override
    public TreeVisitor<?, ExecutionContext> getScanner(BuildSurvey survey) {
        return new TreeVisitor<Tree, ExecutionContext>() {
            @Override
            public @Nullable Tree visit(@Nullable Tree tree, ExecutionContext context) {
                if (tree instanceof SourceFile file) {
                    survey.add(file);
                }
                return tree;
            }
        };
    }

    @Override
    public TreeVisitor<?, ExecutionContext> getVisitor(BuildSurvey survey) {
        return new TreeVisitor<Tree, ExecutionContext>() {
            @Override
            public @Nullable Tree visit(@Nullable Tree tree, ExecutionContext context) {
                return tree instanceof SourceFile file ? edit(file, survey, context) : tree;
            }
        };
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof MigrationStep step
                && step.getClass() == getClass()
                && Objects.equals(step.library, library);
    }

    @Override
    public int hashCode() {
        return Objects.hash(getClass(), library);
    }
}
