package dev.reknit.spring.internal.rewrite;

import org.jspecify.annotations.Nullable;
import org.openrewrite.ExecutionContext;
import org.openrewrite.Recipe;
import org.openrewrite.Tree;
import org.openrewrite.TreeVisitor;
import org.openrewrite.text.PlainText;

/** Adds the difference and the remedy to the marks of the text edits, which end in {@code ⟨⟩}. */
public final class ExplainMarks extends Recipe {
    @Override
    public String getDisplayName() {
        return "Explain the marks";
    }

    @Override
    public String getDescription() {
        return "A step of Reknit's migration recipes; do not run it alone.";
    }

    @Override
    public TreeVisitor<?, ExecutionContext> getVisitor() {
        return new TreeVisitor<Tree, ExecutionContext>() {
            @Override
            public @Nullable Tree visit(@Nullable Tree tree, ExecutionContext context) {
                return tree instanceof PlainText file && SourceText.isJava(file)
                        ? SourceText.edit(file, ExplainMarks::explain)
                        : tree;
            }
        };
    }

    private static String explain(String source) {
        String explained = source;
        for (ReviewMark each : ReviewMark.values()) {
            explained =
                    explained.replace("@" + each.annotation + "⟨⟩", "@" + each.annotation + "(\"" + each.text + "\")");
        }
        return explained;
    }
}
