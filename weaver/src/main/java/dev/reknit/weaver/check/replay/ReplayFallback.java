package dev.reknit.weaver.check.replay;

import dev.reknit.Journaled;
import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.Outside;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Subject;
import dev.reknit.weaver.check.Surroundings;
import dev.reknit.weaver.model.CallGraph;
import dev.reknit.weaver.model.CodeUses;
import dev.reknit.weaver.model.CodeUses.Use;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Rejects the journaled methods that replay would not repeat faithfully, in a class that has not asked for replay. */
public final class ReplayFallback {
    private static final Set<WeaveCode> HAZARDS =
            Set.of(WeaveCode.REPLAY_INPUT_UNRECORDED, WeaveCode.REPLAY_USES_OTHER_OBJECT);

    /** Matches the types of unsaved fields that hold data, which replay is meant to rebuild. */
    private static final Pattern DATA = Pattern.compile(
            "\\[*(.|Ljava/(lang/(?!Runnable|Thread|Process)|math/|time/|util/(?!function/|concurrent/\\w*(Executor|Callable|Blocking))).*)");

    private ReplayFallback() {}

    /**
     * Checks a journaled method, and ignores other subjects.
     *
     * @param reason why the class depends on replay, with the remedy
     * @param warnings the findings of {@link ReplayCheck} for the method
     */
    public static void check(Subject subject, String reason, List<Problem> warnings, Problems problems) {
        if (subject.method() == null || subject.annotation().type() != Journaled.class) {
            return;
        }
        Set<String> hazards = sideEffects(subject);
        for (Problem each : warnings) {
            if (each.code() != null && HAZARDS.contains(each.code())) {
                hazards.add(each.message().split("[,;]", 2)[0]);
            }
        }
        if (!hazards.isEmpty()) {
            problems.error(
                    subject,
                    String.join(" and ", hazards)
                            + ", which recovery would do again. The class depends on replay, because " + reason
                            + ". To accept the repetition, set journal = CALLS");
        }
    }

    private static Set<String> sideEffects(Subject subject) {
        Set<String> found = new TreeSet<>();
        CodeUses code = new CodeUses(subject.index());
        Use root = new Use(
                false,
                subject.type().name(),
                subject.guarded().name(),
                subject.guarded().descriptor());
        for (Use method : CallGraph.reach(subject.index(), code, subject.type(), List.of(root), List.of())) {
            for (Use each : code.of(method)) {
                String place = each.isField() ? "" : Outside.place(each.owner(), each.name());
                if (!place.isEmpty()) {
                    found.add("reaches " + place);
                } else if (each.isField() && each.owner().equals("java/lang/System")) {
                    found.add("uses System." + each.name());
                }
            }
        }
        Surroundings.forEachField(subject, field -> {
            if (ReplayCheck.isUnsaved(subject, field)
                    && !DATA.matcher(field.descriptor()).matches()) {
                found.add("uses the service in the field " + field.name());
            }
        });
        return found;
    }
}
