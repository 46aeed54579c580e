package dev.reknit.jdbc.transaction;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Recognizes the savepoints and rollbacks that an application sends as SQL text instead of through JDBC. A savepoint
 * that is not known, such as one with a quoted name, is assumed to precede all atomic calls. Not thread-safe.
 */
final class TextSavepoints {
    private static final Pattern KEYWORD = Pattern.compile("(?i)savepoint|rollback|release|abort");
    private static final Pattern SET = Pattern.compile("(?i)\\s*savepoint\\s+(\\w+)\\s*");
    private static final Pattern RELEASE = Pattern.compile("(?i)\\s*release(?:\\s+savepoint)?\\s+(\\w+)\\s*");
    private static final Pattern ROLLBACK_TO =
            Pattern.compile("(?i)\\s*rollback(?:\\s+(?:work|transaction))?\\s+to\\b(?:\\s+savepoint\\b)?\\s*(\\w*)");
    private static final Pattern ROLLBACK = Pattern.compile("(?i)\\s*(?:rollback|abort)\\b(?!\\s+prepared\\b)");

    /** Begins a statement whose body may have further semicolons, and statements that do not run now. */
    private static final Pattern ROUTINE =
            Pattern.compile("(?is)\\s*(?:do\\b|begin\\s+not\\b|create\\b.*\\b(?:function|procedure|trigger|event)\\b)");

    private final Map<String, UnitMark> marks = new HashMap<>(0);

    /**
     * Reads a text that is about to be executed.
     *
     * @param toSavepoint receives the mark of each savepoint that the text rolls back to
     * @return whether the text rolls back the whole transaction
     */
    boolean read(CharSequence sql, Consumer<UnitMark> toSavepoint) {
        if (!KEYWORD.matcher(sql).find()) {
            return false;
        }
        for (String each : SqlText.statements(sql)) {
            Matcher matcher = SET.matcher(each);
            if (matcher.matches()) {
                marks.put(name(matcher), UnitMark.now());
            } else if (matcher.usePattern(RELEASE).matches()) {
                marks.remove(name(matcher)); // The name may now stand for an earlier savepoint.
            } else if (matcher.usePattern(ROLLBACK_TO).lookingAt()) {
                toSavepoint.accept(marks.getOrDefault(name(matcher), UnitMark.OUTSIDE));
            } else if (matcher.usePattern(ROLLBACK).lookingAt()) {
                return true;
            } else if (matcher.usePattern(ROUTINE).lookingAt()) {
                break;
            }
        }
        return false;
    }

    private static String name(Matcher matched) {
        return matched.group(1).toLowerCase(Locale.ROOT);
    }
}
