package dev.reknit.runtime.durable.exhaustion;

import java.io.IOException;
import java.io.InputStream;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.ClassWriter;
import net.bytebuddy.jar.asm.Handle;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;

/** Loads the runtime again, so that each of its allocations can be made to throw an {@link OutOfMemoryError}. */
public final class FailingAllocations extends ClassLoader {
    private static final String OWN_PACKAGE = FailingAllocations.class.getPackageName();

    private static volatile Thread victim;
    private static int allowed;
    private static int failing;
    private static String firstFailure;

    FailingAllocations() {
        super(FailingAllocations.class.getClassLoader());
    }

    /** Lets this thread make some more allocations, and makes the given number of following ones fail. */
    public static void failAfter(int allocations, int failures) {
        allowed = allocations;
        failing = failures;
        firstFailure = null;
        victim = Thread.currentThread();
    }

    /** Ends the failures. Returns the place of the first, or null if there was none. */
    public static String stop() {
        victim = null;
        return firstFailure;
    }

    /** Called by the rewritten classes at each allocation. */
    public static void allocating() {
        if (victim == Thread.currentThread() && allowed-- <= 0 && failing-- > 0) {
            OutOfMemoryError error = new OutOfMemoryError("injected");
            if (firstFailure == null) {
                firstFailure = error.getStackTrace()[1].toString();
            }
            throw error;
        }
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith("dev.reknit.") || name.equals(FailingAllocations.class.getName())) {
            return super.loadClass(name, resolve);
        }
        Class<?> loaded = findLoadedClass(name);
        if (loaded != null) {
            return loaded;
        }
        try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            byte[] file = name.startsWith(OWN_PACKAGE) ? in.readAllBytes() : rewrite(in.readAllBytes());
            return defineClass(name, file, 0, file.length, FailingAllocations.class.getProtectionDomain());
        } catch (IOException unreadable) {
            throw new ClassNotFoundException(name, unreadable);
        }
    }

    private static byte[] rewrite(byte[] file) {
        ClassWriter writer = new ClassWriter(0);
        ClassVisitor rewriter = new ClassVisitor(Opcodes.ASM9, writer) {
            @Override
            public MethodVisitor visitMethod(
                    int access, String name, String descriptor, String signature, String[] exceptions) {
                MethodVisitor code = super.visitMethod(access, name, descriptor, signature, exceptions);
                return name.equals("<clinit>") ? code : new Allocations(code);
            }
        };
        new ClassReader(file).accept(rewriter, 0);
        return writer.toByteArray();
    }

    /** Adds the call after each instruction that creates an object, an array of objects or a capturing lambda. */
    private static final class Allocations extends MethodVisitor {
        Allocations(MethodVisitor code) {
            super(Opcodes.ASM9, code);
        }

        @Override
        public void visitTypeInsn(int opcode, String type) {
            super.visitTypeInsn(opcode, type);
            if (opcode == Opcodes.NEW || opcode == Opcodes.ANEWARRAY) {
                addCall();
            }
        }

        @Override
        public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
            super.visitInvokeDynamicInsn(name, descriptor, bootstrap, arguments);
            if (Type.getArgumentTypes(descriptor).length > 0) {
                addCall();
            }
        }

        private void addCall() {
            String owner = Type.getInternalName(FailingAllocations.class);
            super.visitMethodInsn(Opcodes.INVOKESTATIC, owner, "allocating", "()V", false);
        }
    }
}
