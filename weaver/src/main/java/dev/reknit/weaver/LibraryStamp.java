package dev.reknit.weaver;

import dev.reknit.weaver.model.ClassFileException;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.ClassModelReader;
import dev.reknit.weaver.model.Marks;
import dev.reknit.weaver.model.RawClassFile;
import dev.reknit.weaver.rewrite.SerialVersion;
import net.bytebuddy.jar.asm.Attribute;
import net.bytebuddy.jar.asm.ByteVector;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassWriter;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.utility.OpenedClassReader;

/**
 * Marks each class of a named library with {@link Marks#DEPENDENCY}. Otherwise a class that a build has copied to its
 * output would count as the application's, whose {@code transient} fields are not state.
 */
public final class LibraryStamp {
    private static final int CONSTANT = Opcodes.ACC_PRIVATE | Opcodes.ACC_STATIC | Opcodes.ACC_FINAL;

    private LibraryStamp() {}

    /** Returns whether a class file has the stamp. */
    public static boolean isOn(byte[] classFile) {
        return new RawClassFile(classFile).hasTextBeginning(Marks.DEPENDENCY)
                && ClassModelReader.outline(classFile).isOfNamedLibrary();
    }

    /**
     * Stamps a class.
     *
     * @param isWoven whether it will be woven. Its {@code serialVersionUID} is then declared here, because the model
     *     that weaves it has other modifiers
     */
    static byte[] add(byte[] classFile, boolean isWoven, ClassIndex index) {
        ClassModel type = ClassModelReader.outline(classFile);
        Long serialVersion = isWoven ? SerialVersion.toState(type, index) : null;
        try {
            ClassReader reader = OpenedClassReader.of(classFile);
            ClassWriter writer = new ClassWriter(reader, 0);
            reader.accept(writer, 0);
            writer.visitAttribute(new Attribute(Marks.DEPENDENCY) {
                @Override
                protected ByteVector write(ClassWriter to, byte[] code, int length, int maxStack, int maxLocals) {
                    return new ByteVector();
                }
            });
            if (!type.isInterface()) {
                writer.visitField(CONSTANT | Opcodes.ACC_SYNTHETIC, Marks.DEPENDENCY, "Z", null, 1);
            }
            if (serialVersion != null) {
                writer.visitField(CONSTANT, "serialVersionUID", "J", null, serialVersion);
            }
            return writer.toByteArray();
        } catch (RuntimeException failure) {
            throw ClassFileException.of(failure);
        }
    }
}
