package dev.reknit.weaver.check;

import dev.reknit.Journaled;
import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.model.AnnotationModel;
import dev.reknit.weaver.model.AnnotationValues;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.Declarations;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.MethodModel;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;

/** The rules of {@link Journaled}. */
final class JournaledCheck implements Check {
    static final String ANNOTATION = "Ldev/reknit/Journaled;";

    private static final String CHECKPOINTED = "Ldev/reknit/Checkpointed;";

    @Override
    public void check(Subject subject, Problems problems) {
        MethodModel method = subject.guarded();
        if (!DurableCheck.isDurable(subject)) {
            problems.error(
                    subject,
                    "is on a method of a class that is not @Checkpointed as a whole, so its objects are in no store;"
                            + " annotate the class");
        }
        if (method.isStatic()) {
            problems.error(subject, "is static, so there is no object that it changes; make it an instance method");
        }
        if (method.isAsynchronous()) {
            problems.error(
                    subject,
                    "returns a stage: when the call is run again, those after it would not wait for it to complete;"
                            + " annotate a method that returns when the change is done");
        }
        if (subject.annotation().number("version") < 1) {
            problems.error(subject, "version", subject.annotation().number("version"), "1 or more", "is out of range");
        }
        checkRestoring(subject, method, problems);
        checkArguments(subject, method, problems);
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
        checkAlone(subject, method, problems);
    }

    /** Side effects happen again during recovery, and answers may be others. For replicated objects that is an error. */
    private static void warnOfOutside(Subject subject, Problems problems) {
        for (String each : Outside.places(subject)) {
            problems.warning(
                    WeaveCode.REPLAY_REPEATS_SIDE_EFFECT,
                    subject,
                    "reaches " + each
                            + ", and does so again when the call is run again after a crash; let the caller do that, or use an Outbox");
        }
        Set<String> fields = new TreeSet<>();
        Surroundings.forEachField(subject, field -> {
            if (!field.isStatic()
                    && (field.access() & Opcodes.ACC_SYNTHETIC) == 0
                    && !State.has(field)
                    && !isHarmless(field)
                    && !isDurable(subject, field)) {
                fields.add(field.name());
            }
        });
        if (!fields.isEmpty()) {
            problems.warning(
                    WeaveCode.REPLAY_USES_UNSAVED_FIELD,
                    subject,
                    "uses what is not saved (" + String.join(", ", fields)
                            + "), and does so again when the call is run again after a crash, before"
                            + " the object's @AfterRecovery; let the caller do that, or use @Atomic in place of @Journaled, which saves values and never runs again");
        }
    }

    /** {@link Surroundings} tells of those. */
    private static boolean isDurable(Subject subject, FieldModel field) {
        Type type = Type.getType(field.descriptor());
        ClassModel found = type.getSort() == Type.OBJECT
                ? subject.index().find(type.getInternalName()).orElse(null)
                : null;
        return found != null && subject.index().annotation(found, CHECKPOINTED).isPresent();
    }

    /** Logs, meters, locks, and the clock, which is recorded. */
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

    /** Its own annotation may say what is restored, which is beyond choice here. */
    private static void checkRestoring(Subject subject, MethodModel method, Problems problems) {
        if (method.annotation(CHECKPOINTED).isPresent()) {
            problems.error(
                    subject,
                    "cannot go with @Checkpointed on the method: a call that throws did not happen, whatever it threw, and"
                            + " its arguments are in the journal as they were; take @Checkpointed off the method");
        }
    }

    /** A mistake is certain where there is a source that is recorded, and as good. */
    private static void checkSources(Subject subject, MethodModel method, Problems problems) {
        for (String each : method.unrecorded()) {
            if (each.startsWith("ThreadLocalRandom")) {
                problems.error(
                        subject,
                        "asks " + each
                                + ", which gives other numbers when the call is run again; use new Random(), which"
                                + " does not");
            } else {
                warnOfSource(subject, each, problems);
            }
        }
    }

    static void warnOfSource(Subject subject, String source, Problems problems) {
        problems.warning(
                WeaveCode.REPLAY_INPUT_UNRECORDED,
                subject,
                "asks " + source
                        + ", which gives something else when the call is run again; let the caller ask, and pass"
                        + " what it got");
    }

    private static void checkArguments(Subject subject, MethodModel method, Problems problems) {
        Type[] parameters = method.parameters();
        for (int i = 0; i < parameters.length; i++) {
            String name = parameters[i].getSort() == Type.OBJECT ? parameters[i].getInternalName() : "";
            if (Lambdas.isTask(name)) {
                problems.error(
                        subject,
                        "argument " + (i + 1) + " is a " + Display.dotted(name)
                                + ", which is code and cannot be written; pass what it works with");
            }
        }
        StateWalk walk = StateWalk.saved(subject.types());
        walk.arguments(method, "");
        for (StateWalk.Obstacle each : walk.obstacles()) {
            each.tell(subject, problems);
        }
    }

    /** Told of the later one of a class, and of the one below. */
    private static void checkAlone(Subject subject, MethodModel method, Problems problems) {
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

    /** The bridge for a generic method may be in any class between the two. */
    private static boolean overrides(Subject subject, ClassModel owner, MethodModel above) {
        return !above.has(Opcodes.ACC_PRIVATE)
                && subject.hierarchy().classes().stream()
                        .takeWhile(each -> each != owner)
                        .anyMatch(each ->
                                new Declarations(each, subject.index()).isImplementedBy(above, subject.guarded()));
    }

    private static String entry(MethodModel method) {
        Optional<AnnotationModel> own = method.annotation(ANNOTATION);
        return own.isEmpty() || method.has(Opcodes.ACC_BRIDGE)
                ? ""
                : entry(method, new AnnotationValues(Journaled.class, own.get()));
    }

    private static String entry(MethodModel method, AnnotationValues said) {
        return name(method, said) + " " + said.number("version");
    }

    private static String name(MethodModel method, AnnotationValues said) {
        return said.text("name").isEmpty() ? method.name() : said.text("name");
    }
}
