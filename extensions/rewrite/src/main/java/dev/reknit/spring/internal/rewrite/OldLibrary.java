package dev.reknit.spring.internal.rewrite;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.openrewrite.java.tree.Flag;
import org.openrewrite.java.tree.JavaType;
import org.openrewrite.java.tree.TypeUtils;

/** A library that a recipe replaces: its types and its artifacts. */
enum OldLibrary {
    RESILIENCE4J(
            "io\\.github\\.resilience4j|org\\.springframework\\.cloud\\.circuitbreaker\\.resilience4j",
            "io\\.github\\.resilience4j\\.\\w+\\.annotation\\.(Retry|CircuitBreaker|RateLimiter|TimeLimiter|Bulkhead)",
            "io\\.github\\.resilience4j\\.\\w+\\.(CallNotPermittedException|RequestNotPermitted|BulkheadFullException"
                    + "|annotation\\.Bulkhead[.$]Type)",
            "io\\.github\\.resilience4j:.*|org\\.springframework\\.cloud:spring-cloud-starter-circuitbreaker-.*resilience4j",
            ReviewMark.RESILIENCE4J),
    SPRING_RETRY(
            "org\\.springframework\\.retry",
            "org\\.springframework\\.retry\\.annotation\\.Retryable",
            "org\\.springframework\\.retry\\.annotation\\.(Backoff|Recover|EnableRetry)",
            "org\\.springframework\\.retry:spring-retry",
            ReviewMark.SPRING_RETRY);

    /** The mark of code that still uses the library. */
    final ReviewMark remainingUse;

    private final Pattern packages;
    private final Pattern policies;
    private final Pattern otherTranslatedTypes;
    private final Pattern artifacts;

    OldLibrary(String packages, String policies, String otherTranslatedTypes, String artifacts, ReviewMark mark) {
        this.packages = Pattern.compile("\\b(?:" + packages + ")\\.");
        this.policies = Pattern.compile(policies);
        this.otherTranslatedTypes = Pattern.compile(otherTranslatedTypes);
        this.artifacts = Pattern.compile(artifacts);
        this.remainingUse = mark;
    }

    /** Returns whether a name, or any other text, contains a package of the library. */
    boolean isNamedIn(String text) {
        return packages.matcher(text).find();
    }

    boolean owns(@Nullable JavaType type) {
        return isNamedIn(name(type));
    }

    boolean isExtendedBy(@Nullable JavaType type) {
        JavaType.FullyQualified named = TypeUtils.asFullyQualified(type);
        return named != null && supertypes(named).stream().anyMatch(this::owns);
    }

    /** Returns whether the recipe replaces or removes a type. */
    boolean translates(String type) {
        return policies.matcher(type).matches()
                || otherTranslatedTypes.matcher(type).matches();
    }

    /** Returns whether {@code group:artifact} belongs to the library. */
    boolean isArtifact(String coordinates) {
        return artifacts.matcher(coordinates).matches();
    }

    /** Returns the simple names of the policies among some annotations. */
    Set<String> policies(Collection<? extends JavaType> annotations) {
        Set<String> found = new HashSet<>();
        for (JavaType each : annotations) {
            String name = name(each);
            if (policies.matcher(name).matches()) {
                found.add(name.substring(name.lastIndexOf('.') + 1));
            }
        }
        return found;
    }

    /** Returns the policies of a method and of its class. */
    Set<String> policies(JavaType.Method method) {
        Set<String> found = policies(method.getAnnotations());
        if (isCoveredByItsClass(method)) {
            found.addAll(policies(method.getDeclaringType().getAnnotations()));
        }
        return found;
    }

    boolean isRetried(JavaType.Method method) {
        return policies(method).contains(this == RESILIENCE4J ? "Retry" : "Retryable");
    }

    /** Returns the library's annotations of a method and of its class. */
    List<JavaType.FullyQualified> annotations(JavaType.Method method) {
        return Stream.concat(method.getAnnotations().stream(), method.getDeclaringType().getAnnotations().stream())
                .filter(this::owns)
                .toList();
    }

    /** Returns the policies that Reknit gives a method because a supertype or an overridden method has them. */
    Set<String> inheritedPolicies(JavaType.Method method) {
        Set<String> found = new HashSet<>();
        if (isCoveredByItsClass(method)) {
            for (JavaType.FullyQualified each : supertypes(method.getDeclaringType())) {
                found.addAll(policies(each.getAnnotations()));
            }
            for (JavaType.Method each = overridden(method); each != null; each = overridden(each)) {
                found.addAll(policies(each.getAnnotations()));
            }
        }
        return found;
    }

    static boolean isCoveredByItsClass(JavaType.Method method) {
        return !method.isConstructor() && !method.hasFlags(Flag.Private) && !method.hasFlags(Flag.Static);
    }

    /** Returns the qualified name of a class; empty for other and unknown types. */
    static String name(@Nullable JavaType type) {
        JavaType.FullyQualified named = TypeUtils.asFullyQualified(type);
        return named == null ? "" : named.getFullyQualifiedName();
    }

    private static JavaType.@Nullable Method overridden(JavaType.Method method) {
        return TypeUtils.findOverriddenMethod(method).orElse(null);
    }

    static List<JavaType.FullyQualified> supertypes(JavaType.FullyQualified type) {
        List<JavaType.FullyQualified> direct = new ArrayList<>(type.getInterfaces());
        if (type.getSupertype() != null) {
            direct.add(type.getSupertype());
        }
        List<JavaType.FullyQualified> all = new ArrayList<>(direct);
        direct.forEach(each -> all.addAll(supertypes(each)));
        return all;
    }
}
