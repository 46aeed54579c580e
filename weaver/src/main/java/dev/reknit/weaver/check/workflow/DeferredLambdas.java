package dev.reknit.weaver.check.workflow;

import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.MemberAccesses.Access;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.model.CodeUses;
import dev.reknit.weaver.model.CodeUses.Use;
import dev.reknit.weaver.model.WorkflowMethods;
import java.util.List;
import java.util.Set;
import net.bytebuddy.jar.asm.Handle;
import net.bytebuddy.jar.asm.Label;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.utility.OpenedClassReader;

/**
 * Rejects a lambda of {@code startChild} or {@code continueWith} that continues after its call of a workflow. That call
 * is not executed yet, so the rest would compute with a placeholder, or run before the workflow.
 */
final class DeferredLambdas {
    private static final Set<String> METHODS = Set.of("startChild", "continueWith");

    private final AnnotationUse annotationUse;
    private final WorkflowCalls calls;

    DeferredLambdas(AnnotationUse annotationUse, WorkflowCalls calls) {
        this.annotationUse = annotationUse;
        this.calls = calls;
    }

    void check(List<Access> body, Problems problems) {
        for (Access each : body) {
            if (each.use.owner().equals(WorkflowCalls.WORKFLOWS)
                    && METHODS.contains(each.use.name())
                    && each.origin instanceof Access lambda
                    && lambda.isLambda()
                    && !isWorkflow(lambda.use)) {
                Rest rest = new Rest();
                CodeUses.read(
                        annotationUse.index(),
                        lambda.use.owner(),
                        member -> member.equals(lambda.use.member()) ? rest : null);
                if (rest.goesOn) {
                    problems.error(
                            annotationUse,
                            "passes Workflows." + each.use.name()
                                    + " a lambda that goes on after its call of a workflow, which has not run by then;"
                                    + " end the lambda with that call");
                }
            }
        }
    }

    private boolean isWorkflow(Use call) {
        return calls.target(call)
                .filter(each ->
                        each.guarded().annotation(WorkflowMethods.WORKFLOW).isPresent())
                .isPresent();
    }

    /** After the call, a lambda may only box, cast, drop or return the result. */
    private final class Rest extends MethodVisitor {
        private boolean afterCall;
        boolean goesOn;

        Rest() {
            super(OpenedClassReader.ASM_API);
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            boolean boxes = owner.startsWith("java/lang/") && !owner.endsWith("String") && name.equals("valueOf");
            goesOn |= afterCall && !boxes;
            afterCall |= isWorkflow(new Use(false, owner, name, descriptor));
        }

        @Override
        public void visitInsn(int opcode) {
            boolean returns = opcode >= Opcodes.IRETURN && opcode <= Opcodes.RETURN;
            boolean drops = opcode == Opcodes.POP || opcode == Opcodes.POP2 || opcode == Opcodes.ACONST_NULL;
            goesOn |= afterCall && !returns && !drops;
            afterCall &= !returns;
        }

        @Override
        public void visitJumpInsn(int opcode, Label target) {
            goesOn |= afterCall && opcode != Opcodes.GOTO;
            afterCall = false;
        }

        @Override
        public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
            goesOn |= afterCall;
        }
    }
}
