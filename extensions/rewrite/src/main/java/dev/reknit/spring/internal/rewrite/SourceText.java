package dev.reknit.spring.internal.rewrite;

import java.util.function.UnaryOperator;
import org.openrewrite.SourceFile;
import org.openrewrite.binary.Binary;
import org.openrewrite.quark.Quark;
import org.openrewrite.remote.Remote;
import org.openrewrite.text.PlainTextParser;

/** Reads and edits a file as text, whichever parser has read it. */
final class SourceText {
    private SourceText() {}

    /** Returns the text; empty if OpenRewrite has not read the file. */
    static String of(SourceFile file) {
        return file instanceof Quark || file instanceof Remote || file instanceof Binary
                ? ""
                : PlainTextParser.convert(file).getText();
    }

    /** Returns the edited file, which has no syntax tree; or the same object, if the text stays. */
    static SourceFile edit(SourceFile file, UnaryOperator<String> edit) {
        String before = of(file);
        String after = edit.apply(before);
        return after.equals(before) ? file : PlainTextParser.convert(file).withText(after);
    }

    static String newline(String text) {
        return text.contains("\r\n") ? "\r\n" : "\n";
    }

    static boolean isJava(SourceFile file) {
        return file.getSourcePath().toString().endsWith(".java");
    }

    /** Returns whether a file has code that the recipes do not translate. */
    static boolean isKotlinOrGroovy(SourceFile file) {
        String path = file.getSourcePath().toString();
        return path.endsWith(".kt") || path.endsWith(".groovy");
    }
}
