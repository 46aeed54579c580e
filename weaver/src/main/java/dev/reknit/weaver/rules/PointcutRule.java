package dev.reknit.weaver.rules;

import dev.reknit.weaver.model.AnnotationModel;
import java.util.List;

/**
 * A rule, which applies policies to the methods that a pointcut selects. Immutable.
 *
 * @param file the name of the rule file, as shown in messages
 * @param line the line number in the file, from 1
 * @param policies the policies as annotations, at most one of each type
 */
public record PointcutRule(String file, int line, Expression pointcut, List<AnnotationModel> policies) {
    /** Makes a defensive copy of the list. */
    public PointcutRule {
        policies = List.copyOf(policies);
    }

    /** Returns the location of the rule as shown in messages, such as {@code reknit.rules:3}. */
    public String place() {
        return file + ":" + line;
    }
}
