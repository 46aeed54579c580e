package dev.reknit.weaver.check.state;

import dev.reknit.Journaled;
import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.Check;
import dev.reknit.weaver.check.Display;
import dev.reknit.weaver.check.Lambdas;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Subject;
import dev.reknit.weaver.check.Surroundings;
import dev.reknit.weaver.model.AnnotationModel;
import dev.reknit.weaver.model.AnnotationValues;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.Declarations;
import dev.reknit.weaver.model.MethodModel;
import java.util.Optional;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;

/** Validates uses of {@link Journaled}. */
public final class JournaledCheck implements Check {
    public static final String ANNOTATION = "Ldev/reknit/Journaled;";

    private static final String CHECKPOINTED = "Ldev/reknit/Checkpointed;";

    @Override
    public void check(Subject subject, Problems problems) {
        MethodModel method = subject.guarded();
        if (!DurableCheck.isDurable(subject)) {
            problems.error(
                    subject,
                    "is on a method of a class that is not @Checkpointed at class level, so its objects"
                            + " are in no store; annotate the class");
        }
        if (method.isStatic()) {
            problems.error(subject, "is static, so there is no object that it changes; make it an instance method");
        }
        if (method.isAsynchronous()) {
            problems.error(
                    subject,
                    "returns a stage: changes that it makes after the call has returned would not be in the journal;"
                            + " annotate a method that returns when the change is done");
        }
        if (subject.annotation().number("version") < 1) {
            problems.error(subject, "version", subject.annotation().number("version"), "1 or more", "is out of range");
        }
        checkNotCheckpointed(subject, method, problems);
        if (subject.annotation().flag("arguments")) {
            checkArguments(subject, method, problems);
        }
        Surroundings.forEachCallOfPlatform(subject, (owner, name, descriptor) -> {
            if (owner.equals("java/lang/Object") && name.equals("wait")) {
                problems.warning(
                        WeaveCode.JOURNALED_METHOD_WAITS,
                        subject,
                        "calls wait(), and blocks the journaled calls on the object that could notify"
                                + " it; wait before, in a method that is not journaled");
            }
        });
        checkUniqueName(subject, method, problems);
    }

    /**
     * Rejects {@code @Checkpointed} on a journaled method, because a journaled call is already rolled back for every
     * exception.
     */
    private static void checkNotCheckpointed(Subject subject, MethodModel method, Problems problems) {
        if (method.annotation(CHECKPOINTED).isPresent()) {
            problems.error(
                    subject,
                    "cannot be combined with @Checkpointed on the method: a call that throws is rolled"
                            + " back, whatever it threw; remove @Checkpointed from the method");
        }
    }

    public static void checkArguments(Subject subject, MethodModel method, Problems problems) {
        Type[] parameters = method.parameters();
        for (int i = 0; i < parameters.length; i++) {
            String name = parameters[i].getSort() == Type.OBJECT ? parameters[i].getInternalName() : "";
            if (Lambdas.isTask(name)) {
                problems.error(
                        subject,
                        "argument " + (i + 1) + " is a " + Display.dotted(name)
                                + ", which is code and cannot be saved; pass its data instead");
            }
        }
        StateWalk walk = StateWalk.saved(subject.types());
        walk.arguments(method, "");
        for (StateWalk.Obstacle each : walk.obstacles()) {
            each.report(subject, problems);
        }
    }

    /** Rejects a duplicate journal name. It is reported on the later method of a class, or on the subclass's method. */
    private static void checkUniqueName(Subject subject, MethodModel method, Problems problems) {
        String entry = entry(method, subject.annotation());
        for (ClassModel type : subject.hierarchy().classes()) {
            for (MethodModel each : type.methods()) {
                if (type == subject.type() && each == method) {
                    break;
                }
                if (entry.equals(entry(each)) && !overrides(subject, type, each)) {
                    problems.error(
                            subject,
                            "name",
                            name(method, subject.annotation()),
                            null,
                            "is also the name of " + type.simpleName() + "." + each.display()
                                    + " in the journal, with the same version;"
                                    + " give one of them another name");
                    return;
                }
            }
        }
    }

    /**
     * Returns whether the subject overrides a method of a superclass. The bridge for a generic method may be in any
     * class between the subject's class and that superclass.
     */
    private static boolean overrides(Subject subject, ClassModel owner, MethodModel above) {
        return !above.has(Opcodes.ACC_PRIVATE)
                && subject.hierarchy().classes().stream()
                        .takeWhile(each -> each != owner)
                        .anyMatch(each ->
                                new Declarations(each, subject.index()).isImplementedBy(above, subject.guarded()));
    }

    /** Returns the name and version of a method in the journal; empty for a bridge or an unannotated method. */
    private static String entry(MethodModel method) {
        Optional<AnnotationModel> own = method.annotation(ANNOTATION);
        return own.isEmpty() || method.has(Opcodes.ACC_BRIDGE)
                ? ""
                : entry(method, new AnnotationValues(Journaled.class, own.get()));
    }

    private static String entry(MethodModel method, AnnotationValues journaled) {
        return name(method, journaled) + " " + journaled.number("version");
    }

    private static String name(MethodModel method, AnnotationValues journaled) {
        return journaled.text("name").isEmpty() ? method.name() : journaled.text("name");
    }
}
