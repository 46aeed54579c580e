package dev.reknit.weaver.rules;

import java.util.List;
import org.aspectj.weaver.patterns.NamePattern;
import org.aspectj.weaver.patterns.WildTypePattern;
import org.jspecify.annotations.Nullable;

/**
 * A type name pattern, matched against names without reading the types. Nested types are separated like packages:
 * {@code a.B.C} matches {@code a.B$C}. It has no false negatives. Immutable.
 */
record TypeNamePattern(List<NamePattern> parts) {
    /** Converts AspectJ's pattern; null if it cannot rule out any type by name alone. */
    static @Nullable TypeNamePattern of(WildTypePattern pattern) {
        List<NamePattern> parts = List.of(pattern.getNamePatterns());
        boolean any = parts.isEmpty() || (parts.size() == 1 && parts.get(0).isAny());
        boolean odd = parts.stream().anyMatch(each -> each.toString().indexOf('$') >= 0);
        return any || odd || pattern.getDimensions() > 0 ? null : new TypeNamePattern(parts);
    }

    /** Whether a name matches. The pattern may omit {@code java.lang} or an imported package. */
    boolean fits(TypeName name) {
        char[][] segments = name.segments();
        return fits(0, segments, 0)
                || (parts.size() == 1 && segments.length > 0 && parts.get(0).matches(segments[segments.length - 1]))
                || (name.isOfJavaLang() && fits(0, segments, 2));
    }

    private boolean fits(int part, char[][] segments, int segment) {
        if (part == parts.size()) {
            return segment == segments.length;
        }
        NamePattern next = parts.get(part);
        if (next == NamePattern.ELLIPSIS) {
            for (int rest = segment; rest <= segments.length; rest++) {
                if (fits(part + 1, segments, rest)) {
                    return true;
                }
            }
            return false;
        }
        return segment < segments.length && next.matches(segments[segment]) && fits(part + 1, segments, segment + 1);
    }

    /** Whether the pattern may match a name with this prefix; true if in doubt. */
    boolean mayBegin(String beginning) {
        if (parts.size() == 1) {
            return true;
        }
        int part = 0;
        for (String each : beginning.split("\\.")) {
            if (part == parts.size() || parts.get(part) == NamePattern.ELLIPSIS) {
                return part < parts.size();
            }
            if (!parts.get(part++).matches(each)) {
                return false;
            }
        }
        return true;
    }

    /** Whether the first segment of the pattern is literally this name. */
    boolean begins(String name) {
        return parts.get(0).toString().equals(name);
    }
}
