package dev.reknit.weaver;

import static org.assertj.core.api.Assertions.assertThat;

import com.acme.Heirs;
import dev.reknit.weaver.model.RawClassFile;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import net.bytebuddy.jar.asm.AnnotationVisitor;
import net.bytebuddy.jar.asm.ClassWriter;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.Test;

/**
 * {@link Prefilter} finds from the raw bytes whether a class mentions Reknit, and its <i>kin</i>: the types from which
 * it may inherit annotations. It never throws on a damaged class file.
 */
class PrefilterTest {
    @Test
    void scan_answersTheQuestionsAboutLoadersAndMainClasses() throws IOException {
        for (Class<?> each : List.of(ClassLoader.class, Runnable.class, Launcher.class)) {
            RawClassFile scanned = new RawClassFile(RefusalsTest.classFile(each));
            assertThat(scanned.scan("absent")).isFalse();

            assertThat(scanned.mayHaveLoadClass()).isEqualTo(each == ClassLoader.class);
            assertThat(scanned.mayHaveMain()).isEqualTo(each == Launcher.class);
        }
    }

    static final class Launcher {
        public static void main(String[] arguments) {}
    }

    @Test
    void classWithAnnotatedMember_passes() throws IOException {
        assertThat(Prefilter.of(RefusalsTest.classFile(RefusalsTest.Loaded.class))
                        .mentionsReknit())
                .isTrue();
        assertThat(Prefilter.of(RefusalsTest.classFile(RefusalsTest.ByClass.class))
                        .mentionsReknit())
                .isTrue();
    }

    @Test
    void classWithoutAnnotations_isFilteredOut() throws IOException {
        assertThat(Prefilter.of(RefusalsTest.classFile(Assertions.class)).mentionsReknit())
                .isFalse();
    }

    @Test
    void applicationSuperclass_needsALookup() throws IOException {
        assertThat(Prefilter.of(RefusalsTest.classFile(Heirs.Middle.class)))
                .isEqualTo(new Prefilter(false, Set.of("com/acme/Heirs$Base")));
        assertThat(Prefilter.of(RefusalsTest.classFile(Heirs.Heir.class)).kin())
                .containsExactly("com/acme/Heirs$Middle");
    }

    @Test
    void jdkSuperclassOrNone_needsNoLookup() throws IOException {
        assertThat(Prefilter.of(RefusalsTest.classFile(Runnable.class))).isEqualTo(new Prefilter(false, Set.of()));
        assertThat(Prefilter.of(RefusalsTest.classFile(Object.class))).isEqualTo(new Prefilter(false, Set.of()));
    }

    @Test
    void interfacesAndAnnotations_needALookup() {
        ClassWriter writer = new ClassWriter(0);
        writer.visit(Opcodes.V17, 0, "Any", null, "com/acme/Base", new String[] {"java/lang/Runnable", "com/acme/Api"});
        AnnotationVisitor onClass = writer.visitAnnotation("Lcom/acme/Borne;", true);
        AnnotationVisitor names = onClass.visitArray("names");
        names.visit(null, "one");
        names.visit(null, "two");
        names.visitEnd();
        onClass.visit("number", 1L);
        onClass.visit("type", Type.getType("Lcom/acme/Named;"));
        onClass.visitEnum("state", "Ljava/lang/Thread$State;", "NEW");
        AnnotationVisitor nested = onClass.visitAnnotation("nested", "Lcom/acme/Nested;");
        nested.visit("value", new int[] {1, 2, 3});
        nested.visitEnd();
        onClass.visitEnd();
        writer.visitAnnotation("Lcom/acme/Second;", false).visitEnd();
        writer.visitField(0, "field", "J", null, null)
                .visitAnnotation("Lcom/acme/OnField;", true)
                .visitEnd();
        MethodVisitor method = writer.visitMethod(Opcodes.ACC_ABSTRACT, "call", "()V", null, null);
        method.visitAnnotation("Lorg/springframework/stereotype/Component;", true)
                .visitEnd();
        method.visitAnnotation("Lcom/acme/OnMethod;", true).visitEnd();
        method.visitEnd();
        writer.visitEnd();
        assertThat(Prefilter.of(writer.toByteArray()).kin())
                .containsExactlyInAnyOrder(
                        "com/acme/Base", "com/acme/Api", "com/acme/Borne", "com/acme/Second", "com/acme/OnMethod");
    }

    @Test
    void nonAsciiName_isRead() {
        ClassWriter writer = new ClassWriter(0);
        writer.visitField(0, "wide", "J", null, null);
        writer.newConst(1L); // takes two entries
        writer.visit(Opcodes.V17, 0, "Heir", null, "com/acme/Größe\uD83D\uDE00", null);
        writer.visitEnd();
        assertThat(Prefilter.of(writer.toByteArray()).kin()).containsExactly("com/acme/Größe\uD83D\uDE00");
    }

    @Test
    void invalidClassFile_isFilteredOut() throws IOException {
        assertThat(Prefilter.of(new byte[0])).isEqualTo(new Prefilter(false, Set.of()));
        assertThat(Prefilter.of(new byte[200])).isEqualTo(new Prefilter(false, Set.of()));
        byte[] whole = RefusalsTest.classFile(RefusalsTest.ByClass.class);
        for (int length = 0; length < whole.length; length++) {
            // Any result is acceptable, as long as it does not throw.
            Prefilter.of(Arrays.copyOf(whole, length));
        }
    }

    @Test
    void randomCorruption_doesNotThrow() throws IOException {
        long seed = Long.getLong("reknit.seed", new Random().nextLong());
        Random random = new Random(seed);
        byte[] whole = RefusalsTest.classFile(Heirs.Heir.class);
        for (int round = 0; round < 20_000; round++) {
            byte[] damaged = whole.clone();
            for (int i = 0; i < 4; i++) {
                damaged[8 + random.nextInt(damaged.length - 8)] = (byte) random.nextInt();
            }
            try {
                Prefilter.of(damaged);
            } catch (RuntimeException failure) {
                throw new AssertionError("seed " + seed, failure);
            }
        }
    }
}
