package dev.reknit.weaver.track;

import dev.reknit.weaver.model.ClassFileException;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.ClassWriter;
import net.bytebuddy.jar.asm.Handle;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.utility.OpenedClassReader;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites one of the {@link Helpers} of journaled methods to make {@link RecordedCalls}. Nothing else changes: the
 * class gets no new member and no marker. Calls in its static initializer stay as they are, since the initializer does
 * not run within the same journaled call in each process.
 */
public final class HelperRewriter extends ClassVisitor {
    /** Creates the visitor. It must be the last in the chain. */
    public HelperRewriter(ClassVisitor next) {
        super(OpenedClassReader.ASM_API, next);
    }

    /**
     * Rewrites a class file in one go.
     *
     * @throws ClassFileException if it cannot be read, or becomes too large
     */
    public static byte[] rewrite(byte[] classFile) {
        try {
            ClassReader reader = OpenedClassReader.of(classFile);
            ClassWriter writer = new ClassWriter(reader, 0);
            reader.accept(new HelperRewriter(writer), 0);
            return writer.toByteArray();
        } catch (RuntimeException | Error failure) {
            throw ClassFileException.of(failure);
        }
    }

    @Override
    public @Nullable MethodVisitor visitMethod(
            int access, String name, String descriptor, @Nullable String signature, String @Nullable [] exceptions) {
        MethodVisitor next = super.visitMethod(access, name, descriptor, signature, exceptions);
        if (next == null) {
            return null;
        }
        return name.equals("<clinit>") ? new ReferencesOnly(next) : new RecordedCalls(SecureRandoms.around(next, name));
    }

    /**
     * Rewrites only the method references of a static initializer. A reference that is stored in a constant is invoked
     * later, possibly within a journaled call.
     */
    private static final class ReferencesOnly extends MethodVisitor {
        ReferencesOnly(MethodVisitor next) {
            super(OpenedClassReader.ASM_API, next);
        }

        @Override
        public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
            new RecordedCalls(mv).visitInvokeDynamicInsn(name, descriptor, bootstrap, arguments);
        }
    }
}
