package dev.reknit.weaver.rewrite;

import dev.reknit.runtime.durable.ReadGate;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.Marks;
import dev.reknit.weaver.model.MethodModel;
import net.bytebuddy.jar.asm.Label;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import net.bytebuddy.utility.OpenedClassReader;

/**
 * Prepends a test to those methods of a durable class that open no rollback scope: if the object is replicated across
 * machines, the call goes through the runtime as a read. {@link ReadGate} shows the equivalent Java code.
 */
final class ReadPrologue extends MethodVisitor {
    private static final String GATE = Type.getInternalName(ReadGate.class);

    /** The stack slots for three values, plus those needed to fill the parameter array. */
    private static final int STACK = 8;

    private final ClassModel type;
    private final MethodModel method;
    private final String body;

    /**
     * Creates the visitor.
     *
     * @param body the name of the method that has the code
     */
    ReadPrologue(MethodVisitor next, ClassModel type, MethodModel method, String body) {
        super(OpenedClassReader.ASM_API, next);
        this.type = type;
        this.method = method;
        this.body = body;
    }

    /** Returns the constant that holds a class's gate. */
    static Constant gate(ClassModel type) {
        return new Constant(Marks.PREFIX + "reads", GATE, type.binaryName(), null, null);
    }

    @Override
    public void visitCode() {
        super.visitCode();
        Emitter emit = new Emitter(mv, type, method);
        Constant gate = gate(type);
        Label originalCode = new Label();
        gate.load(mv, type.name());
        emit.loadSelf();
        emit.callRuntime(GATE, "hasToAsk", "(Ljava/lang/Object;)Z");
        mv.visitJumpInsn(Opcodes.IFEQ, originalCode);
        gate.load(mv, type.name());
        emit.loadSelf();
        mv.visitLdcInsn(body + method.descriptor());
        emit.loadParameterArray();
        emit.callRuntime(GATE, "read", "(Ljava/lang/Object;Ljava/lang/String;[Ljava/lang/Object;)Ljava/lang/Object;");
        emit.returnUnboxed();
        mv.visitLabel(originalCode);
        if (type.version() >= Opcodes.V1_6) {
            mv.visitFrame(Opcodes.F_SAME, 0, null, 0, null);
        }
        mv.visitInsn(Opcodes.NOP); // separates this frame from a frame at the start of the original code
    }

    @Override
    public void visitMaxs(int maxStack, int maxLocals) {
        super.visitMaxs(Math.max(maxStack, STACK), maxLocals);
    }
}
