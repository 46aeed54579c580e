package dev.reknit.weaver.rewrite;

import java.util.List;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import org.jspecify.annotations.Nullable;

/**
 * A constant that a woven class holds: one of the runtime's objects, made by a static {@code of(Lookup, name, …)}.
 *
 * @param field the name of the static field
 * @param type the internal name of the object's class
 * @param member the name of the guarded member
 * @param descriptor the descriptor of the guarded method; null for a field
 * @param numbers further arguments, each an {@link Integer} or a {@link Long}
 */
record Constant(
        String field, String type, String member, @Nullable String descriptor, List<Number> numbers) {
    /** The stack slots needed to create it: a lookup, two strings, an {@code int} and a {@code long}. */
    static final int STACK = 6;

    Constant(String field, String type, String member, @Nullable String descriptor) {
        this(field, type, member, descriptor, List.of());
    }

    String fieldDescriptor() {
        return "L" + type + ";";
    }

    /** Generates code that loads the constant. */
    void load(MethodVisitor code, String owner) {
        code.visitFieldInsn(Opcodes.GETSTATIC, owner, field, fieldDescriptor());
    }

    /** Generates the class initializer's code that creates the constant. */
    void initialize(MethodVisitor code, String owner) {
        StringBuilder parameters = new StringBuilder("(L").append(Names.LOOKUP).append(";Ljava/lang/String;");
        code.visitMethodInsn(
                Opcodes.INVOKESTATIC, "java/lang/invoke/MethodHandles", "lookup", "()L" + Names.LOOKUP + ";", false);
        code.visitLdcInsn(member);
        if (descriptor != null) {
            code.visitLdcInsn(descriptor);
            parameters.append("Ljava/lang/String;");
        }
        for (Number each : numbers) {
            if (each instanceof Integer small) {
                Emitter.pushInt(code, small);
                parameters.append('I');
            } else {
                code.visitLdcInsn(each);
                parameters.append('J');
            }
        }
        code.visitMethodInsn(
                Opcodes.INVOKESTATIC,
                type,
                "of",
                parameters.append(")").append(fieldDescriptor()).toString(),
                false);
        code.visitFieldInsn(Opcodes.PUTSTATIC, owner, field, fieldDescriptor());
    }
}
