package dev.reknit.weaver;

import java.util.List;
import java.util.regex.Pattern;

/**
 * A class name pattern, as used by the agent and the build plugins. Names are written with dots or slashes, nested
 * classes as {@code Outer$Inner}. {@code *} matches any characters including dots, so {@code com.acme.*} is a package
 * and its subpackages. {@code ?} matches one character other than a dot. {@code **.} and {@code ..} match zero or more
 * packages. A name without wildcards matches a class and its nested classes, or a package and its subpackages. Safe for
 * use by several threads.
 */
public final class ClassNamePattern {
    private static final String SUFFIX = ".class";

    private final String text;
    private final Pattern pattern;

    /** Whether the pattern has ever matched. Not volatile: a stale read only causes a redundant write. */
    private boolean used;

    private ClassNamePattern(String text, Pattern pattern) {
        this.text = text;
        this.pattern = pattern;
    }

    /** Reads a pattern. */
    public static ClassNamePattern of(String text) {
        String names = text.trim();
        names = (names.endsWith(SUFFIX) ? names.substring(0, names.length() - SUFFIX.length()) : names)
                .replace('/', '.');
        if (names.indexOf('*') < 0 && names.indexOf('?') < 0 && !names.contains("..")) {
            return new ClassNamePattern(text, Pattern.compile(Pattern.quote(names) + "(?:[.$].*)?"));
        }
        StringBuilder regex = new StringBuilder();
        int at = 0;
        while (at < names.length()) {
            if (names.startsWith("**.", at)) {
                regex.append("(?:.*\\.)?");
                at += 3;
            } else if (names.startsWith("..", at)) {
                regex.append("\\.(?:.*\\.)?");
                at += 2;
            } else {
                char letter = names.charAt(at++);
                regex.append(letter == '*' ? ".*" : letter == '?' ? "[^.]" : Pattern.quote(String.valueOf(letter)));
            }
        }
        return new ClassNamePattern(text, Pattern.compile(regex.toString()));
    }

    /** Whether a class name matches this pattern. */
    public boolean fits(String name) {
        boolean fits = pattern.matcher(name.replace('/', '.')).matches();
        if (fits && !used) {
            used = true;
        }
        return fits;
    }

    /** Whether the pattern has matched any name so far. */
    public boolean isUsed() {
        return used;
    }

    /** The pattern as it was written. */
    @Override
    public String toString() {
        return text;
    }

    /** Returns whether a name is included, which all are without patterns, and is not excluded. */
    public static boolean select(String name, List<ClassNamePattern> includes, List<ClassNamePattern> excludes) {
        boolean excluded = fitsAny(excludes, name);
        return (includes.isEmpty() || fitsAny(includes, name)) && !excluded;
    }

    /** Tests every pattern, without short-circuiting, so that each one that matches is marked as used. */
    private static boolean fitsAny(List<ClassNamePattern> patterns, String name) {
        boolean fits = false;
        for (ClassNamePattern each : patterns) {
            fits |= each.fits(name);
        }
        return fits;
    }
}
