package dev.reknit.weaver.check;

import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.MemberAccesses.Access;
import dev.reknit.weaver.model.Application;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.MethodModel;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;

/**
 * Finds handlers for exceptions that a step delivers as {@code StepFailedException}. The engine rebuilds an exception
 * by any constructor, from its message, its cause and its saveable fields, and passes null for other parameters. That
 * certainly fails only if each constructor dereferences such a parameter.
 */
record MissedCatches(Subject subject, WorkflowCalls calls) {
    private static final Set<String> CATCH_ALL =
            Set.of("java/lang/RuntimeException", "java/lang/Exception", "java/lang/Throwable");
    private static final Set<String> NULL_CHECKS = Set.of("requireNonNull", "checkNotNull", "checkNotNullParameter");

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
        // The code of libraries is not followed, so their exceptions may come from any step.
        caught.stream()
                .filter(each -> !Application.of(subject.type().name()).has(each))
                .forEach(thrown::add);
        for (String each : thrown) {
            if (caught.stream()
                            .anyMatch(handler -> !CATCH_ALL.contains(handler)
                                    && subject.types().is(each, handler))
                    && subject.index().find(each).filter(this::cannotBeRebuilt).isPresent()) {
                problems.warning(
                        WeaveCode.ATTRIBUTE_INEFFECTIVE,
                        subject,
                        "will not catch " + Surroundings.simpleName(each) + " from the step "
                                + step.guarded().name()
                                + ", because its constructors need values that are not recorded;"
                                + " catch it inside the step, or catch StepFailedException");
            }
        }
    }

    private boolean cannotBeRebuilt(ClassModel type) {
        return (type.access() & Opcodes.ACC_ABSTRACT) == 0
                && type.methods().stream()
                        .filter(each -> each.name().equals("<init>"))
                        .allMatch(each -> fails(type, each));
    }

    private boolean fails(ClassModel type, MethodModel constructor) {
        Set<Object> nulls = new HashSet<>();
        int variable = 1;
        for (Type each : constructor.parameters()) {
            if (each.getSort() == Type.OBJECT && !isRecorded(each.getInternalName(), type)) {
                nulls.add(variable);
            }
            variable += each.getSize();
        }
        return calls.of(calls.subject(type, constructor)).stream()
                .anyMatch(each -> each.unconditional && nulls.contains(each.origin) && dereferences(each));
    }

    private static boolean dereferences(Access access) {
        return access.opcode == Opcodes.INVOKEVIRTUAL
                || access.opcode == Opcodes.INVOKEINTERFACE
                || access.opcode == Opcodes.GETFIELD
                || NULL_CHECKS.contains(access.use.name());
    }

    private boolean isRecorded(String parameter, ClassModel exception) {
        Types types = subject.types();
        return types.mayBe("java/lang/String", parameter)
                || types.mayBe(parameter, "java/lang/Throwable")
                || subject.index().withSuperclasses(exception).stream()
                        .flatMap(each -> each.fields().stream())
                        .filter(each -> (each.access() & (Opcodes.ACC_STATIC | Opcodes.ACC_TRANSIENT)) == 0)
                        .map(each -> Types.boxed(TypeUse.of(Type.getType(each.descriptor()))))
                        .anyMatch(each -> each instanceof TypeUse.Named field
                                && types.overlap(field.name(), parameter)
                                && StateWalk.recorded(types, "", field).isEmpty());
    }
}
