package dev.reknit.runtime.state;

import java.lang.reflect.Field;

/** Gives a scope that a test has opened its state: the objects that the test's lambda has captured. */
public final class CapturedState {
    private CapturedState() {}

    /** Makes those objects roots of a scope. */
    public static void add(Object lambda, Scope scope) {
        for (Field each : lambda.getClass().getDeclaredFields()) {
            each.setAccessible(true);
            try {
                Object value = each.get(lambda);
                if (value != null && value.getClass().isHidden()) {
                    add(value, scope);
                } else {
                    scope.log().roots.add(value);
                }
            } catch (IllegalAccessException failure) {
                throw new LinkageError(each.toString(), failure);
            }
        }
    }
}
