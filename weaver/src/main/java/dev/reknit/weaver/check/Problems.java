package dev.reknit.weaver.check;

import dev.reknit.runtime.Violation;
import dev.reknit.runtime.event.WeaveCode;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Collects all problems, in order and without duplicates. */
public final class Problems {
    private final Set<Problem> all = new LinkedHashSet<>();
    private final boolean hints;

    /** Creates a collector that accepts every problem, including hints. */
    public Problems() {
        this(true);
    }

    /** Creates a collector that may decline hints; see {@link #wantsHints}. */
    public Problems(boolean hints) {
        this.hints = hints;
    }

    /**
     * Returns whether hints are wanted. Hints are the warnings about call policies that only builds and the weave
     * report show. If they are not wanted, a check may skip searching for hints, but must still search for errors.
     */
    public boolean wantsHints() {
        return hints;
    }

    /** Adds an error about an attribute's value, given in its class file representation. */
    public void error(
            AnnotationUse at, String attribute, @Nullable Object found, @Nullable String allowed, String message) {
        add(Problem.Severity.ERROR, null, at, attribute, found == null ? null : Display.value(found), allowed, message);
    }

    /** Adds an error about the annotation as a whole. */
    public void error(AnnotationUse at, String message) {
        add(Problem.Severity.ERROR, null, at, "", null, null, message);
    }

    /** Adds an error about a value that is out of range. */
    public void error(AnnotationUse at, Violation violation) {
        add(
                Problem.Severity.ERROR,
                null,
                at,
                violation.attribute(),
                violation.found(),
                violation.allowed(),
                "is out of range");
    }

    /**
     * Adds a warning that only builds and the weave report show. A warning about durable state must have a code
     * instead.
     */
    public void warning(AnnotationUse at, String message) {
        add(Problem.Severity.WARNING, null, at, "", null, null, message);
    }

    /** Adds a warning that the agent can log. */
    public void warning(WeaveCode code, AnnotationUse at, String message) {
        add(Problem.Severity.WARNING, code, at, "", null, null, message);
    }

    /** Adds a warning that an attribute's value is ineffective. */
    public void warning(AnnotationUse at, String attribute, Object found, String message) {
        warning(WeaveCode.ATTRIBUTE_INEFFECTIVE, at, attribute, found, message);
    }

    void warning(WeaveCode code, AnnotationUse at, String attribute, Object found, String message) {
        add(Problem.Severity.WARNING, code, at, attribute, Display.value(found), null, message);
    }

    private void add(
            Problem.Severity severity,
            @Nullable WeaveCode code,
            AnnotationUse at,
            String attribute,
            @Nullable String found,
            @Nullable String allowed,
            String message) {
        all.add(new Problem(
                severity,
                at.type().binaryName(),
                at.member(),
                attribute.isEmpty()
                        ? at.annotation().writtenName()
                        : at.annotation().writtenName(attribute),
                found,
                allowed,
                message,
                code));
    }

    /** Whether any problem is an error. */
    public boolean hasErrors() {
        for (Problem each : all) {
            if (each.severity() == Problem.Severity.ERROR) {
                return true;
            }
        }
        return false;
    }

    /** Returns the problems in the order in which they were found. */
    public List<Problem> all() {
        return List.copyOf(all);
    }
}
