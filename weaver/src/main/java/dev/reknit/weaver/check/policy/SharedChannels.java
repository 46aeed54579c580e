package dev.reknit.weaver.check.policy;

import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.model.FieldModel;
import java.util.Optional;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.utility.OpenedClassReader;
import org.jspecify.annotations.Nullable;

/**
 * Finds channels that a method shares with other threads through a field. Interrupting a thread that uses one closes it
 * for all ({@link java.nio.channels.InterruptibleChannel}).
 */
final class SharedChannels {
    private static final String CHANNELS = "Ljava/nio/channels/";

    private SharedChannels() {}

    /**
     * Returns the name of a field that holds an interruptible channel and that the subject's method reads; empty if
     * there is none.
     */
    static Optional<String> readBy(AnnotationUse annotationUse) {
        if (annotationUse.type().fields().stream()
                .map(FieldModel::descriptor)
                .noneMatch(SharedChannels::isInterruptible)) {
            return Optional.empty();
        }
        byte[] classFile = annotationUse.index().read(annotationUse.type().name());
        if (classFile == null) {
            return Optional.empty();
        }
        Reader reader = new Reader(
                annotationUse.guarded().name() + annotationUse.guarded().descriptor(),
                annotationUse.type().name());
        OpenedClassReader.of(classFile).accept(reader, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
        return Optional.ofNullable(reader.found);
    }

    private static boolean isInterruptible(String descriptor) {
        return descriptor.startsWith(CHANNELS)
                && descriptor.endsWith("Channel;")
                && !descriptor.startsWith(CHANNELS + "Asynchronous");
    }

    private static final class Reader extends ClassVisitor {
        private final String method;
        private final String type;
        private @Nullable String found;

        Reader(String method, String type) {
            super(OpenedClassReader.ASM_API);
            this.method = method;
            this.type = type;
        }

        @Override
        public @Nullable MethodVisitor visitMethod(
                int access,
                String name,
                String descriptor,
                @Nullable String signature,
                String @Nullable [] exceptions) {
            if (!method.equals(name + descriptor)) {
                return null;
            }
            return new MethodVisitor(api) {
                @Override
                public void visitFieldInsn(int opcode, String owner, String field, String ofType) {
                    boolean reads = opcode == Opcodes.GETFIELD || opcode == Opcodes.GETSTATIC;
                    if (reads && owner.equals(type) && isInterruptible(ofType)) {
                        found = field;
                    }
                }
            };
        }
    }
}
