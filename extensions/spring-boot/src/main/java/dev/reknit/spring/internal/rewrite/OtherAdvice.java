package dev.reknit.spring.internal.rewrite;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.openrewrite.java.JavaIsoVisitor;
import org.openrewrite.java.tree.J;
import org.openrewrite.java.tree.JavaType;
import org.openrewrite.java.tree.TypeUtils;

/** Finds the methods to which Spring applies caching, exception translation or validation. */
final class OtherAdvice {
    private static final Pattern UNCONDITIONAL = Pattern.compile("org\\.springframework\\."
            + "(cache\\.annotation\\.(Cacheable|CachePut|CacheEvict|Caching)|stereotype\\.Repository)");
    private static final Pattern CONSTRAINT = Pattern.compile("(jakarta|javax)\\.validation\\.(Valid|Constraint)");
    private static final String VALIDATED = "org.springframework.validation.annotation.Validated";

    private OtherAdvice() {}

    static boolean appliesToAnyMethodOf(J.ClassDeclaration type) {
        return type.getLeadingAnnotations().stream()
                        .map(each -> OldLibrary.name(each.getType()))
                        .anyMatch(UNCONDITIONAL.asMatchPredicate())
                || type.getBody().getStatements().stream()
                        .anyMatch(each -> each instanceof J.MethodDeclaration method
                                && !method.isConstructor()
                                && appliesTo(method));
    }

    static boolean appliesTo(J.MethodDeclaration method) {
        JavaType.Method type = method.getMethodType();
        if (type == null) {
            return false;
        }
        JavaType.FullyQualified owner = type.getDeclaringType();
        return Stream.concat(type.getAnnotations().stream(), owner.getAnnotations().stream())
                        .map(OldLibrary::name)
                        .anyMatch(UNCONDITIONAL.asMatchPredicate())
                || (owner.getAnnotations().stream().map(OldLibrary::name).anyMatch(VALIDATED::equals)
                        && (declaresConstraint(method) || mayInheritConstraint(type)));
    }

    private static boolean declaresConstraint(J.MethodDeclaration method) {
        return new JavaIsoVisitor<AtomicBoolean>() {
            @Override
            public J.Annotation visitAnnotation(J.Annotation annotation, AtomicBoolean found) {
                found.compareAndSet(false, mayBeConstraint(annotation.getType()));
                return super.visitAnnotation(annotation, found);
            }
        }.reduce(method.withBody(null), new AtomicBoolean()).get();
    }

    /** The type of an overridden method does not show the annotations of its parameters. */
    private static boolean mayInheritConstraint(JavaType.Method method) {
        return TypeUtils.findOverriddenMethod(method)
                .filter(each -> !each.getParameterTypes().isEmpty()
                        || each.getAnnotations().stream().anyMatch(OtherAdvice::mayBeConstraint)
                        || mayInheritConstraint(each))
                .isPresent();
    }

    private static boolean mayBeConstraint(@Nullable JavaType annotation) {
        JavaType.FullyQualified known = TypeUtils.asFullyQualified(annotation);
        return known == null
                || Stream.concat(Stream.of(known), known.getAnnotations().stream())
                        .map(OldLibrary::name)
                        .anyMatch(CONSTRAINT.asMatchPredicate());
    }
}
