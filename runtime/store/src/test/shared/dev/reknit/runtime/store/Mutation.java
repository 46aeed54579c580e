package dev.reknit.runtime.store;

import java.util.Set;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.ClassWriter;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;

/**
 * A defect to be seeded into one method of Reknit's class files, by altering the calls that it makes. The shipped code
 * therefore needs no switches for defects.
 *
 * @param type the simple name of the class
 * @param method the name of the method, with any parameters
 * @param called the names of the methods whose calls are altered
 * @param effect how they are altered
 */
public record Mutation(String type, String method, Set<String> called, Effect effect) {
    /** How a call is altered. */
    @FunctionalInterface
    public interface Effect {
        void write(MethodVisitor code, Call call);
    }

    /** The original call. */
    public record Call(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        public void write(MethodVisitor code) {
            code.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
        }
    }

    /** Skips the call, and yields 0. */
    public static final Effect SKIPPED = (code, call) -> {
        Type[] arguments = Type.getArgumentTypes(call.descriptor());
        for (int i = arguments.length - 1; i >= 0; i--) {
            code.visitInsn(arguments[i].getSize() == 2 ? Opcodes.POP2 : Opcodes.POP);
        }
        if (call.opcode() != Opcodes.INVOKESTATIC) {
            code.visitInsn(Opcodes.POP);
        }
        if (Type.getReturnType(call.descriptor()) == Type.BOOLEAN_TYPE) {
            code.visitInsn(Opcodes.ICONST_0);
        }
    };

    /** Makes the call, and replaces its result with true. */
    static final Effect TRUE = (code, call) -> {
        call.write(code);
        code.visitInsn(Opcodes.POP);
        code.visitInsn(Opcodes.ICONST_1);
    };

    /** Swaps the calls of two methods with the same signature. */
    static Mutation swapped(String type, String method, String one, String other) {
        return new Mutation(type, method, Set.of(one, other), (code, call) -> {
            String name = call.name().equals(one) ? other : one;
            new Call(call.opcode(), call.owner(), name, call.descriptor(), call.isInterface()).write(code);
        });
    }

    /** Calls a static test method instead, with the receiver as its first argument. */
    static Effect replacedBy(Class<?> owner) {
        return (code, call) -> new Call(
                        Opcodes.INVOKESTATIC,
                        Type.getInternalName(owner),
                        call.name(),
                        "(L" + call.owner() + ";" + call.descriptor().substring(1),
                        false)
                .write(code);
    }

    /** Adds an offset to the long result. */
    static Effect plus(long amount) {
        return (code, call) -> {
            call.write(code);
            code.visitLdcInsn(amount);
            code.visitInsn(Opcodes.LADD);
        };
    }

    boolean isFor(String className) {
        return className.endsWith("." + type);
    }

    /** Returns the class file with the defect. */
    byte[] applied(byte[] classFile) {
        ClassReader reader = new ClassReader(classFile);
        ClassWriter writer = new ClassWriter(reader, ClassWriter.COMPUTE_MAXS);
        int[] changed = {0};
        reader.accept(
                new ClassVisitor(Opcodes.ASM9, writer) {
                    @Override
                    public MethodVisitor visitMethod(
                            int access, String name, String descriptor, String signature, String[] exceptions) {
                        MethodVisitor code = super.visitMethod(access, name, descriptor, signature, exceptions);
                        return isWithin(name) ? changing(code, changed) : code;
                    }
                },
                0);
        if (changed[0] == 0) {
            throw new IllegalStateException("there is nothing to change for " + this);
        }
        return writer.toByteArray();
    }

    /** Includes the method's lambdas. */
    private boolean isWithin(String name) {
        return name.equals(method) || name.startsWith("lambda$" + method + "$");
    }

    private MethodVisitor changing(MethodVisitor code, int[] changed) {
        return new MethodVisitor(Opcodes.ASM9, code) {
            @Override
            public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
                Call call = new Call(opcode, owner, name, descriptor, isInterface);
                if (called.contains(name)) {
                    changed[0]++;
                    effect.write(mv, call);
                } else {
                    call.write(mv);
                }
            }
        };
    }
}
