package dev.reknit.weaver.select;

import dev.reknit.weaver.model.AnnotationValues;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.Declarations;
import dev.reknit.weaver.model.MethodModel;
import java.util.ArrayList;
import java.util.List;
import net.bytebuddy.jar.asm.Opcodes;
import org.jspecify.annotations.Nullable;

/** Finds the annotations that apply to the methods and lambdas of a class, and their origins. Not thread-safe. */
final class Origins {

    private final ClassModel type;
    private final ClassIndex index;
    private final Declarations declarations;

    Origins(ClassModel type, ClassIndex index) {
        this.type = type;
        this.index = index;
        this.declarations = new Declarations(type, index);
    }

    /** Whether an annotation is on the method itself, directly or through a composed annotation. */
    boolean isOn(MethodModel method, PolicyAnnotation guard) {
        Declarations.Found found = declarations.find(method, guard.descriptor()).orElse(null);
        return found != null && found.on() == method;
    }

    /**
     * Returns the annotation that applies to a method; null if there is none, or if it applies only to the method's
     * implementations.
     */
    @Nullable
    Applied find(PolicyAnnotation guard, MethodModel method) {
        boolean onlyForImplementations =
                guard.tier() == PolicyAnnotation.Tier.ATTEMPTS && method.has(Opcodes.ACC_ABSTRACT);
        return onlyForImplementations ? null : findDeclared(guard, method);
    }

    /** Like {@link #find}, but also returns the annotation of an abstract method. */
    @Nullable
    Applied findDeclared(PolicyAnnotation guard, MethodModel method) {
        Declarations.Found found = declarations.find(method, guard.descriptor()).orElse(null);
        return found == null ? null : applied(guard, found, found.on() == method);
    }

    /**
     * Finds a qualifier annotation; null if there is none. A qualifier on a class also applies to its private and
     * static methods.
     */
    @Nullable
    Applied findQualifier(PolicyAnnotation guard, MethodModel method) {
        Applied found = find(guard, method);
        Declarations.Found ofClass = found == null ? declarations.onClass(guard.descriptor()) : null;
        return ofClass == null ? found : applied(guard, ofClass, /* isOnMethod= */ false);
    }

    /**
     * Returns the annotation of a method that the given method overrides, or null. That annotation does not apply to
     * the override.
     */
    @Nullable
    Applied findOnOverridden(PolicyAnnotation guard, MethodModel method) {
        Declarations.Found found =
                declarations.findOnOverridden(method, guard.descriptor()).orElse(null);
        return found == null ? null : applied(guard, found, /* isOnMethod= */ false);
    }

    /** Returns the call policies that the class itself has, directly or by a composed annotation. */
    List<Applied> findOwnCallPolicies() {
        List<Applied> own = new ArrayList<>();
        for (PolicyAnnotation guard : PolicyAnnotation.values()) {
            // On a class, @Redundant declares replicas.
            boolean isCallPolicy =
                    guard.tier() == PolicyAnnotation.Tier.ATTEMPTS && guard != PolicyAnnotation.REDUNDANT;
            Declarations.Found found = isCallPolicy ? declarations.onClass(guard.descriptor()) : null;
            if (found != null && found.owner() == type) {
                own.add(applied(guard, found, /* isOnMethod= */ false));
            }
        }
        return own;
    }

    /** Returns the call policies that a lambda gets from its functional interface. It has no state to checkpoint. */
    List<Applied> findForLambda(ClassModel.Lambda lambda) {
        List<Applied> applied = new ArrayList<>();
        ClassModel functionalInterface = index.annotated(lambda.type()).orElse(null);
        Declarations of = functionalInterface == null ? null : new Declarations(functionalInterface, index);
        for (PolicyAnnotation guard : PolicyAnnotation.values()) {
            if (of != null && guard.tier() != PolicyAnnotation.Tier.STATE) {
                of.find(lambda, guard.descriptor())
                        .ifPresent(each -> applied.add(applied(guard, each, /* isOnMethod= */ false)));
            }
        }
        for (Applied each : applied) {
            if (each.forbidsRepeats()) {
                return applied;
            }
        }
        return MethodPlan.effective(applied);
    }

    private Applied applied(PolicyAnnotation guard, Declarations.Found found, boolean isOnMethod) {
        return Applied.plain(
                guard,
                new AnnotationValues(guard.annotation(), found.annotation()),
                isOnMethod ? Applied.Source.METHOD : Applied.Source.CLASS,
                origin(found, isOnMethod));
    }

    /**
     * Describes the supertype or composed annotation that an annotation comes from; null if it is declared directly.
     * The forms are {@code a.Base}, {@code a.Base.run()} and {@code @a.Composed}; either of the first two may precede
     * the third, with a space.
     */
    private @Nullable String origin(Declarations.Found found, boolean isOnMethod) {
        StringBuilder origin = new StringBuilder();
        if (!isOnMethod && found.owner() != type) {
            origin.append(found.owner().binaryName());
            if (found.on() != null) {
                origin.append('.').append(found.on().display());
            }
        }
        if (found.by() != null) {
            origin.append(origin.length() == 0 ? "@" : " @").append(found.by());
        }
        return origin.length() == 0 ? null : origin.toString();
    }
}
