package dev.reknit.weaver.select;

import dev.reknit.weaver.model.AnnotationModel;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.Declarations;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.RawClassFile;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/**
 * Finds the {@code @Idempotent} and {@code @Classify} that apply to a method, as seen from one class. A <i>pool</i> is
 * a field of that class with a policy, whose interface methods are forwarded to its members.
 */
final class QualifierLookup {
    private static final Type HTTP_FAILURES = Type.getObjectType("dev/reknit/runtime/classify/HttpFailures");
    private static final Type SQL_FAILURES = Type.getObjectType("dev/reknit/runtime/classify/SqlFailures");
    private static final Type GRPC_FAILURES = Type.getObjectType("dev/reknit/runtime/classify/GrpcFailures");
    private static final String IS_IDEMPOTENT = "(Ljava/lang/reflect/Method;Ljava/util/List;)Z";

    private final ClassModel type;
    private final ClassIndex index;
    private final Configured configured;

    /**
     * The qualifiers that apply to a method.
     *
     * @param idempotent null if there is none; likewise {@code classify}
     * @param isConfigured whether a setting declares the idempotency
     */
    record Qualifiers(
            @Nullable AnnotationModel idempotent, @Nullable AnnotationModel classify, boolean isConfigured) {
        /** Returns the idempotency that a field itself declares. */
        static Qualifiers of(FieldModel pool) {
            return new Qualifiers(
                    pool.annotation(PolicyAnnotation.IDEMPOTENT.descriptor()).orElse(null),
                    /* classify= */ null,
                    /* isConfigured= */ false);
        }

        boolean isDeclared() {
            return idempotent != null || isConfigured;
        }

        boolean isDeclaredNotIdempotent() {
            return idempotent != null
                    && !isConfigured
                    && Boolean.FALSE.equals(idempotent.values().get("value"));
        }

        /** Returns whether the HTTP method of each call decides on its idempotency. */
        boolean dependsOnRequest() {
            return !isDeclared() && has(HTTP_FAILURES);
        }

        /** Returns whether a SQL or gRPC call is idempotent only by default. */
        boolean isUndeclaredSqlOrGrpc() {
            return !isDeclared() && !has(HTTP_FAILURES) && (has(SQL_FAILURES) || has(GRPC_FAILURES));
        }

        /** Returns whether that holds for SQL alone. */
        boolean isUndeclaredSql() {
            return isUndeclaredSqlOrGrpc() && !has(GRPC_FAILURES);
        }

        private boolean has(Type classifier) {
            return classify != null
                    && classify.values().get("value") instanceof List<?> classifiers
                    && classifiers.contains(classifier);
        }
    }

    QualifierLookup(ClassModel type, ClassIndex index, Configured configured) {
        this.type = type;
        this.index = index;
        this.configured = configured;
    }

    /** Returns the qualifiers of a guarded method of this class, including those that rules add. */
    Qualifiers ofPlan(MethodPlan method) {
        Applied idempotent = method.applied(PolicyAnnotation.IDEMPOTENT);
        Applied classify = method.applied(PolicyAnnotation.CLASSIFY);
        return new Qualifiers(
                idempotent == null ? null : idempotent.values().written(),
                classify == null ? null : classify.values().written(),
                configured.declaresIdempotency(type, method.method().name()));
    }

    /** Returns the qualifiers of a method of any class. */
    Qualifiers ofDeclaration(ClassModel owner, MethodModel method) {
        return new Qualifiers(
                annotation(find(owner, method, PolicyAnnotation.IDEMPOTENT)),
                annotation(find(owner, method, PolicyAnnotation.CLASSIFY)),
                configured.declaresIdempotency(owner, method.name()));
    }

    /** Returns the qualifiers of a method of an interface when it is called through a pool of this class. */
    Qualifiers ofPoolMethod(FieldModel pool, ClassModel poolInterface, MethodModel method) {
        return new Qualifiers(
                findPoolQualifier(pool, poolInterface, method, PolicyAnnotation.IDEMPOTENT),
                findPoolQualifier(pool, poolInterface, method, PolicyAnnotation.CLASSIFY),
                configured.declaresIdempotency(type, pool.name())
                        || configured.declaresIdempotency(poolInterface, method.name()));
    }

    /** Returns whether a classifier of the application decides on the idempotency of each call. */
    boolean decidesIdempotency(Qualifiers qualifiers) {
        if (qualifiers.classify != null && qualifiers.classify.values().get("value") instanceof List<?> classifiers) {
            for (Object each : classifiers) {
                ClassModel found = each instanceof Type named
                        ? index.find(named.getInternalName()).orElse(null)
                        : null;
                for (ClassModel declaring : found == null ? List.<ClassModel>of() : withSupertypes(found, index)) {
                    if (!declaring.name().equals("dev/reknit/Classifier")
                            && declaring.method("isIdempotent", IS_IDEMPOTENT).isPresent()) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    /** Returns whether the retry of a method of any class is a part of {@code @Resilient}. */
    boolean isResilient(ClassModel owner, MethodModel method) {
        Declarations.Found retry = find(owner, method, PolicyAnnotation.RETRY);
        return retry != null && retry.annotation().presets() != null;
    }

    /** Returns whether calls of a method reach the runtime. A pool or a proxy may guard a method of an interface. */
    boolean mayBeGuarded(ClassModel owner, MethodModel method) {
        Declarations declarations = new Declarations(owner, index);
        for (PolicyAnnotation each : PolicyAnnotation.values()) {
            if (each.tier() == PolicyAnnotation.Tier.ATTEMPTS
                    && declarations.find(method, each.descriptor()).isPresent()) {
                return true;
            }
        }
        Declarations.Found declared = find(owner, method, PolicyAnnotation.IDEMPOTENT);
        return owner.isInterface() || (declared != null && (declared.on() != null || MethodPlan.isOperation(method)));
    }

    /** Finds a qualifier on the interface's method, the field, the interface or the field's class, in that order. */
    private @Nullable AnnotationModel findPoolQualifier(
            FieldModel pool, ClassModel poolInterface, MethodModel method, PolicyAnnotation qualifier) {
        Declarations.Found found = find(poolInterface, method, qualifier);
        if (found != null && found.on() != null) {
            return found.annotation();
        }
        return pool.annotation(qualifier.descriptor())
                .orElse(annotation(
                        found != null ? found : new Declarations(type, index).onClass(qualifier.descriptor())));
    }

    /** Finds the annotation that applies to a method, or else the one on its class; null if there is neither. */
    Declarations.@Nullable Found find(ClassModel owner, MethodModel method, PolicyAnnotation policy) {
        Declarations declarations = new Declarations(owner, index);
        return declarations.find(method, policy.descriptor()).orElse(declarations.onClass(policy.descriptor()));
    }

    private static @Nullable AnnotationModel annotation(Declarations.@Nullable Found found) {
        return found == null ? null : found.annotation();
    }

    /** Returns a type and its supertypes, without the supertypes from the platform, which have no annotations. */
    static List<ClassModel> withSupertypes(ClassModel of, ClassIndex index) {
        List<ClassModel> all = new ArrayList<>(List.of(of));
        Set<String> seen = new HashSet<>(Set.of(of.name()));
        for (int i = 0; i < all.size(); i++) {
            for (String each : all.get(i).supertypes()) {
                ClassModel found = seen.add(each) && !RawClassFile.isPlatform(each)
                        ? index.find(each).orElse(null)
                        : null;
                if (found != null) {
                    all.add(found);
                }
            }
        }
        return all;
    }
}
