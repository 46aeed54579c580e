package dev.reknit.weaver.check;

import dev.reknit.runtime.event.WeaveCode;
import org.jspecify.annotations.Nullable;

/**
 * Something wrong with an annotation.
 *
 * @param severity whether it fails the build
 * @param className binary name of the class; a file and line, if it is about a file beside the classes
 * @param member the method or field, such as {@code fetch(String)}; empty for the class
 * @param attribute the annotation and attribute, such as {@code Retry.delay}; or the annotation alone; empty if it is about neither
 * @param found the value found; null where the annotation as such is wrong
 * @param allowed the values allowed; null where none are
 * @param message what is wrong and how to mend it, one sentence without the place
 * @param code identifies a warning in the log of the agent; null for errors, and for warnings that only builds report
 */
public record Problem(
        Severity severity,
        String className,
        String member,
        String attribute,
        @Nullable String found,
        @Nullable String allowed,
        String message,
        @Nullable WeaveCode code) {

    /** Creates a problem without a code. */
    public Problem(
            Severity severity,
            String className,
            String member,
            String attribute,
            @Nullable String found,
            @Nullable String allowed,
            String message) {
        this(severity, className, member, attribute, found, allowed, message, null);
    }

    /** How bad a problem is. */
    public enum Severity {
        /** The member is not woven; a build fails. */
        ERROR,
        /** The member is woven. */
        WARNING
    }

    /** A problem of a file beside the classes, at a place such as {@code reknit.rules:3}. */
    public static Problem at(String place, Severity severity, String message) {
        return new Problem(severity, place, "", "", null, null, message);
    }

    /** An error about an annotation of a class as such. */
    public static Problem ofClass(String className, String annotation, String message) {
        return new Problem(Severity.ERROR, className, "", annotation, null, null, message);
    }

    /** The same where it is no error, but has an annotation left out that came from elsewhere. */
    public Problem asWarning() {
        return severity == Severity.WARNING
                ? this
                : new Problem(
                        Severity.WARNING,
                        className,
                        member,
                        attribute,
                        found,
                        allowed,
                        "not applied: " + message,
                        WeaveCode.ANNOTATION_NOT_APPLIED);
    }

    /** The same, of an annotation that a rule added. */
    public Problem by(String rule) {
        return new Problem(severity, className, member, attribute, found, allowed, rule + ": " + message, code);
    }

    /** The whole problem on one line. */
    public String line() {
        StringBuilder line = new StringBuilder(className);
        if (!member.isEmpty()) {
            line.append('.').append(member);
        }
        if (!attribute.isEmpty()) {
            line.append(": @").append(attribute);
        }
        if (found != null) {
            line.append(" = ").append(found);
        }
        line.append(": ").append(message);
        if (allowed != null) {
            line.append("; allowed: ").append(allowed);
        }
        return line.toString();
    }
}
