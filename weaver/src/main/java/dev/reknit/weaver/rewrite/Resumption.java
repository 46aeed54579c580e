package dev.reknit.weaver.rewrite;

import dev.reknit.weaver.model.MethodModel;
import java.util.List;
import net.bytebuddy.jar.asm.Label;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import net.bytebuddy.utility.OpenedClassReader;
import org.jspecify.annotations.Nullable;

/**
 * Lets a Kotlin suspend function resume without passing through its policies again. Kotlin resumes a function by
 * calling it with the function's own state machine as the continuation, and with the sign bit of the state machine's
 * {@code label} set. The function body begins with a test for this case. This visitor takes the state machine's class
 * from that test, and repeats the test in the wrapper.
 */
final class Resumption extends MethodVisitor {
    private @Nullable String firstTested;

    /**
     * The class of the state machine; null if the function has only tail calls, or is open and keeps its code in
     * another method.
     */
    private @Nullable String stateMachine;

    Resumption(MethodVisitor body) {
        super(OpenedClassReader.ASM_API, body);
    }

    @Override
    public void visitTypeInsn(int opcode, String type) {
        if (opcode == Opcodes.INSTANCEOF && firstTested == null) {
            firstTested = type;
        }
        super.visitTypeInsn(opcode, type);
    }

    @Override
    public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
        if (opcode == Opcodes.GETFIELD && owner.equals(firstTested) && name.equals("label") && descriptor.equals("I")) {
            stateMachine = owner;
        }
        super.visitFieldInsn(opcode, owner, name, descriptor);
    }

    /** Writes the start of the wrapper, after the body has been visited. */
    void write(Emitter emit, MethodModel method, String body) {
        if (stateMachine == null) {
            return;
        }
        int continuation = (Type.getArgumentsAndReturnSizes(method.descriptor()) >> 2) - (method.isStatic() ? 2 : 1);
        MethodVisitor code = emit.code();
        Label newCall = new Label();
        code.visitVarInsn(Opcodes.ALOAD, continuation);
        code.visitTypeInsn(Opcodes.INSTANCEOF, stateMachine);
        code.visitJumpInsn(Opcodes.IFEQ, newCall);
        code.visitVarInsn(Opcodes.ALOAD, continuation);
        code.visitTypeInsn(Opcodes.CHECKCAST, stateMachine);
        code.visitFieldInsn(Opcodes.GETFIELD, stateMachine, "label", "I");
        code.visitJumpInsn(Opcodes.IFGE, newCall);
        emit.callWithParameters(body);
        code.visitInsn(Opcodes.ARETURN);
        code.visitLabel(newCall);
        emit.frame(List.of());
    }
}
