package dev.reknit.runtime.search;

import java.util.List;
import java.util.Set;

/**
 * The classes that belong to the same application as a given class, rather than to a library. They share the first two
 * segments of the package name, such as {@code com.acme}, or the first three if many projects share the first two, as
 * in {@code io.github.acme}.
 *
 * @param prefix the prefix of their binary names; empty for the unnamed package
 */
record ApplicationPackages(String prefix) {
    private static final Set<String> SHARED =
            Set.of("ac apache bitbucket co com eclipse edu github gitlab google gov net org reknit".split(" "));

    static ApplicationPackages of(Class<?> type) {
        String[] parts = type.getPackageName().split("\\.", -1);
        int count = Math.min(parts.length, parts.length > 1 && SHARED.contains(parts[1]) ? 3 : 2);
        String top = String.join(".", List.of(parts).subList(0, count));
        return new ApplicationPackages(top.isEmpty() ? "" : top + ".");
    }

    boolean contain(String className) {
        return prefix.isEmpty() ? className.indexOf('.') < 0 : className.startsWith(prefix);
    }
}
