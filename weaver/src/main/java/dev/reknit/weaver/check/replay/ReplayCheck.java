package dev.reknit.weaver.check.replay;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.Outside;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Subject;
import dev.reknit.weaver.check.Surroundings;
import dev.reknit.weaver.check.state.JournaledCheck;
import dev.reknit.weaver.check.state.State;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.MethodModel;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;

/** The additional rules for journaled methods whose calls are logged and replayed. */
public final class ReplayCheck {
    private static final String CHECKPOINTED = "Ldev/reknit/Checkpointed;";

    private ReplayCheck() {}

    /** Checks a durable class or a journaled method, and ignores other subjects. */
    public static void check(Subject subject, Problems problems) {
        MethodModel method = subject.method();
        if (method == null && subject.annotation().type() == Checkpointed.class) {
            checkPrivateMethods(subject, problems);
        } else if (method != null && subject.annotation().type() == Journaled.class) {
            JournaledCheck.checkArguments(subject, method, problems);
            checkSources(subject, method, problems);
            Surroundings.check(subject, problems);
            StaticInputs.check(subject, problems);
            HashOrder.check(subject, problems);
            SaltedOrder.check(subject, problems);
            if (subject.index()
                    .annotation(subject.type(), ReplicatedCheck.ANNOTATION)
                    .isEmpty()) {
                warnOfOutside(subject, problems);
            }
        }
    }

    /**
     * Checks private methods and lambdas, because they are replayed together with the journaled methods that call them.
     */
    private static void checkPrivateMethods(Subject at, Problems problems) {
        List<MethodModel> methods = at.type().methods();
        if (methods.stream().noneMatch(ReplayCheck::isJournaled)) {
            return;
        }
        for (MethodModel each : methods) {
            if (each.has(Opcodes.ACC_PRIVATE) && !isJournaled(each)) {
                Subject method = new Subject(at.type(), each, null, at.annotation(), at.index());
                each.unrecorded().forEach(source -> warnOfSource(method, source, problems));
            }
        }
    }

    private static boolean isJournaled(MethodModel method) {
        return method.annotation(JournaledCheck.ANNOTATION).isPresent();
    }

    /**
     * Warns that recovery repeats a method's use of external resources, and may get different results. For replicated
     * objects, such use is an error.
     */
    private static void warnOfOutside(Subject subject, Problems problems) {
        for (String each : Outside.places(subject)) {
            problems.warning(
                    WeaveCode.REPLAY_REPEATS_SIDE_EFFECT,
                    subject,
                    "reaches " + each + ", and does so again when the call is replayed after a crash; let the caller do"
                            + " that, or use an Outbox");
        }
        Set<String> fields = new TreeSet<>();
        Surroundings.forEachField(subject, field -> {
            if (isUnsaved(subject, field)) {
                fields.add(field.name());
            }
        });
        if (!fields.isEmpty()) {
            problems.warning(
                    WeaveCode.REPLAY_USES_UNSAVED_FIELD,
                    subject,
                    "uses fields that are not saved (" + String.join(", ", fields)
                            + "), and does so again when the call is replayed after a crash, before the object's"
                            + " @AfterRecovery; let the caller do that, or use @Atomic in place of @Journaled,"
                            + " which saves values and is never replayed");
        }
    }

    private static boolean isUnsaved(Subject subject, FieldModel field) {
        return !field.isStatic()
                && (field.access() & Opcodes.ACC_SYNTHETIC) == 0
                && !State.has(field)
                && !isHarmless(field)
                && !isDurable(subject, field);
    }

    /** Returns whether a field refers to another durable object, which {@link Surroundings} reports. */
    private static boolean isDurable(Subject subject, FieldModel field) {
        Type type = Type.getType(field.descriptor());
        ClassModel found = type.getSort() == Type.OBJECT
                ? subject.index().find(type.getInternalName()).orElse(null)
                : null;
        return found != null && subject.index().annotation(found, CHECKPOINTED).isPresent();
    }

    /**
     * Returns whether a field is harmless in a replay: a logger, a meter, a lock, or the clock, whose readings are
     * recorded.
     */
    private static boolean isHarmless(FieldModel field) {
        String type = field.descriptor();
        return type.endsWith("Logger;")
                || type.endsWith("/logging/Log;")
                || type.startsWith("Lio/micrometer/")
                || type.startsWith("Ljava/util/concurrent/locks/")
                || type.equals("Ljava/lang/Object;")
                || type.equals("Ljava/time/Clock;")
                || type.equals("Ljava/time/InstantSource;");
    }

    /** Reports unrecorded inputs: as an error if an equivalent recorded source exists, otherwise as a warning. */
    private static void checkSources(Subject subject, MethodModel method, Problems problems) {
        for (String each : method.unrecorded()) {
            if (each.startsWith("ThreadLocalRandom")) {
                problems.error(
                        subject,
                        "uses " + each + ", which returns other numbers when the call is replayed; use new Random(),"
                                + " which is recorded");
            } else {
                warnOfSource(subject, each, problems);
            }
        }
    }

    static void warnOfSource(Subject subject, String source, Problems problems) {
        problems.warning(
                WeaveCode.REPLAY_INPUT_UNRECORDED,
                subject,
                "uses " + source + ", which returns a different value when the call is replayed; read the value in the"
                        + " caller, and pass it as an argument");
    }
}
