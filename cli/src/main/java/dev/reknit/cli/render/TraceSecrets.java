package dev.reknit.cli.render;

import dev.reknit.console.Secrets;
import dev.reknit.workflow.internal.store.RunReader.Detail;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Masks the secrets in the exceptions of a run. {@code TokenException: expired} looks like the assignment of a secret,
 * so the classes of these exceptions are exempt as names, also where a message quotes its cause.
 */
public final class TraceSecrets {
    /** Separates a class from its colon during the masking. */
    private static final String SEPARATOR = "\0";

    /** The first line of a cause. It follows a stack frame, unlike a line of a message that merely looks the same. */
    private static final Pattern CAUSE = Pattern.compile(
            "(?m)^\\t++(?:at |\\.{3}).*+\\n\\t*+(?:Caused by|Suppressed): ((?:[\\w.]*\\.)?\\p{Lu}[\\w$]*+): ");

    private final Set<String> classes = new HashSet<>();

    public TraceSecrets(List<Detail> records) {
        for (Detail each : records) {
            if (!each.entry().error().isEmpty()) {
                classes.add(each.entry().error());
            }
            CAUSE.matcher(each.trace()).results().forEach(cause -> classes.add(cause.group(1)));
        }
    }

    /** Masks a message or stack trace. */
    public String mask(String text) {
        String separated = text;
        for (String each : classes) {
            separated = separated.replaceAll("(?<![\\w.$])" + Pattern.quote(each) + "(?=: )", "$0" + SEPARATOR);
        }
        return Secrets.maskWhole(separated).replace(SEPARATOR + ": ", ": ");
    }
}
