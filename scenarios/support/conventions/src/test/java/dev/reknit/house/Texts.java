package dev.reknit.house;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The strings in Java sources. Literals that are joined only by {@code +} count as one string. */
final class Texts {
    private static final Pattern TOKEN = Pattern.compile(
            "//[^\n]*|/\\*.*?\\*/|'(?:[^'\\\\]|\\\\.)+'|\"\"\".*?\"\"\"|(\"(?:[^\"\\\\\n]|\\\\.)*\")|([;{}])",
            Pattern.DOTALL);
    private static final Pattern JOINED = Pattern.compile("\\s*\\+\\s*");

    private Texts() {}

    /** Returns the strings of a source, except text blocks. */
    static List<String> of(String source) {
        return statements(source).stream().flatMap(List::stream).toList();
    }

    /** The same, with {@code …} between those of one statement. */
    static List<String> ofStatements(String source) {
        return statements(source).stream().map(each -> String.join("…", each)).toList();
    }

    private static List<List<String>> statements(String source) {
        List<List<String>> statements = new ArrayList<>();
        List<String> texts = new ArrayList<>();
        Matcher token = TOKEN.matcher(source);
        int end = -1;
        while (token.find()) {
            String literal = token.group(1);
            if (token.group(2) != null) {
                statements.add(texts);
                texts = new ArrayList<>();
            } else if (literal != null) {
                String text = literal.substring(1, literal.length() - 1).translateEscapes();
                boolean joined = !texts.isEmpty()
                        && JOINED.matcher(source.substring(end, token.start())).matches();
                texts.add(joined ? texts.remove(texts.size() - 1) + text : text);
                end = token.end();
            }
        }
        statements.add(texts);
        return statements;
    }
}
