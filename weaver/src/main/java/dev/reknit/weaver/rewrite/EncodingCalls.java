package dev.reknit.weaver.rewrite;

import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;

/**
 * Generates the calls that write a value of a type to a {@link dev.reknit.runtime.encoding.types.StateWriter}, and that
 * read it back.
 */
public final class EncodingCalls {
    private final Type type;
    private final String kind;

    private EncodingCalls(Type type) {
        this.type = type;
        this.kind = switch (type.getSort()) {
            case Type.BOOLEAN -> "Boolean";
            case Type.BYTE -> "Byte";
            case Type.SHORT -> "Short";
            case Type.CHAR -> "Char";
            case Type.INT -> "Int";
            case Type.LONG -> "Long";
            case Type.FLOAT -> "Float";
            case Type.DOUBLE -> "Double";
            default -> "Reference";
        };
    }

    /** Returns an instance for the type with the given field descriptor. */
    public static EncodingCalls of(String descriptor) {
        return of(Type.getType(descriptor));
    }

    static EncodingCalls of(Type type) {
        return new EncodingCalls(type);
    }

    /** Emits a call that writes the value on top of the stack to the writer just below it. */
    public void put(MethodVisitor code) {
        code.visitMethodInsn(Opcodes.INVOKEVIRTUAL, Names.STATE_WRITER, "put" + kind, "(" + passed() + ")V", false);
    }

    /** Emits a call that reads a value from the reader on top of the stack. */
    public void take(MethodVisitor code) {
        code.visitMethodInsn(Opcodes.INVOKEVIRTUAL, Names.STATE_READER, "take" + kind, "()" + passed(), false);
        if (isReference() && !type.getInternalName().equals(Names.OBJECT)) {
            code.visitTypeInsn(Opcodes.CHECKCAST, type.getInternalName());
        }
    }

    private boolean isReference() {
        return type.getSort() >= Type.ARRAY;
    }

    private String passed() {
        return isReference() ? "Ljava/lang/Object;" : type.getDescriptor();
    }
}
