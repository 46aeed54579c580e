package dev.reknit.weaver.track;

import dev.reknit.weaver.model.Marks;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.Label;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;

/**
 * Writes the method that replaces {@code Set.copyOf} or {@code Map.copyOf} in the constructors of a record. Clients
 * without Reknit may use the record too. So the method looks the runtime up by name, once, and neither the module
 * system nor a tool such as {@code jdeps} sees a dependency:
 *
 * <pre>{@code
 * Object hook = reknit$copyOf$Set;
 * if (hook == null) {
 *     try {
 *         hook = publicLookup().findStatic(Class.forName(HOOKS, false, loader), "copyOf", type);
 *     } catch (ReflectiveOperationException absent) {
 *         hook = "";
 *     }
 *     reknit$copyOf$Set = hook;
 * }
 * return hook instanceof MethodHandle handle ? (Set) handle.invokeExact(source) : Set.copyOf(source);
 * }</pre>
 */
final class OrderedCopy {
    private static final String OBJECT = Type.getDescriptor(Object.class);
    private static final String HANDLE = Type.getInternalName(MethodHandle.class);
    private static final String ABSENT = Type.getInternalName(ReflectiveOperationException.class);

    private OrderedCopy() {}

    /** Adds the method and its field to a record, given the interface and the descriptor of the JDK's method. */
    static void write(ClassVisitor to, String record, String owner, String descriptor) {
        int access = Opcodes.ACC_PRIVATE | Opcodes.ACC_STATIC | Opcodes.ACC_SYNTHETIC;
        String field = Marks.COPY_OF + "$" + owner.substring(owner.lastIndexOf('/') + 1);
        to.visitField(access, field, OBJECT, null, null).visitEnd();
        MethodVisitor code = to.visitMethod(access, Marks.COPY_OF, descriptor, null, null);
        Label linked = new Label();
        Label plain = new Label();
        code.visitCode();
        code.visitFieldInsn(Opcodes.GETSTATIC, record, field, OBJECT);
        code.visitInsn(Opcodes.DUP);
        code.visitJumpInsn(Opcodes.IFNONNULL, linked);
        code.visitInsn(Opcodes.POP);
        lookUp(code, record, descriptor);
        code.visitInsn(Opcodes.DUP);
        code.visitFieldInsn(Opcodes.PUTSTATIC, record, field, OBJECT);
        target(code, linked, Object.class);
        code.visitInsn(Opcodes.DUP);
        code.visitTypeInsn(Opcodes.INSTANCEOF, HANDLE);
        code.visitJumpInsn(Opcodes.IFEQ, plain);
        code.visitTypeInsn(Opcodes.CHECKCAST, HANDLE);
        code.visitVarInsn(Opcodes.ALOAD, 0);
        code.visitMethodInsn(Opcodes.INVOKEVIRTUAL, HANDLE, "invokeExact", descriptor, false);
        code.visitInsn(Opcodes.ARETURN);
        target(code, plain, Object.class);
        code.visitVarInsn(Opcodes.ALOAD, 0);
        code.visitMethodInsn(Opcodes.INVOKESTATIC, owner, "copyOf", descriptor, true);
        code.visitInsn(Opcodes.ARETURN);
        code.visitMaxs(4, 1);
        code.visitEnd();
    }

    /** Pushes the handle of the runtime's method, or a string if there is none. */
    private static void lookUp(MethodVisitor code, String record, String descriptor) {
        Label start = new Label();
        Label absent = new Label();
        Label end = new Label();
        code.visitTryCatchBlock(start, absent, absent, ABSENT);
        code.visitLabel(start);
        call(code, Opcodes.INVOKESTATIC, MethodHandles.class, "publicLookup");
        code.visitLdcInsn(Marks.WORKFLOW_HOOKS.replace('/', '.'));
        code.visitInsn(Opcodes.ICONST_0);
        code.visitLdcInsn(Type.getObjectType(record));
        call(code, Opcodes.INVOKEVIRTUAL, Class.class, "getClassLoader");
        call(code, Opcodes.INVOKESTATIC, Class.class, "forName", String.class, boolean.class, ClassLoader.class);
        code.visitLdcInsn("copyOf");
        code.visitLdcInsn(Type.getMethodType(descriptor));
        Class<?>[] parameters = {Class.class, String.class, MethodType.class};
        call(code, Opcodes.INVOKEVIRTUAL, MethodHandles.Lookup.class, "findStatic", parameters);
        code.visitJumpInsn(Opcodes.GOTO, end);
        target(code, absent, ReflectiveOperationException.class);
        code.visitInsn(Opcodes.POP);
        code.visitLdcInsn("");
        target(code, end, Object.class);
    }

    private static void target(MethodVisitor code, Label label, Class<?> onStack) {
        code.visitLabel(label);
        code.visitFrame(Opcodes.F_SAME1, 0, null, 1, new Object[] {Type.getInternalName(onStack)});
    }

    private static void call(MethodVisitor code, int opcode, Class<?> owner, String name, Class<?>... parameters) {
        try {
            String descriptor = Type.getMethodDescriptor(owner.getMethod(name, parameters));
            code.visitMethodInsn(opcode, Type.getInternalName(owner), name, descriptor, false);
        } catch (NoSuchMethodException impossible) {
            throw new AssertionError(impossible);
        }
    }
}
