package dev.reknit.runtime.view;

import java.util.List;
import java.util.Map;

/**
 * A snapshot of a guard, or of a guarded method as called on objects of one class.
 *
 * @param type the fully qualified name of the objects' class
 * @param method the method and the simple names of its parameter types, or the name of the guard
 * @param policies the policies in effect, outermost first
 * @param numbers the values of all its meters, by name and tags; for a histogram, the number of recorded values
 */
public record GuardedView(String type, String method, List<PolicyView> policies, Map<String, Long> numbers) {}
