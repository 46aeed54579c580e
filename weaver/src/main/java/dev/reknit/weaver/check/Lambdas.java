package dev.reknit.weaver.check;

import java.util.Set;

/**
 * The JDK's functional interfaces. A lambda of such a type cannot be saved, although an instance of a named class can.
 */
public final class Lambdas {
    private static final String FUNCTIONS = "java/util/function/";
    private static final Set<String> TASKS = Set.of("java/lang/Runnable", "java/util/concurrent/Callable");

    private Lambdas() {}

    /** Returns whether a type represents only code to run. */
    public static boolean isTask(String name) {
        return TASKS.contains(name) || name.startsWith(FUNCTIONS);
    }

    /** Whether an object of the type may be a lambda. */
    public static boolean mayBe(String name) {
        return isTask(name) || name.equals("java/util/Comparator");
    }
}
