package dev.reknit.cluster;

import dev.reknit.Ephemeral;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import net.bytebuddy.jar.asm.AnnotationVisitor;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.ClassWriter;
import net.bytebuddy.jar.asm.FieldVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/**
 * Supplies the billing classes as they were written for 0.1.0-M11. The upgrade guide marks their final setting as
 * {@link Ephemeral}, which that release rejects in a replicated class.
 */
final class ReleasedClasses {
    /** The system property that is true in a member of that release. */
    static final String PROPERTY = "woven.released";

    private ReleasedClasses() {}

    /** Copies a billing class without that annotation, and skips any other class. */
    static void copy(Path from, Path to) throws IOException {
        if (!from.getFileName().toString().matches(".*(Billing|Postage).*")) {
            return;
        }
        ClassWriter writer = new ClassWriter(0);
        ClassVisitor unmarking = new ClassVisitor(Opcodes.ASM9, writer) {
            @Override
            public FieldVisitor visitField(int access, String name, String type, String signature, Object value) {
                return new FieldVisitor(Opcodes.ASM9, super.visitField(access, name, type, signature, value)) {
                    @Override
                    public @Nullable AnnotationVisitor visitAnnotation(String descriptor, boolean visible) {
                        boolean isMark = name.equals("fee") && descriptor.equals(Type.getDescriptor(Ephemeral.class));
                        return isMark ? null : super.visitAnnotation(descriptor, visible);
                    }
                };
            }
        };
        new ClassReader(Files.readAllBytes(from)).accept(unmarking, 0);
        Files.write(to, writer.toByteArray());
    }
}
