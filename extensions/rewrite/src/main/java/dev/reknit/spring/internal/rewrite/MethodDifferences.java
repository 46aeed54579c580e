package dev.reknit.spring.internal.rewrite;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.openrewrite.java.tree.JavaType;
import org.openrewrite.java.tree.TypeUtils;

/** Finds the differences that follow from the signature and the annotations of one method. */
final class MethodDifferences {
    static final String FLUX = "reactor.core.publisher.Flux";
    static final String UNCHECKED = "java.lang.RuntimeException";

    private static final Pattern TRANSACTIONAL =
            Pattern.compile("(org\\.springframework\\.transaction\\.annotation|jakarta\\.transaction)\\.Transactional");
    private static final String HANDLER = "org.springframework.web.bind.annotation.ExceptionHandler";
    private static final Pattern OTHER_REACTIVE_TYPE =
            Pattern.compile("org\\.reactivestreams\\.Publisher|io\\.reactivex\\..*");

    private final JavaType.Method method;
    private final OldLibrary library;
    private final BuildSurvey survey;
    private final Set<ReviewMark> marks = EnumSet.noneOf(ReviewMark.class);

    private MethodDifferences(JavaType.Method method, OldLibrary library, BuildSurvey survey) {
        this.method = method;
        this.library = library;
        this.survey = survey;
    }

    static Set<ReviewMark> of(JavaType.Method method, OldLibrary library, BuildSurvey survey) {
        MethodDifferences found = new MethodDifferences(method, library, survey);
        Set<String> policies = library.policies(method);
        if (library == OldLibrary.RESILIENCE4J) {
            found.markIf(!policies.containsAll(library.inheritedPolicies(method)), ReviewMark.INHERITED_POLICY);
            found.markIf(survey.hasTimeLimits() && found.handlesUnchecked(), ReviewMark.UNCHECKED_TIMEOUT);
        }
        if (!policies.isEmpty()) {
            found.markGuarded(policies);
        }
        return found.marks;
    }

    private void markGuarded(Set<String> policies) {
        JavaType result = method.getReturnType();
        boolean flux = TypeUtils.isAssignableTo(FLUX, result);
        boolean publisher = flux || TypeUtils.isAssignableTo("reactor.core.publisher.Mono", result);
        boolean stage = TypeUtils.isAssignableTo("java.util.concurrent.CompletionStage", result);
        boolean future = TypeUtils.isAssignableTo("java.util.concurrent.Future", result);
        boolean retried = library.isRetried(method);
        markIf(
                retried && method.getThrownExceptions().stream().anyMatch(MethodDifferences::isInterrupt),
                ReviewMark.INTERRUPT);
        markIf((retried || !fallbacks().isEmpty()) && isTransactional(), ReviewMark.TRANSACTION);
        if (library == OldLibrary.SPRING_RETRY) {
            markIf(publisher || stage || future, ReviewMark.ASYNCHRONOUS_RESULT);
            return;
        }
        boolean otherReactive = !publisher && TypeUtils.isAssignableTo(OTHER_REACTIVE_TYPE, result);
        boolean timed = policies.contains("TimeLimiter");
        boolean semaphore = policies.contains("Bulkhead") && !hasThreadPool();
        markIf(publisher, ReviewMark.PUBLISHER);
        markIf(flux, ReviewMark.FLUX);
        markIf(otherReactive, ReviewMark.REACTIVE_TYPE);
        markIf(future && !stage, ReviewMark.FUTURE);
        markIf(stage && retried, ReviewMark.EARLY_FAILURE);
        markIf(stage && timed, ReviewMark.TIME_LIMIT);
        markIf(timed && !stage && !publisher && !otherReactive, ReviewMark.BLOCKING_TIME_LIMIT);
        markIf(stage && timed && semaphore, ReviewMark.HELD_PERMIT);
        markIf(stage && (semaphore || policies.contains("RateLimiter")), ReviewMark.WAITING);
        // Other results never passed a timeout on as it was. It may come from the time limit of another method.
        markFallbacks(survey.hasTimeLimits() && (stage || publisher));
    }

    private boolean isTransactional() {
        return Stream.concat(method.getAnnotations().stream(), method.getDeclaringType().getAnnotations().stream())
                .map(OldLibrary::name)
                .anyMatch(TRANSACTIONAL.asMatchPredicate());
    }

    private static boolean isInterrupt(JavaType thrown) {
        return TypeUtils.isAssignableTo("java.lang.InterruptedException", thrown);
    }

    private void markFallbacks(boolean timesOut) {
        List<JavaType> withParameters = new ArrayList<>();
        List<JavaType> alone = new ArrayList<>();
        for (JavaType.Method each : fallbacks()) {
            List<JavaType> parameters = each.getParameterTypes();
            if (parameters.size() == 1) {
                alone.add(parameters.get(0));
            } else if (parameters.size() == method.getParameterTypes().size() + 1) {
                withParameters.add(parameters.getLast());
            }
        }
        markIf(
                timesOut
                        && Stream.concat(withParameters.stream(), alone.stream())
                                .anyMatch(MethodDifferences::isUnchecked),
                ReviewMark.UNCHECKED_TIMEOUT);
        for (JavaType each : alone) {
            markIf(
                    withParameters.stream().anyMatch(wider -> TypeUtils.isAssignableTo(wider, each)),
                    ReviewMark.FALLBACK_OVERLOADS);
        }
    }

    /** Returns the methods that a policy names as its fallback, inherited ones included. */
    private List<JavaType.Method> fallbacks() {
        List<Object> names =
                values(library.annotations(method), "fallbackMethod").toList();
        JavaType.FullyQualified owner = method.getDeclaringType();
        return Stream.concat(Stream.of(owner), OldLibrary.supertypes(owner).stream())
                .flatMap(each -> each.getMethods().stream())
                .filter(each -> names.contains(each.getName()))
                .toList();
    }

    private boolean hasThreadPool() {
        return values(library.annotations(method), "type")
                .anyMatch(each ->
                        each instanceof JavaType.Variable type && type.getName().equals("THREADPOOL"));
    }

    /** A handler that lists no exceptions handles those of its parameters. */
    private boolean handlesUnchecked() {
        List<JavaType.FullyQualified> handlers = method.getAnnotations().stream()
                .filter(each -> OldLibrary.name(each).equals(HANDLER))
                .toList();
        List<Object> listed = Stream.concat(values(handlers, "value"), values(handlers, "exception"))
                .toList();
        List<?> handled = listed.isEmpty() ? method.getParameterTypes() : listed;
        return !handlers.isEmpty() && handled.stream().anyMatch(MethodDifferences::isUnchecked);
    }

    private static boolean isUnchecked(Object type) {
        return type instanceof JavaType known && OldLibrary.name(known).equals(UNCHECKED);
    }

    /** Returns the values of an attribute as the compiler has evaluated them; of an array, its elements. */
    static Stream<Object> values(List<JavaType.FullyQualified> annotations, String attribute) {
        return annotations.stream()
                .flatMap(each -> each instanceof JavaType.Annotation set ? set.getValues().stream() : Stream.empty())
                .filter(each -> each.getElement() instanceof JavaType.Method element
                        && element.getName().equals(attribute))
                .flatMap(each -> each instanceof JavaType.Annotation.ArrayElementValue array
                        ? array.getValues().stream()
                        : Stream.ofNullable(each.getValue()));
    }

    private void markIf(boolean differs, ReviewMark mark) {
        if (differs) {
            marks.add(mark);
        }
    }
}
