package dev.reknit.runtime.state.fields;

import java.util.Set;

/**
 * The deprecated rule that derives an application's packages from the name of a checkpointed class: for
 * {@code com.acme.shop.Cart}, everything under {@code com.acme}. It is the default of the agent's option {@code state},
 * and applies to unwoven classes that are only rolled back.
 */
public final class PackageRule {
    /** The name of a constant that is added to a class which only this rule selects. It holds the package pattern. */
    public static final String MARK = "reknit$assumed";

    /** The second segments that many organizations share, such as {@code github} in {@code io.github.acme}. */
    private static final Set<String> SHARED =
            Set.of("ac apache bitbucket co com eclipse edu github gitlab google gov net org reknit".split(" ", -1));

    private PackageRule() {}

    /** Returns the first two or three packages of a binary name, such as {@code com.acme.}; empty for none. */
    public static String prefixOf(String name) {
        int first = name.indexOf('.');
        int second = name.indexOf('.', first + 1);
        int third =
                second >= 0 && SHARED.contains(name.substring(first + 1, second)) ? name.indexOf('.', second + 1) : -1;
        return name.substring(0, Math.max(first, Math.max(second, third)) + 1);
    }

    /** Returns whether a prefix selects the class with a binary name. */
    public static boolean selects(String prefix, String name) {
        return prefix.isEmpty() ? name.indexOf('.') < 0 : name.startsWith(prefix);
    }
}
