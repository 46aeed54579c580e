package dev.reknit.jdbc.transaction;

import java.util.List;
import java.util.regex.Pattern;

/** Splits an SQL text into statements, so that each can be classified by its leading keywords. */
final class SqlText {
    /** A comment, a quoted string or name, or the end of a statement. */
    private static final Pattern TOKEN = Pattern.compile(
            "(?s)/\\*.*?\\*/|(?:--|#)[^\\n]*|'(?:[^'\\\\]++|\\\\.)*+'|\"[^\"]*\"|`[^`]*`|\\$\\$.*?\\$\\$|;");

    private SqlText() {}

    /** Returns the statements of a text, with a blank in place of each comment, quoted string and quoted name. */
    static List<String> statements(CharSequence sql) {
        String code = TOKEN.matcher(sql).replaceAll(token -> token.group().equals(";") ? ";" : " ");
        return List.of(code.split(";", -1));
    }
}
