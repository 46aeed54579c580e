package dev.reknit.jdbc.sql;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Caches statements that are built from a key. A commit sends a few kilobytes of SQL, nearly always the same. Reusing
 * the strings saves building them, and saves the driver hashing and comparing them to find its prepared statements.
 * Thread-safe.
 */
public final class SqlTexts<K> {
    private static final int MAX_TEXTS = 256;
    private static final SqlTexts<List<String>> JOINED = new SqlTexts<>(each -> String.join("; ", each));

    private final Map<K, String> texts = new ConcurrentHashMap<>();
    private final Function<K, String> build;

    /** @param build returns equal statements for equal keys */
    public SqlTexts(Function<K, String> build) {
        this.build = build;
    }

    /** Returns statements as one string, separated by semicolons. */
    public static String joined(List<String> statements) {
        return statements.size() == 1 ? statements.get(0) : JOINED.get(List.copyOf(statements));
    }

    /** @param key is retained, and must be immutable */
    public String get(K key) {
        String text = texts.get(key);
        if (text == null) {
            if (texts.size() >= MAX_TEXTS) {
                texts.clear();
            }
            text = build.apply(key);
            texts.put(key, text);
        }
        return text;
    }
}
