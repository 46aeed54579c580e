package dev.reknit.weaver.check;

import dev.reknit.weaver.model.AnnotationValues;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.Declarations;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.MethodModel;
import java.util.Objects;
import net.bytebuddy.jar.asm.Opcodes;
import org.jspecify.annotations.Nullable;

/**
 * One effective use of an annotation.
 *
 * @param type the class in which the annotation takes effect
 * @param method the method that the annotation guards; null for an annotation on a field or a class
 * @param field the annotated field; null for an annotation on a method or a class
 * @param annotation the values of the annotation
 * @param index finds other classes
 */
public record AnnotationUse(
        ClassModel type,
        @Nullable MethodModel method,
        @Nullable FieldModel field,
        AnnotationValues annotation,
        ClassIndex index) {
    private static final String ATOMIC = "Ldev/reknit/Atomic;";
    private static final String CHECKPOINTED = "Ldev/reknit/Checkpointed;";
    private static final String JOURNALED = "Ldev/reknit/Journaled;";

    /** Returns the name of the member, formatted for messages. */
    public String member() {
        return method != null ? method.display() : field != null ? field.name() : "";
    }

    /** Whether the annotation is declared on the member itself, rather than on its class or in a rule. */
    public boolean isOwn() {
        return method == null
                || method.annotation(annotation.written().descriptor()).isPresent();
    }

    /**
     * Returns the subject for the place where the annotation is declared. Problems that concern only the annotation's
     * values are reported there, once for all the methods that inherit the annotation.
     */
    public AnnotationUse declaration() {
        Declarations.Found found = method == null || isOwn()
                ? null
                : new Declarations(type, index)
                        .find(method, annotation.written().descriptor())
                        .orElse(null);
        return found == null || found.on() == method
                ? this
                : new AnnotationUse(found.owner(), found.on(), null, annotation, index);
    }

    /** Whether the changes of a failed attempt are rolled back. */
    public boolean isCheckpointed() {
        return method != null
                && !method.isSuspend()
                && (method.annotation(CHECKPOINTED).isPresent()
                        || method.annotation(JOURNALED).isPresent()
                        || method.annotation(ATOMIC).isPresent()
                        || (!method.isStatic()
                                && !method.has(Opcodes.ACC_PRIVATE)
                                && index.annotation(type, CHECKPOINTED).isPresent()));
    }

    /** Returns the name of the annotation that causes the rollback, for messages. */
    public String checkpointing() {
        return method != null && method.annotation(ATOMIC).isPresent() ? "@Atomic" : "@Checkpointed";
    }

    /** Whether an annotation with this descriptor applies to the method. */
    public boolean hasPolicy(String descriptor) {
        return method != null
                && new Declarations(type, index).find(method, descriptor).isPresent();
    }

    /** Returns whether an annotation applies to the method and sets an attribute to the given value. */
    public boolean declares(String descriptor, String attribute, Object value) {
        Declarations declarations = new Declarations(type, index);
        Declarations.Found found = declarations.find(guarded(), descriptor).orElse(declarations.onClass(descriptor));
        return found != null && value.equals(found.annotation().values().get(attribute));
    }

    /** Returns the guarded method. Must not be called for an annotation on a field or a class. */
    public MethodModel guarded() {
        return Objects.requireNonNull(method, "not on a method");
    }

    /** The class with its supertypes. */
    public Hierarchy hierarchy() {
        return new Hierarchy(type, index);
    }

    /** Returns the lookup for types. */
    public Types types() {
        return new Types(index);
    }

    /** Returns whether the Spring Boot starter is on the class path. */
    public boolean hasStarter() {
        return index.find("dev/reknit/spring/ReknitAutoConfiguration").isPresent();
    }
}
