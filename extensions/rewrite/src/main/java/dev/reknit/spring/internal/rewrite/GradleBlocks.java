package dev.reknit.spring.internal.rewrite;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The braces of a Gradle script, in Groovy or Kotlin. Those in comments and strings do not count. */
final class GradleBlocks {
    private static final Pattern TOKEN =
            Pattern.compile("(?s)(?<comment>//[^\\r\\n]*+|/\\*.*?\\*/)|\"\"\".*?\"\"\"|'''.*?'''"
                    + "|\"(?:\\$\\{[^}\\n]*+}|\\\\.|[^\"\\\\\\n])*+\"|'(?:\\\\.|[^'\\\\\\n])*+'"
                    + "|(?<name>\\w*+)\\s*+(?<open>\\{)|(?<close>})");

    /**
     * A pair of braces.
     *
     * @param path the words before the braces around it and before its own, as in {@code /subprojects/dependencies}
     */
    record Block(String path, int open, int close) {}

    /** The script with spaces in place of its comments. */
    final String code;

    /** Inner blocks come before the block around them. */
    final List<Block> all = new ArrayList<>();

    GradleBlocks(String script) {
        StringBuilder blanked = new StringBuilder(script);
        Deque<Block> open = new ArrayDeque<>();
        for (Matcher token = TOKEN.matcher(script); token.find(); ) {
            if (token.group("comment") != null) {
                blanked.replace(token.start(), token.end(), " ".repeat(token.end() - token.start()));
            } else if (token.group("open") != null) {
                String around = open.isEmpty() ? "" : open.peek().path();
                open.push(new Block(around + "/" + token.group("name"), token.start("open"), -1));
            } else if (token.group("close") != null && !open.isEmpty()) {
                Block closed = open.pop();
                all.add(new Block(closed.path(), closed.open(), token.start()));
            }
        }
        code = blanked.toString();
    }

    Optional<Block> first(String path) {
        return all.stream().filter(each -> each.path().equals(path)).findFirst();
    }

    /** Returns the innermost block around a position. */
    Optional<Block> around(int position) {
        return all.stream()
                .filter(each -> each.open() < position && position < each.close())
                .findFirst();
    }
}
