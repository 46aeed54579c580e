package dev.reknit.weaver.check;

import dev.reknit.runtime.event.WeaveCode;
import org.jspecify.annotations.Nullable;

/**
 * An error or warning about an annotation, a rule or a setting.
 *
 * @param severity whether it fails the build
 * @param className the binary name of the class; or a file and line, for a problem in a rule or configuration file
 * @param member the method or field, such as {@code fetch(String)}; empty for the class
 * @param attribute the annotation and attribute, such as {@code Retry.delay}; or the annotation alone; empty if it is
 *     about neither
 * @param found the value found; null if the problem concerns the annotation as a whole
 * @param allowed the values allowed; null where none are
 * @param message the cause and the fix, in one sentence without the location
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
        /** A build fails. Under the agent, an annotated method throws when it is called. */
        ERROR,
        /** The member is woven. */
        WARNING
    }

    /** Creates a problem in a rule or configuration file, at a location such as {@code reknit.rules:3}. */
    public static Problem at(String place, Severity severity, String message) {
        return new Problem(severity, place, "", "", null, null, message);
    }

    /** Creates an error about a class-level annotation as a whole. */
    public static Problem ofClass(String className, String annotation, String message) {
        return new Problem(Severity.ERROR, className, "", annotation, null, null, message);
    }

    /** Returns a copy that names the rule which added the annotation. */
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
