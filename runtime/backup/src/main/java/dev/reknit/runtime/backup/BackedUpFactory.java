package dev.reknit.runtime.backup;

import dev.reknit.BackedUp;
import dev.reknit.Hedge;
import dev.reknit.runtime.Admission;
import dev.reknit.runtime.Layer;
import dev.reknit.runtime.PlanContext;
import dev.reknit.runtime.Policy;
import dev.reknit.runtime.PolicyFactory;
import dev.reknit.runtime.Position;
import dev.reknit.runtime.Run;
import dev.reknit.runtime.Violation;
import dev.reknit.runtime.internal.OperatingSystem;
import dev.reknit.runtime.internal.Redaction;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.PatternSyntaxException;

/**
 * Creates the policy of {@link BackedUp}, which restores files when a method fails.
 *
 * @hidden Internal; not part of the API.
 */
public final class BackedUpFactory implements PolicyFactory<BackedUp> {
    /** Called by the runtime, which loads this class by name. */
    public BackedUpFactory() {}

    @Override
    public Class<BackedUp> annotation() {
        return BackedUp.class;
    }

    @Override
    public Position position() {
        return Position.FILES;
    }

    @Override
    public Policy create(BackedUp annotation, PlanContext context) {
        Violation.refuseAny(violations(List.of(annotation.value()), annotation.maxWait()), "BackedUp", "");
        if (context.method().annotation(Hedge.class) != null) {
            throw new IllegalArgumentException(
                    "BackedUp cannot be combined with Hedge: two attempts would write the same files;"
                            + " remove one of the two");
        }
        for (String each : annotation.exclude()) {
            try {
                var _ = Exclusions.matching(List.of(OperatingSystem.portableGlob(each)));
            } catch (PatternSyntaxException e) {
                Violation.refuseAny(
                        List.of(new Violation("exclude", '"' + each + '"', "a glob pattern such as *.tmp")),
                        "BackedUp",
                        "");
            }
        }
        return new BackedUpPolicy(annotation);
    }

    /** Returns the attributes of an annotation that are out of range. */
    public static List<Violation> violations(List<String> paths, long maxWait) {
        List<Violation> found = new ArrayList<>();
        if (paths.isEmpty()) {
            found.add(new Violation("value", "{}", "one path or more"));
        }
        for (String each : paths) {
            if (each.isBlank() || each.contains("*") || each.contains("${") || each.contains("\0")) {
                found.add(new Violation(
                        "value",
                        "\"" + Redaction.of(each) + "\"",
                        "the path of a folder or file, without patterns and variables"));
            }
        }
        if (maxWait < 0) {
            found.add(new Violation("maxWait", Long.toString(maxWait), "0 or more"));
        }
        return found;
    }

    private record BackedUpPolicy(BackedUp annotation) implements Policy {
        @Override
        public String name() {
            return "BackedUp";
        }

        @Override
        public Admission admission() {
            return Admission.DETOUR;
        }

        @Override
        public Layer around(Run run, long ticket) {
            return new BackedUpLayer(annotation, run);
        }
    }
}
