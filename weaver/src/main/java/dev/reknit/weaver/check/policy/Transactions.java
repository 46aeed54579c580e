package dev.reknit.weaver.check.policy;

import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.model.AnnotationModel;
import dev.reknit.weaver.model.AnnotationModel.EnumValue;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.CodeUses;
import dev.reknit.weaver.model.CodeUses.Use;
import dev.reknit.weaver.model.Marks;
import dev.reknit.weaver.model.MethodModel;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import net.bytebuddy.jar.asm.Opcodes;
import org.jspecify.annotations.Nullable;

/**
 * Reports policies that conflict with a transaction which a container begins around the method. Such a transaction
 * surrounds all attempts and belongs to the caller's thread. Its annotation may be on the method, on an overridden
 * method, or on a class or interface, either directly or through a composed annotation.
 */
public final class Transactions {
    private static final Set<String> TRANSACTIONAL = Set.of(
            "Lorg/springframework/transaction/annotation/Transactional;",
            "Ljakarta/transaction/Transactional;",
            "Ljavax/transaction/Transactional;",
            "Ljakarta/ejb/TransactionAttribute;",
            "Ljavax/ejb/TransactionAttribute;",
            "Lio/micronaut/transaction/annotation/Transactional;");

    /** The propagation values that run a method without a transaction. */
    private static final Set<String> NONE = Set.of("NOT_SUPPORTED", "NEVER");

    private final ClassIndex index;

    /** The annotation types that one search has visited, since annotations may annotate each other. */
    private final Set<String> seen = new HashSet<>();

    private Transactions(ClassIndex index) {
        this.index = index;
    }

    /** Rejects a policy that repeats a call within the transaction of the failed attempt. */
    static void checkOneForAll(AnnotationUse annotationUse, Problems problems) {
        aroundAllAttempts(annotationUse)
                .ifPresent(transactional -> problems.error(
                        annotationUse,
                        "makes all attempts in one transaction, that of " + transactional
                                + ", which a failure may have marked for rollback, so that no later attempt can"
                                + " commit; give each its own: remove " + transactional
                                + " and call a transactional method of another bean, or begin the transaction"
                                + " inside the method; with Spring Boot, add the starter to this module"));
    }

    /** Warns of a retried method without a transaction of its own that a transactional method of its class calls. */
    static void warnOfCallersTransaction(AnnotationUse annotationUse, Problems problems) {
        MethodModel retried = annotationUse.guarded();
        if (!annotationUse.hasStarter() || around(annotationUse).isPresent()) {
            return;
        }
        CodeUses code = new CodeUses(annotationUse.index());
        for (MethodModel each : annotationUse.type().methods()) {
            if (runsInWritingTransaction(annotationUse, each)
                    && calls(code, annotationUse.type(), each, retried, new HashSet<>())) {
                problems.warning(
                        annotationUse,
                        "is retried inside the transaction of " + each.display()
                                + ", so the rows of its failed attempts are committed; if it writes, "
                                + (retried.isStatic() ? "make it an instance method and " : "")
                                + "add @Transactional, and otherwise move it to another bean");
                return;
            }
        }
    }

    private static boolean runsInWritingTransaction(AnnotationUse annotationUse, MethodModel method) {
        if (method.isInitializer() || method.isStatic() || method.has(Opcodes.ACC_SYNTHETIC)) {
            return false;
        }
        return writing(annotationUse, method).isPresent();
    }

    /** Returns whether a method calls another of its class, directly or through further methods and lambdas. */
    private static boolean calls(CodeUses code, ClassModel type, MethodModel from, MethodModel to, Set<Use> seen) {
        for (Use each : code.of(new Use(false, type.name(), from.name(), from.descriptor()))) {
            if (each.isField() || !each.owner().equals(type.name()) || !seen.add(each)) {
                continue;
            }
            MethodModel next = type.method(each.name(), each.descriptor()).orElse(null);
            if (next != null
                    && (each.member().equals(to.name() + to.descriptor()) || calls(code, type, next, to, seen))) {
                return true;
            }
        }
        return false;
    }

    /** Warns of a fallback that needs the database only because its class is transactional. */
    static void warnOfClassTransaction(AnnotationUse annotationUse, Problems problems, MethodModel fallback) {
        if (fallback.isStatic() || fallback.has(Opcodes.ACC_FINAL) || !problems.wantsHints()) {
            return;
        }
        if (new Transactions(annotationUse.index()).find(fallback.annotations()).isEmpty()
                && declaration(annotationUse, fallback)
                        .flatMap(Transactions::nameIfTransactional)
                        .isPresent()
                && annotationUse.hasStarter()) {
            problems.warning(
                    annotationUse,
                    FallbackMethods.ATTRIBUTE,
                    fallback.name(),
                    fallback.display() + " inherits a transaction, so it fails too while the database is down; make it"
                            + " private if it needs none, or else give it its own @Transactional");
        }
    }

    // ---- finding the annotation

    /**
     * Like {@link #around}, for a transaction that may write. Returns empty if the Spring Boot starter is present,
     * because the starter gives each attempt its own transaction.
     */
    static Optional<String> aroundAllAttempts(AnnotationUse annotationUse) {
        return writing(annotationUse, annotationUse.guarded()).filter(_ -> !annotationUse.hasStarter());
    }

    /** Returns whether the guarded method is declared to run in a read-only transaction. */
    public static boolean isReadOnly(AnnotationUse annotationUse) {
        return around(annotationUse).isPresent()
                && writing(annotationUse, annotationUse.guarded()).isEmpty();
    }

    /** Returns whether the guarded method is declared to run in a transaction that may write. */
    public static boolean writes(AnnotationUse annotationUse) {
        return writing(annotationUse, annotationUse.guarded()).isPresent();
    }

    private static Optional<String> writing(AnnotationUse annotationUse, MethodModel method) {
        return declaration(annotationUse, method)
                .filter(found -> !Boolean.TRUE.equals(found.values().get("readOnly")))
                .flatMap(Transactions::nameIfTransactional);
    }

    /** The simple name of the annotation, with its {@code @}; empty if there is no transaction around the method. */
    private static Optional<String> around(AnnotationUse annotationUse) {
        return declaration(annotationUse, annotationUse.guarded()).flatMap(Transactions::nameIfTransactional);
    }

    /** Returns the annotation that applies to a method of the subject's class, whatever its propagation is. */
    private static Optional<AnnotationModel> declaration(AnnotationUse annotationUse, MethodModel method) {
        List<ClassModel> types = new ArrayList<>(List.of(annotationUse.type()));
        annotationUse
                .hierarchy()
                .names()
                .skip(1)
                .forEach(each -> annotationUse.index().find(each).ifPresent(types::add));
        for (ClassModel each : types) {
            Optional<AnnotationModel> found = each.method(method.name(), method.descriptor())
                    .flatMap(same -> new Transactions(annotationUse.index()).find(same.annotations()));
            if (found.isPresent() || method.has(Opcodes.ACC_PRIVATE)) {
                return found; // A private method inherits no annotation, not even that of its class.
            }
        }
        for (ClassModel each : types) {
            Optional<AnnotationModel> found = new Transactions(annotationUse.index()).find(each.annotations());
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }

    /** Finds a transaction annotation among the given annotations, or among those that they are composed of. */
    private Optional<AnnotationModel> find(List<AnnotationModel> annotations) {
        for (AnnotationModel each : annotations) {
            AnnotationModel found = find(each);
            if (found != null) {
                return Optional.of(found);
            }
        }
        return Optional.empty();
    }

    private @Nullable AnnotationModel find(AnnotationModel annotation) {
        String descriptor = annotation.descriptor();
        if (TRANSACTIONAL.contains(descriptor)) {
            return annotation;
        }
        String type = descriptor.substring(1, descriptor.length() - 1);
        boolean mayBeComposed = !type.startsWith("java/") && !Marks.isOurs(type) && seen.add(type);
        return mayBeComposed
                ? index.find(type).flatMap(each -> find(each.annotations())).orElse(null)
                : null;
    }

    /**
     * Returns the simple name of an annotation, with its {@code @}; empty if its propagation excludes a transaction.
     */
    private static Optional<String> nameIfTransactional(AnnotationModel annotation) {
        boolean none = annotation.values().values().stream()
                .anyMatch(each -> each instanceof EnumValue constant && NONE.contains(constant.name()));
        String descriptor = annotation.descriptor();
        return none
                ? Optional.empty()
                : Optional.of("@" + descriptor.substring(descriptor.lastIndexOf('/') + 1, descriptor.length() - 1));
    }
}
