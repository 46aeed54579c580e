package dev.reknit.weaver.check;

import dev.reknit.weaver.model.AnnotationModel;
import dev.reknit.weaver.model.AnnotationValues;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.MethodModel;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import net.bytebuddy.jar.asm.Type;

/**
 * Checks a pair of attributes that select a policy's failures: one includes exception types, and the other excludes
 * them and takes precedence. Defaults are always valid, so only explicit values are checked.
 */
public final class FailureLists {
    /** The interfaces that identify a class as compiled from a language without checked exceptions. */
    private static final Set<String> UNDECLARED_INTERFACES = Set.of("groovy/lang/GroovyObject");

    /** The annotations that identify a class as compiled from a language without checked exceptions. */
    private static final Set<String> UNDECLARED_ANNOTATIONS = Set.of("Lkotlin/Metadata;");

    /** The class file attributes that identify a language without checked exceptions. */
    private static final Set<String> UNDECLARED_ATTRIBUTES = Set.of("Scala", "ScalaSig");

    private static final String TIMEOUT = "Ldev/reknit/Timeout;";
    private static final String TIMED_OUT = "dev/reknit/TimeoutException";

    private final AnnotationUse annotationUse;
    private final Problems problems;
    /** The name of the attribute that includes failures, such as {@code retryOn}. */
    private final String on;
    /** The name of the attribute that excludes failures. */
    private final String except;

    public FailureLists(AnnotationUse annotationUse, Problems problems, String on, String except) {
        this.annotationUse = annotationUse;
        this.problems = problems;
        this.on = on;
        this.except = except;
    }

    /**
     * Returns whether the policy can ever act on a failure of the given class or of a subclass. Returns false only if
     * the policy certainly cannot.
     */
    public boolean mayApplyTo(String failure) {
        Types types = annotationUse.types();
        for (Type each : values().types(except)) {
            if (types.is(failure, each.getInternalName())) {
                return false;
            }
        }
        for (Type each : values().types(on)) {
            if (types.overlap(each.getInternalName(), failure)) {
                return true;
            }
        }
        return false;
    }

    /** Rejects an empty list, with which the policy would never apply. */
    public void checkNotEmpty() {
        if (values().isWritten(on) && values().types(on).isEmpty()) {
            problems.error(
                    annotationUse.declaration(),
                    on,
                    List.of(),
                    "one or more classes",
                    "is empty, so the policy never applies; list classes or remove it");
        }
    }

    /** Reports types that are in both lists, that have no effect, or that look like a wrong import. */
    public void checkContradictions() {
        if (problems.wantsHints()) {
            // A lookalike is an exception class that looks like a wrong import.
            LookalikeExceptions.warn(annotationUse, problems, on);
            LookalikeExceptions.warn(annotationUse, problems, except);
        }
        if (!values().isWritten(except)) {
            return;
        }
        List<Type> included = values().types(on);
        List<Type> excluded = values().types(except);
        if (included.isEmpty() || excluded.isEmpty()) {
            return;
        }
        if (isAllCovered(included, excluded)) {
            problems.error(
                    annotationUse.declaration(),
                    except,
                    excluded,
                    null,
                    "covers everything in " + on + " = " + Display.value(included)
                            + " and takes precedence, so the policy never applies; narrow it or remove it");
            return;
        }
        for (Type each : included) {
            if (excluded.contains(each)) {
                problems.error(
                        annotationUse.declaration(),
                        except,
                        each,
                        null,
                        "is in " + on + " too, and " + except + " takes precedence; keep it in one of the two");
            } else if (LookalikeExceptions.covers(annotationUse, excluded, each)) {
                problems.warning(
                        annotationUse.declaration(),
                        on,
                        each,
                        "has no effect, since " + except + " = " + Display.value(excluded)
                                + " covers it and takes precedence; remove it");
            }
        }
    }

    /**
     * Warns if the method has a timeout but neither list covers the timeout exception, so that a hang would not count
     * as a failure.
     */
    public void checkTimeouts() {
        if (values().isWritten(on)
                && annotationUse.hasPolicy(TIMEOUT)
                && !coversTimeout(on)
                && !coversTimeout(except)) {
            problems.warning(
                    annotationUse.declaration(),
                    on,
                    values().types(on),
                    "does not cover dev.reknit.TimeoutException, so a call that times out does not count"
                            + " as a failure here; add it, or name it in " + except);
        }
    }

    private boolean coversTimeout(String list) {
        return values().types(list).stream()
                .map(Type::getInternalName)
                .anyMatch(each -> each.endsWith("/TimeoutException")
                        || annotationUse.types().overlap(each, TIMED_OUT));
    }

    private boolean isAllCovered(List<Type> types, List<Type> by) {
        for (Type each : types) {
            if (!LookalikeExceptions.covers(annotationUse, by, each)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Warns of listed checked exceptions that the method does not declare. Skips class-level annotations, whose lists
     * serve all methods, and asynchronous methods, whose stages may fail with anything.
     */
    public void checkOccurrence(Collection<MethodModel> invoked) {
        MethodModel method = annotationUse.guarded();
        if (!problems.wantsHints()
                || !annotationUse.isOwn()
                || method.isAsynchronous()
                || !declaresWhatItThrows(annotationUse.type())
                || annotationUse.declares("Ldev/reknit/Classify;", "causes", true)) {
            return;
        }
        Set<String> declared = new TreeSet<>();
        for (MethodModel each : invoked) {
            declared.addAll(each.exceptions());
        }
        for (String list : List.of(on, except)) {
            if (values().isWritten(list)) {
                warnOfUndeclared(list, declared);
            }
        }
    }

    private void warnOfUndeclared(String list, Set<String> declared) {
        for (Type each : values().types(list)) {
            if (cannotOccur(each.getInternalName(), declared)) {
                problems.warning(
                        annotationUse,
                        list,
                        each,
                        "is not declared by " + annotationUse.guarded().display()
                                + ", so it occurs only where code throws it undeclared, as with @SneakyThrows;"
                                + " declare it with throws, or remove it here");
            }
        }
    }

    private boolean cannotOccur(String failure, Set<String> declared) {
        Types types = annotationUse.types();
        boolean unchecked = types.mayBe(failure, "java/lang/RuntimeException")
                || types.mayBe(failure, "java/lang/Error")
                || types.mayBe("java/lang/RuntimeException", failure);
        if (unchecked) {
            return false;
        }
        for (String each : declared) {
            if (types.overlap(each, failure)) {
                return false;
            }
        }
        return true;
    }

    private static boolean declaresWhatItThrows(ClassModel type) {
        for (AnnotationModel each : type.annotations()) {
            if (UNDECLARED_ANNOTATIONS.contains(each.descriptor())) {
                return false;
            }
        }
        return Collections.disjoint(type.interfaces(), UNDECLARED_INTERFACES)
                && Collections.disjoint(type.attributes(), UNDECLARED_ATTRIBUTES);
    }

    private AnnotationValues values() {
        return annotationUse.annotation();
    }
}
