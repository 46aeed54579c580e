package dev.reknit.weaver;

import static org.assertj.core.api.Assertions.assertThat;

import com.acme.Unnoticed;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.track.TrackingDecisions;
import java.io.IOException;
import java.io.ObjectStreamClass;
import java.util.ArrayList;
import java.util.List;
import net.bytebuddy.jar.asm.AnnotationVisitor;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.Label;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Weaving preserves the properties of a class that other tools inspect. */
class UnnoticedTest {
    static List<Class<?>> serializable() {
        return List.of(Unnoticed.class.getDeclaredClasses());
    }

    @ParameterizedTest
    @MethodSource("serializable")
    void serialVersion_staysTheSame(Class<?> type) throws ClassNotFoundException {
        ClassIndex index = ClassIndex.of(getClass().getClassLoader());
        for (Weaver each : List.of(Weaver.standard(), Weaver.standard().with(TrackingDecisions.ofAll(index)))) {
            Class<?> woven = new WovenLoader(each, Unnoticed.class).loadClass(type.getName());

            assertThat(ObjectStreamClass.lookup(woven).getSerialVersionUID())
                    .isEqualTo(ObjectStreamClass.lookup(type).getSerialVersionUID());
        }
    }

    @Test
    void instructionsCountedForCoverage_matchTheOriginal() throws IOException {
        byte[] classFile = RefusalsTest.classFile(Unnoticed.Measured.class);
        WeaveResult weaveResult =
                Weaver.standard().weave(classFile, ClassIndex.of(getClass().getClassLoader()));

        assertThat(counted(weaveResult.classFile()))
                .hasSizeGreaterThan(5)
                .containsExactlyInAnyOrderElementsOf(counted(classFile));
    }

    /**
     * Returns the opcodes by line of each method that JaCoCo counts. JaCoCo omits synthetic methods that are not
     * lambdas, and those with an annotation that has "Generated" in its name (SyntheticFilter and
     * AnnotationGeneratedFilter).
     */
    private static List<String> counted(byte[] classFile) {
        List<String> counted = new ArrayList<>();
        new ClassReader(classFile)
                .accept(
                        new ClassVisitor(Opcodes.ASM9) {
                            @Override
                            public MethodVisitor visitMethod(
                                    int access, String name, String descriptor, String signature, String[] thrown) {
                                boolean hidden = (access & Opcodes.ACC_SYNTHETIC) != 0 && !name.startsWith("lambda$");
                                return hidden ? null : new Code(counted);
                            }
                        },
                        0);
        return counted;
    }

    private static final class Code extends MethodVisitor {
        private final List<String> counted;
        private final StringBuilder code = new StringBuilder();
        private boolean generated;

        Code(List<String> counted) {
            super(Opcodes.ASM9);
            this.counted = counted;
        }

        @Override
        public AnnotationVisitor visitAnnotation(String descriptor, boolean visible) {
            generated |= descriptor.substring(descriptor.lastIndexOf('/')).contains("Generated");
            return null;
        }

        @Override
        public void visitLineNumber(int line, Label start) {
            code.append(line).append(':');
        }

        @Override
        public void visitInsn(int opcode) {
            code.append(opcode).append(' ');
        }

        @Override
        public void visitJumpInsn(int opcode, Label label) {
            code.append(opcode).append(' ');
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            code.append(name).append(' ');
        }

        @Override
        public void visitEnd() {
            if (!generated) {
                counted.add(code.toString());
            }
        }
    }
}
