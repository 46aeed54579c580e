package dev.reknit.runtime.backup;

import dev.reknit.runtime.internal.OperatingSystem;
import java.io.File;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The patterns of paths that a backup excludes. A pattern that begins with {@code /} matches paths relative to the
 * source folder; any other also matches file names.
 */
final class Exclusions {
    private static final String ESCAPE_OR_CLASS = "\\\\.|\\[[^]]*]";
    /** One token of a glob: an escape, a character class, a group in braces, two asterisks, or one character. */
    private static final Pattern TOKEN =
            Pattern.compile("(?s)" + ESCAPE_OR_CLASS + "|\\{(?:" + ESCAPE_OR_CLASS + "|[^}])*}|\\*\\*|.");

    private Exclusions() {}

    /**
     * Normalizes the user's patterns so that they do not depend on the folder's location. They may be absolute, or
     * relative to the working directory.
     */
    static List<String> from(Path root, List<String> patterns) {
        Set<String> all = new LinkedHashSet<>();
        for (String each : patterns) {
            String pattern = OperatingSystem.portableGlob(each).replaceFirst("/$", "");
            String plain = pattern.replaceFirst("^\\./", "");
            // "./logs" becomes "/logs", which is anchored at the source folder.
            all.add(plain.equals(pattern) ? pattern : "/" + plain);
            // "**/tmp" must also match at the top, as "/tmp". This variant is recorded as a separate pattern, so that
            // the patterns in existing backups keep their meaning.
            if (plain.matches("/?\\*\\*/.+")) {
                all.add("/" + plain.replaceFirst("^/?(\\*\\*/)+", ""));
            }
            // For the source "/srv/shop", the pattern "/srv/shop/logs" also yields "/logs".
            String within = pattern.contains("/") ? within(root, plain) : null;
            if (within != null) {
                all.add("/" + within);
            }
        }
        return List.copyOf(all);
    }

    /**
     * Returns the part of a pattern that follows the source folder's path; null if it does not begin with that path.
     * Links are not resolved: even if {@code /app} leads to the source, {@code /app/config} may mean a path within it.
     */
    private static @Nullable String within(Path root, String pattern) {
        String folder = root.toString().replace(File.separatorChar, '/') + "/";
        String absolute = pattern.startsWith("/") || (OperatingSystem.IS_WINDOWS && pattern.matches("[A-Za-z]:/.*"))
                ? pattern
                : Path.of("").toAbsolutePath().toString().replace(File.separatorChar, '/') + "/" + pattern;
        return absolute.regionMatches(OperatingSystem.IS_WINDOWS, 0, folder, 0, folder.length())
                ? absolute.substring(folder.length())
                : null;
    }

    /**
     * Returns a predicate for the excluded paths, relative to the source folder.
     *
     * @throws IllegalArgumentException if a pattern is not valid
     */
    static Predicate<String> matching(List<String> patterns) {
        Predicate<String> any = path -> false;
        for (String each : patterns) {
            boolean isAnchored = each.startsWith("/");
            Predicate<String> matcher =
                    regex(each.substring(isAnchored ? 1 : 0)).asMatchPredicate();
            any = any.or(path -> matcher.test(path) || (!isAnchored && matcher.test(FileNames.last(path))));
        }
        return any;
    }

    /**
     * Translates a glob into a regular expression. The JDK's matcher is used only to check the syntax, because it would
     * match names as the locale decodes them.
     */
    private static Pattern regex(String glob) {
        PathMatcher _ = FileSystems.getDefault().getPathMatcher("glob:" + glob);
        return Pattern.compile(
                translate(glob, /* inGroup= */ false),
                Pattern.DOTALL | (File.separatorChar == '/' ? 0 : Pattern.CASE_INSENSITIVE));
    }

    private static String translate(String glob, boolean inGroup) {
        return TOKEN.matcher(glob)
                .results()
                .map(each -> token(each.group(), inGroup))
                .collect(Collectors.joining());
    }

    private static String token(String token, boolean inGroup) {
        return switch (token.charAt(0)) {
            case '*' -> token.length() == 1 ? "[^/]*" : ".*";
            case '?' -> "[^/]";
            case ',' -> inGroup ? "|" : ",";
            case '\\' -> Pattern.quote(token.substring(1));
            case '{' -> "(?:" + translate(token.substring(1, token.length() - 1), /* inGroup= */ true) + ")";
            case '[' -> characterClass(token);
            default -> Pattern.quote(token);
        };
    }

    /** Translates a class such as {@code [!a-c]}, in which {@code !} negates. It never matches a slash. */
    private static String characterClass(String token) {
        String withSpecialCharactersEscaped = token.substring(1).replaceAll("[\\\\\\[&^]", "\\\\$0");
        return "(?!/)[" + withSpecialCharactersEscaped.replaceFirst("^!", "^");
    }
}
