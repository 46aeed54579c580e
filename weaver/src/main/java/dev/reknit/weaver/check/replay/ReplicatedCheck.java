package dev.reknit.weaver.check.replay;

import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Check;
import dev.reknit.weaver.check.ExternalResources;
import dev.reknit.weaver.check.NestTraversal;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.state.DurableCheck;
import dev.reknit.weaver.check.state.JournaledCheck;
import dev.reknit.weaver.check.state.State;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.InjectedFields;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.MethodModel.Effect;
import java.util.List;
import java.util.Set;
import net.bytebuddy.jar.asm.Opcodes;

/**
 * Validates uses of {@link dev.reknit.Replicated}. Journaled methods run on every cluster member, whereas a change made
 * by any other method would reach only one member.
 */
public final class ReplicatedCheck implements Check {
    public static final String ANNOTATION = "Ldev/reknit/Replicated;";

    private static final String OUTBOX = "Ldev/reknit/runtime/durable/Outbox;";
    private static final Set<String> OBJECT_METHODS = Set.of("toString", "hashCode", "equals");

    /** Logger types, which are allowed because each machine may write its own log. */
    private static final List<String> LOGGERS =
            List.of("Lorg/slf4j/Logger;", "Ljava/util/logging/Logger;", "Ljava/lang/System$Logger;");

    @Override
    public void check(AnnotationUse annotationUse, Problems problems) {
        ClassModel type = annotationUse.type();
        if (annotationUse.method() != null) {
            return; // The check of the class covers all its methods.
        }
        if (!DurableCheck.isDurable(annotationUse)) {
            problems.error(
                    annotationUse,
                    "is on a class that is not @Checkpointed at class level, so its objects are in no"
                            + " store; annotate it with that, too");
            return;
        }
        for (FieldModel each : type.fields()) {
            if (each.descriptor().equals(OUTBOX)) {
                problems.warning(
                        annotationUse,
                        "has the Outbox " + each.name()
                                + ", so its objects are rejected on more than one machine; let the caller send the"
                                + " messages");
            }
        }
        for (MethodModel each : type.methods()) {
            if (each.has(Opcodes.ACC_SYNTHETIC) || each.isInitializer() || each.isStatic()) {
                continue;
            }
            AnnotationUse method =
                    new AnnotationUse(type, each, null, annotationUse.annotation(), annotationUse.index());
            if (isJournaled(each)) {
                checkJournaled(method, each, problems);
            } else if (!each.has(Opcodes.ACC_PRIVATE)) {
                checkUnjournaled(method, each, problems);
            }
        }
    }

    private static boolean isJournaled(MethodModel method) {
        return method.annotation(JournaledCheck.ANNOTATION).isPresent();
    }

    private static void checkJournaled(AnnotationUse annotationUse, MethodModel method, Problems problems) {
        if (method.has(Opcodes.ACC_SYNCHRONIZED)) {
            problems.error(
                    annotationUse,
                    "is synchronized, and would wait for other machines with the monitor that the call"
                            + " needs here; remove synchronized, since journaled calls exclude each other anyway");
        }
        ExternalResources.places(annotationUse)
                .forEach(each -> problems.error(
                        annotationUse,
                        "reaches " + each
                                + " when it runs, which it does on every machine, and again after a crash; let the"
                                + " caller do that, and pass the result"));
        NestTraversal.forEachField(annotationUse, field -> {
            if (isService(field)) {
                problems.error(
                        annotationUse,
                        "uses " + field.name()
                                + ", which is not part of the state, so that every machine would use its own; let"
                                + " the caller use it, before or after the call");
            }
        });
    }

    /** A final value is a setting instead. Members whose settings differ still agree on the outcome of each call. */
    private static boolean isService(FieldModel field) {
        return !field.isStatic()
                && !State.has(field)
                && !LOGGERS.contains(field.descriptor())
                && !(field.isFinal() && InjectedFields.isValue(field));
    }

    private static void checkUnjournaled(AnnotationUse annotationUse, MethodModel method, Problems problems) {
        Set<String> written = State.written(annotationUse.type(), method);
        if (!written.isEmpty()) {
            problems.error(
                    annotationUse,
                    "writes " + String.join(", ", written)
                            + ", and is not @Journaled, so that the change cannot be replicated and each call is"
                            + " rolled back; annotate it with that");
            return;
        }
        for (Effect each : method.effects()) {
            MethodModel called = each.own() == null
                    ? null
                    : annotationUse
                            .type()
                            .method(each.own().name(), each.own().descriptor())
                            .orElse(null);
            if (called != null && isJournaled(called) && !OBJECT_METHODS.contains(method.name())) {
                problems.error(
                        annotationUse,
                        "calls " + called.display()
                                + ", which is @Journaled, while it holds the object's lock; annotate it with that,"
                                + " too, so that both are one call");
                return;
            }
        }
    }
}
