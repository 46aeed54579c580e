package dev.reknit.weaver.check.policy;

import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Display;
import dev.reknit.weaver.check.FailureLists;
import dev.reknit.weaver.check.Hierarchy;
import dev.reknit.weaver.check.Hierarchy.Located;
import dev.reknit.weaver.check.LookalikeExceptions;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Types;
import dev.reknit.weaver.model.AnnotationModel;
import dev.reknit.weaver.model.Declarations;
import dev.reknit.weaver.model.MethodModel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/** Validates the method that {@link dev.reknit.Fallback#fallbackMethod()} names. */
final class FallbackMethods {
    static final String ATTRIBUTE = "fallbackMethod";
    private static final Type THROWABLE = Type.getObjectType("java/lang/Throwable");

    private final AnnotationUse annotationUse;
    private final Problems problems;
    private final FailureLists failures;
    private final Types types;
    private final Hierarchy hierarchy;
    private final String name;

    FallbackMethods(AnnotationUse annotationUse, Problems problems, FailureLists failures) {
        this.annotationUse = annotationUse;
        this.problems = problems;
        this.failures = failures;
        this.types = annotationUse.types();
        this.hierarchy = annotationUse.hierarchy();
        this.name = annotationUse.annotation().text(ATTRIBUTE);
    }

    void check() {
        MethodModel method = annotationUse.guarded();
        List<Located> named = hierarchy.methods(name);
        List<MethodModel> fitting = fitting(named, method);
        if (!fitting.isEmpty()) {
            for (MethodModel each : fitting) {
                checkCandidate(each);
            }
            warnOfNamesakes(fitting);
            checkCycle();
        } else if (!named.isEmpty()) {
            error(
                    allowedSignatures(),
                    "has the wrong signature: found "
                            + Display.signatures(
                                    named.stream().map(Located::method).toList()));
        } else if (hierarchy.isComplete()) {
            error(allowedSignatures(), hierarchy.unknownMethod(name, method.name()));
        }
    }

    /**
     * Returns the methods that take the parameters of a method, or if there are none, those that take only a failure.
     */
    private List<MethodModel> fitting(List<Located> named, MethodModel method) {
        List<MethodModel> fitting = new ArrayList<>();
        for (Located each : named) {
            if (takesParametersOf(each.method(), method)) {
                fitting.add(each.method());
            }
        }
        if (fitting.isEmpty()) {
            for (Located each : named) {
                if (takesOnlyFailure(each.method())) {
                    fitting.add(each.method());
                }
            }
        }
        return fitting;
    }

    private boolean takesOnlyFailure(MethodModel fallback) {
        Type[] taken = parameters(fallback);
        return taken.length == 1 && isFailure(taken[0]);
    }

    private boolean isFailure(Type type) {
        return type.getSort() == Type.OBJECT && types.mayBe(type.getInternalName(), THROWABLE.getInternalName());
    }

    /** Returns the failure type that a matching fallback takes; null if it has no failure parameter. */
    private @Nullable Type failureParameter(MethodModel fallback) {
        Type[] taken = parameters(fallback);
        return Arrays.equals(taken, parameters(annotationUse.guarded())) ? null : taken[taken.length - 1];
    }

    /** Whether a fallback takes the method's parameters, optionally followed by the failure. */
    private boolean takesParametersOf(MethodModel fallback, MethodModel method) {
        Type[] wanted = parameters(method);
        Type[] taken = parameters(fallback);
        boolean withFailure = taken.length == wanted.length + 1 && isFailure(taken[wanted.length]);
        return (withFailure || taken.length == wanted.length)
                && Arrays.equals(Arrays.copyOf(taken, wanted.length), wanted);
    }

    /**
     * Returns the parameters to compare. The fallback of a suspend function need not be a suspend function itself, so
     * the continuation parameter is omitted.
     */
    private Type[] parameters(MethodModel method) {
        Type[] all = method.parameters();
        return annotationUse.guarded().isSuspend() && method.isSuspend() ? Arrays.copyOf(all, all.length - 1) : all;
    }

    private void checkCandidate(MethodModel fallback) {
        MethodModel method = annotationUse.guarded();
        if (fallback.name().equals(method.name()) && fallback.descriptor().equals(method.descriptor())) {
            error(
                    allowedSignatures(),
                    "is the guarded method itself"
                            + (annotationUse.isOwn()
                                    ? "; name another"
                                    : "; make it private, so that the annotation of the class does not"
                                            + " apply to it"));
            return;
        }
        StandIn.check(annotationUse, problems, ATTRIBUTE, fallback);
        FallbackAdvice.warn(annotationUse, problems, fallback);
        Transactions.warnOfClassTransaction(annotationUse, problems, fallback);
        Type failure = failureParameter(fallback);
        if (failure != null) {
            // The default of applyOn also covers the errors that a fallback takes.
            boolean hasList = annotationUse.annotation().isWritten("applyOn")
                    || annotationUse.types().isAny(failure.getInternalName(), List.of("java/lang/Exception"));
            if (hasList && !failures.mayApplyTo(failure.getInternalName())) {
                error(
                        null,
                        fallback.display() + " takes a failure for which the fallback is not used: applyOn = "
                                + Display.value(annotationUse.annotation().types("applyOn")) + ", skipOn = "
                                + Display.value(annotationUse.annotation().types("skipOn"))
                                + "; change these or the parameter");
            }
        }
    }

    /**
     * Warns of exception parameters that look like wrong imports. A fallback without an exception parameter handles
     * every failure.
     */
    private void warnOfNamesakes(List<MethodModel> fallbacks) {
        List<Type> taken = new ArrayList<>();
        for (MethodModel each : fallbacks) {
            taken.add(Objects.requireNonNullElse(failureParameter(each), THROWABLE));
        }
        LookalikeExceptions.warnOfParameters(failures, annotationUse, problems, ATTRIBUTE, taken);
    }

    private String allowedSignatures() {
        MethodModel method = annotationUse.guarded();
        Type[] parameters = parameters(method);
        Type[] withFailure = Arrays.copyOf(parameters, parameters.length + 1);
        withFailure[parameters.length] = THROWABLE;
        return Display.signature(method.isStatic(), method.result(), name, parameters) + ", "
                + Display.signature(method.isStatic(), method.result(), name, withFailure)
                + (parameters.length == 0
                        ? ""
                        : ", " + Display.signature(method.isStatic(), method.result(), name, new Type[] {THROWABLE}))
                + " or with a class of failures instead of Throwable";
    }

    /** Rejects a cycle of fallbacks, which would recurse without end if all of them failed. */
    private void checkCycle() {
        Map<String, MethodModel> path = new LinkedHashMap<>();
        List<String> cycle = findCycle(annotationUse.guarded(), path);
        if (cycle != null) {
            error(null, "forms a cycle: " + String.join(" > ", cycle) + "; remove @Fallback from one of them");
        }
    }

    /** Searches depth-first for a chain of fallbacks that leads back to the guarded method; null if there is none. */
    private @Nullable List<String> findCycle(MethodModel from, Map<String, MethodModel> path) {
        path.put(key(from), from);
        for (MethodModel next : fallbacks(from)) {
            boolean closesCycle = key(next).equals(key(annotationUse.guarded()));
            if (closesCycle && path.size() > 1) {
                List<String> cycle = new ArrayList<>();
                path.values().forEach(each -> cycle.add(each.display()));
                cycle.add(next.display());
                return cycle;
            }
            List<String> found = path.containsKey(key(next)) ? null : findCycle(next, path);
            if (found != null) {
                return found;
            }
        }
        path.remove(key(from));
        return null;
    }

    private List<MethodModel> fallbacks(MethodModel method) {
        AnnotationModel fallback = fallbackAnnotation(method).orElse(null);
        return fallback != null && fallback.values().get(ATTRIBUTE) instanceof String named
                ? fitting(hierarchy.methods(named), method)
                : List.of();
    }

    private Optional<AnnotationModel> fallbackAnnotation(MethodModel method) {
        return new Declarations(annotationUse.type(), annotationUse.index())
                .find(method, annotationUse.annotation().written().descriptor())
                .map(Declarations.Found::annotation);
    }

    private static String key(MethodModel method) {
        return method.name() + method.descriptor();
    }

    private void error(@Nullable String allowed, String message) {
        problems.error(annotationUse, ATTRIBUTE, name, allowed, message);
    }
}
