package dev.reknit.runtime.backup;

import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** Patterns of what a backup leaves out. One that begins with {@code /} is for paths from the folder; others are for these, and for names. */
final class Exclusions {
    private Exclusions() {}

    /** Patterns as users write them, also with a path from the working directory or an absolute one, in a form that holds wherever the folder is. */
    static List<String> from(Path root, List<String> patterns) {
        Set<String> all = new LinkedHashSet<>();
        String folder = root + "/";
        for (String each : patterns) {
            String pattern = each.replaceFirst("/$", "");
            String plain = pattern.replaceFirst("^\\./", "");
            String absolute = plain.startsWith("/") ? plain : Path.of("").toAbsolutePath() + "/" + plain;
            all.add(plain.equals(pattern) ? pattern : "/" + plain);
            if (pattern.contains("/") && absolute.startsWith(folder)) {
                all.add("/" + absolute.substring(folder.length()));
            }
        }
        return List.copyOf(all);
    }

    /**
     * Which paths from the folder are left out.
     *
     * @throws IllegalArgumentException if a pattern is none
     */
    static Predicate<Path> matching(List<String> patterns) {
        Predicate<Path> any = path -> false;
        for (String each : patterns) {
            boolean isAnchored = each.startsWith("/");
            PathMatcher matcher = FileSystems.getDefault().getPathMatcher("glob:" + each.substring(isAnchored ? 1 : 0));
            any = any.or(path -> matcher.matches(path) || (!isAnchored && matcher.matches(path.getFileName())));
        }
        return any;
    }
}
