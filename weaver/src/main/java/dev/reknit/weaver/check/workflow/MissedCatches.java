package dev.reknit.weaver.check.workflow;

import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.MemberAccesses.Access;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Subject;
import dev.reknit.weaver.check.Surroundings;
import dev.reknit.weaver.check.TypeUse;
import dev.reknit.weaver.check.Types;
import dev.reknit.weaver.check.state.StateWalk;
import dev.reknit.weaver.model.Application;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.RawClassFile;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;

/**
 * Finds catch blocks that would miss a step's exception because the step delivers it as a {@code StepFailedException}.
 * That happens if a field of the exception holds an object that is neither serializable nor of a type that a step can
 * return.
 */
record MissedCatches(Subject subject, WorkflowCalls calls) {
    private static final Set<String> CATCH_ALL =
            Set.of("java/lang/RuntimeException", "java/lang/Exception", "java/lang/Throwable");

    void check(List<Access> body, Problems problems) {
        for (Access call : body) {
            if (!call.caught.isEmpty() && !call.caught.contains("dev/reknit/workflow/StepFailedException")) {
                calls.reach(List.of(call))
                        .forEach(each -> calls.step(each).ifPresent(step -> check(step, call.caught, problems)));
            }
        }
    }

    private void check(Subject step, List<String> caught, Problems problems) {
        Set<String> thrown = new LinkedHashSet<>(step.guarded().exceptions());
        calls.reach(calls.of(step)).stream()
                .filter(each -> each.use.name().equals("<init>"))
                .forEach(each -> thrown.add(each.use.owner()));
        // Library code is not analyzed, so assume that any step may throw a library's exceptions.
        caught.stream()
                .filter(each -> !Application.of(subject.type().name()).has(each))
                .forEach(thrown::add);
        for (String each : thrown) {
            if (caught.stream()
                            .anyMatch(handler -> !CATCH_ALL.contains(handler)
                                    && subject.types().is(each, handler))
                    && subject.index().find(each).filter(this::cannotBeRecorded).isPresent()) {
                problems.warning(
                        WeaveCode.ATTRIBUTE_INEFFECTIVE,
                        subject,
                        "will not catch " + Surroundings.simpleName(each) + " from the step "
                                + step.guarded().name()
                                + ", because one of its fields cannot be recorded;"
                                + " catch it inside the step, or catch StepFailedException");
            }
        }
    }

    private boolean cannotBeRecorded(ClassModel exception) {
        Types types = subject.types();
        return subject.index().withSuperclasses(exception).stream()
                .filter(each -> !RawClassFile.isPlatform(each.name()))
                .flatMap(each -> each.fields().stream())
                .filter(each -> (each.access() & (Opcodes.ACC_STATIC | Opcodes.ACC_TRANSIENT)) == 0)
                .map(each -> TypeUse.of(Type.getType(each.descriptor())))
                .anyMatch(each -> each instanceof TypeUse.Named field
                        && !types.mayBe(field.name(), "java/io/Serializable")
                        && !StateWalk.recorded(types, "", field).isEmpty());
    }
}
