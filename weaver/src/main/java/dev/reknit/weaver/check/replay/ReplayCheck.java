package dev.reknit.weaver.check.replay;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.ExternalResources;
import dev.reknit.weaver.check.NestTraversal;
import dev.reknit.weaver.check.Problems;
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
    public static void check(AnnotationUse annotationUse, Problems problems) {
        MethodModel method = annotationUse.method();
        if (method == null && annotationUse.annotation().type() == Checkpointed.class) {
            checkPrivateMethods(annotationUse, problems);
        } else if (method != null && annotationUse.annotation().type() == Journaled.class) {
            JournaledCheck.checkArguments(annotationUse, method, problems);
            checkSources(annotationUse, method, problems);
            NestTraversal.check(annotationUse, problems);
            StaticInputs.check(annotationUse, problems);
            HashOrder.check(annotationUse, problems);
            SaltedOrder.check(annotationUse, problems);
            if (annotationUse
                    .index()
                    .annotation(annotationUse.type(), ReplicatedCheck.ANNOTATION)
                    .isEmpty()) {
                warnOfOutside(annotationUse, problems);
            }
        }
    }

    /**
     * Checks private methods and lambdas, because they are replayed together with the journaled methods that call them.
     */
    private static void checkPrivateMethods(AnnotationUse at, Problems problems) {
        List<MethodModel> methods = at.type().methods();
        if (methods.stream().noneMatch(ReplayCheck::isJournaled)) {
            return;
        }
        for (MethodModel each : methods) {
            if (each.has(Opcodes.ACC_PRIVATE) && !isJournaled(each)) {
                AnnotationUse method = new AnnotationUse(at.type(), each, null, at.annotation(), at.index());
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
    private static void warnOfOutside(AnnotationUse annotationUse, Problems problems) {
        for (String each : ExternalResources.places(annotationUse)) {
            problems.warning(
                    WeaveCode.REPLAY_REPEATS_SIDE_EFFECT,
                    annotationUse,
                    "reaches " + each + ", and does so again when the call is replayed after a crash; let the caller do"
                            + " that, or use an Outbox");
        }
        Set<String> fields = new TreeSet<>();
        NestTraversal.forEachField(annotationUse, field -> {
            if (isUnsaved(annotationUse, field)) {
                fields.add(field.name());
            }
        });
        if (!fields.isEmpty()) {
            problems.warning(
                    WeaveCode.REPLAY_USES_UNSAVED_FIELD,
                    annotationUse,
                    "uses fields that are not saved (" + String.join(", ", fields)
                            + "), and does so again when the call is replayed after a crash, before the object's"
                            + " @AfterRecovery; let the caller do that, or use @Atomic in place of @Journaled,"
                            + " which saves values and is never replayed");
        }
    }

    private static boolean isUnsaved(AnnotationUse annotationUse, FieldModel field) {
        return !field.isStatic()
                && (field.access() & Opcodes.ACC_SYNTHETIC) == 0
                && !State.has(field)
                && !isHarmless(field)
                && !isDurable(annotationUse, field);
    }

    /** Returns whether a field refers to another durable object, which {@link NestTraversal} reports. */
    private static boolean isDurable(AnnotationUse annotationUse, FieldModel field) {
        Type type = Type.getType(field.descriptor());
        ClassModel found = type.getSort() == Type.OBJECT
                ? annotationUse.index().find(type.getInternalName()).orElse(null)
                : null;
        return found != null
                && annotationUse.index().annotation(found, CHECKPOINTED).isPresent();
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
    private static void checkSources(AnnotationUse annotationUse, MethodModel method, Problems problems) {
        for (String each : method.unrecorded()) {
            if (each.startsWith("ThreadLocalRandom")) {
                problems.error(
                        annotationUse,
                        "uses " + each + ", which returns other numbers when the call is replayed; use new Random(),"
                                + " which is recorded");
            } else {
                warnOfSource(annotationUse, each, problems);
            }
        }
    }

    static void warnOfSource(AnnotationUse annotationUse, String source, Problems problems) {
        problems.warning(
                WeaveCode.REPLAY_INPUT_UNRECORDED,
                annotationUse,
                "uses " + source + ", which returns a different value when the call is replayed; read the value in the"
                        + " caller, and pass it as an argument");
    }
}
