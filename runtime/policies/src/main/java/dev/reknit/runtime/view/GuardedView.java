package dev.reknit.runtime.view;

import java.util.List;
import java.util.Map;

/**
 * A snapshot of a guard, or of a guarded method as called on objects of one class.
 *
 * @param type the fully qualified name of the objects' class
 * @param method the method and the simple names of its parameter types, or the name of the guard. The types are
 *     qualified if an overload has the same simple names
 * @param policies the policies in effect, outermost first
 * @param numbers the values of all its meters, by name and tags; for a histogram, the number of recorded values
 * @param disabled the policies that a setting has disabled, each with the value {@code enabled} and its origin
 * @param declaringType the fully qualified name of the class that declares the method or guard
 */
public record GuardedView(
        String type,
        String method,
        List<PolicyView> policies,
        Map<String, Long> numbers,
        List<PolicyView> disabled,
        String declaringType) {
    /** Creates the view of a method that its objects' class declares, and that has no disabled policy. */
    public GuardedView(String type, String method, List<PolicyView> policies, Map<String, Long> numbers) {
        this(type, method, policies, numbers, List.of(), type);
    }
}
