package dev.reknit.weaver.rewrite;

import dev.reknit.runtime.durable.ReplicaGate;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.Marks;
import dev.reknit.weaver.model.MethodModel;
import net.bytebuddy.jar.asm.Label;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import net.bytebuddy.utility.OpenedClassReader;

/**
 * Prepends a test to the constructors and methods of a class with replicas: if the receiver is the proxy,
 * the call is forwarded to the replicas. A replica is an instance of the same class, and runs the original code. In a
 * constructor, the proxy only creates the replicas, and returns. {@link ReplicaGate} shows the equivalent Java code.
 */
final class ProxyPrologue extends MethodVisitor {
    /** The field that is non-null only in a proxy. */
    static final String FIELD = Marks.PREFIX + "replicas";

    static final String FIELD_DESCRIPTOR = "Ljava/lang/Object;";

    private static final String GATE = Type.getInternalName(ReplicaGate.class);

    /** The stack slots for four values, plus those needed to fill the parameter array. */
    private static final int STACK = 9;

    private final ClassModel type;
    private final MethodModel method;
    private final String body;
    private final Constant gate;

    /** The number of {@code new} instructions for this class whose constructor call is still pending. */
    private int pendingNews;

    /**
     * Creates the visitor.
     *
     * @param body the name of the method that has the code
     */
    ProxyPrologue(MethodVisitor next, ClassModel type, MethodModel method, String body) {
        super(OpenedClassReader.ASM_API, next);
        this.type = type;
        this.method = method;
        this.body = body;
        this.gate = gate(type);
    }

    /** Returns the constant that holds a class's gate. */
    static Constant gate(ClassModel type) {
        return new Constant(
                Marks.PREFIX + "proxy", GATE, type.binaryName(), /* descriptor= */ null, /* number= */ null);
    }

    @Override
    public void visitCode() {
        super.visitCode();
        Emitter emit = new Emitter(mv, type, method);
        Label originalCode = new Label();
        if (method.isInitializer()) {
            writeProxyConstruction(emit, originalCode);
        } else {
            writeForwarding(emit, originalCode);
        }
        mv.visitLabel(originalCode);
        if (type.version() >= Opcodes.V1_6) {
            mv.visitFrame(Opcodes.F_SAME, 0, null, 0, null);
        }
        mv.visitInsn(Opcodes.NOP); // separates this frame from a frame at the start of the original code
    }

    private void writeProxyConstruction(Emitter emit, Label originalCode) {
        gate.load(mv, type.name());
        emit.callRuntime(GATE, "isProxy", "()Z");
        mv.visitJumpInsn(Opcodes.IFEQ, originalCode);
        emit.loadSelf();
        mv.visitMethodInsn(Opcodes.INVOKESPECIAL, Names.OBJECT, "<init>", "()V", false);
        emit.loadSelf();
        gate.load(mv, type.name());
        emit.loadSelf();
        mv.visitLdcInsn(method.descriptor());
        emit.loadParameterArray();
        emit.callRuntime(
                GATE, "construct", "(Ljava/lang/Object;Ljava/lang/String;[Ljava/lang/Object;)Ljava/lang/Object;");
        mv.visitFieldInsn(Opcodes.PUTFIELD, type.name(), FIELD, FIELD_DESCRIPTOR);
        mv.visitInsn(Opcodes.RETURN);
    }

    private void writeForwarding(Emitter emit, Label originalCode) {
        loadReplicas(emit);
        mv.visitJumpInsn(Opcodes.IFNULL, originalCode);
        gate.load(mv, type.name());
        loadReplicas(emit);
        mv.visitLdcInsn(method.name() + method.descriptor());
        mv.visitLdcInsn(body);
        emit.loadParameterArray();
        emit.callRuntime(
                GATE,
                "call",
                "(Ljava/lang/Object;Ljava/lang/String;Ljava/lang/String;[Ljava/lang/Object;)Ljava/lang/Object;");
        emit.returnUnboxed();
    }

    private void loadReplicas(Emitter emit) {
        emit.loadSelf();
        mv.visitFieldInsn(Opcodes.GETFIELD, type.name(), FIELD, FIELD_DESCRIPTOR);
    }

    @Override
    public void visitTypeInsn(int opcode, String of) {
        pendingNews += opcode == Opcodes.NEW && of.equals(type.name()) ? 1 : 0;
        super.visitTypeInsn(opcode, of);
    }

    /**
     * Detects {@code this(...)}: a call of the class's own constructor without a pending {@code new}. That constructor
     * repeats the test, so it must be told that it continues a replica, or it would create a proxy.
     */
    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        if (name.equals("<init>") && owner.equals(type.name())) {
            if (pendingNews > 0) {
                pendingNews--;
            } else {
                gate.load(mv, type.name());
                super.visitMethodInsn(Opcodes.INVOKEVIRTUAL, GATE, "replicaIsNext", "()V", false);
            }
        }
        super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
    }

    @Override
    public void visitMaxs(int maxStack, int maxLocals) {
        super.visitMaxs(Math.max(maxStack + 1, STACK), maxLocals);
    }
}
