package dev.reknit.weaver.rewrite;

import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import java.util.Map;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;

/**
 * Initializes an object's {@code @Redundant} fields right after the superclass constructor returns, so that the rest of
 * the constructor can use them. A constructor that delegates with {@code this(…)} leaves the initialization to the
 * constructor that it calls.
 */
final class FieldFiller extends ConstructorVisitor {
    /** The stack slots needed to fill an instance field: the object, the constant, and the object again. */
    private static final int STACK = 3;

    private final ClassModel type;
    private final Map<FieldModel, Constant> fields;

    FieldFiller(MethodVisitor next, ClassModel type, Map<FieldModel, Constant> fields) {
        super(next);
        this.type = type;
        this.fields = fields;
    }

    @Override
    void initialized(String owner) {
        if (owner.equals(type.superName())) {
            for (Map.Entry<FieldModel, Constant> each : fields.entrySet()) {
                if (!each.getKey().isStatic()) {
                    fill(mv, type, each.getKey(), each.getValue());
                }
            }
        }
    }

    @Override
    public void visitMaxs(int maxStack, int maxLocals) {
        super.visitMaxs(maxStack + STACK, maxLocals);
    }

    /** Writes code that fills one field. */
    static void fill(MethodVisitor code, ClassModel type, FieldModel field, Constant constant) {
        boolean isStatic = field.isStatic();
        if (!isStatic) {
            code.visitVarInsn(Opcodes.ALOAD, 0);
        }
        constant.load(code, type.name());
        if (isStatic) {
            code.visitInsn(Opcodes.ACONST_NULL);
        } else {
            code.visitVarInsn(Opcodes.ALOAD, 0);
        }
        code.visitMethodInsn(
                Opcodes.INVOKEVIRTUAL,
                Names.REDUNDANT_FIELD,
                "instance",
                "(Ljava/lang/Object;)Ljava/lang/Object;",
                false);
        code.visitTypeInsn(Opcodes.CHECKCAST, Type.getType(field.descriptor()).getInternalName());
        int opcode = isStatic ? Opcodes.PUTSTATIC : Opcodes.PUTFIELD;
        code.visitFieldInsn(opcode, type.name(), field.name(), field.descriptor());
    }
}
