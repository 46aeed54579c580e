package dev.reknit.weaver.select;

import dev.reknit.weaver.model.AnnotationModel;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.MethodModel;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Adds annotations to methods that do not have them, for code that cannot be annotated. An attribute set by an
 * annotation on the method or its class takes precedence over a rule, and an earlier rule over a later one. Safe for
 * use by several threads.
 */
@FunctionalInterface
public interface Rules {
    /** No rules. */
    Rules NONE = new Rules() {
        @Override
        public ForClass of(ClassModel type, byte[] classFile) {
            return ForClass.NOTHING;
        }

        @Override
        public boolean mayConcern(byte[] classFile, ClassIndex.ClassFiles near) {
            return false;
        }
    };

    /** Matches the rules against the methods of a class. */
    ForClass of(ClassModel type, byte[] classFile);

    /**
     * Whether a rule may select a method of a class. A fast test, to be called before {@link #of}.
     *
     * @param near where class files of supertypes are looked for first
     */
    default boolean mayConcern(byte[] classFile, ClassIndex.ClassFiles near) {
        return true;
    }

    /** The matches of the rules in one class. Not thread-safe. */
    @FunctionalInterface
    interface ForClass {
        /** The result for a class that no rule matches. */
        ForClass NOTHING = method -> List.of();

        /** Returns the annotations that are added to a method, in the order of the rules; may be empty. */
        List<Added> of(MethodModel method);

        /** Returns why the rules could not be matched against the class, or null if they could. */
        default @Nullable String failure() {
            return null;
        }
    }

    /**
     * An annotation that a rule adds to a method.
     *
     * @param place the rule, as messages show it: {@code reknit.rules:3}
     */
    record Added(AnnotationModel annotation, String place) {}
}
