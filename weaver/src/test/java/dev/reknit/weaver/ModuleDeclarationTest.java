package dev.reknit.weaver;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.module.ModuleDescriptor;
import java.nio.ByteBuffer;
import net.bytebuddy.jar.asm.ClassWriter;
import net.bytebuddy.jar.asm.ModuleVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import org.junit.jupiter.api.Test;

/** Which parts of the runtime an application's module reads and opens its packages to, and how a part is added. */
class ModuleDeclarationTest {
    private boolean reads(RuntimePart part, String required, int access) {
        return declare(required, access).reads(part);
    }

    private ModuleDeclaration declare(String required, int access, String... openedTo) {
        ClassWriter writer = new ClassWriter(0);
        writer.visit(Opcodes.V17, Opcodes.ACC_MODULE, "module-info", null, null, null);
        ModuleVisitor module = writer.visitModule("it", 0, null);
        module.visitRequire("java.base", Opcodes.ACC_MANDATED, null);
        module.visitRequire(required, access, null);
        module.visitPackage("it");
        module.visitOpen("it", 0, openedTo);
        module.visitEnd();
        writer.visitEnd();
        return ModuleDeclaration.of(writer.toByteArray()).orElseThrow();
    }

    @Test
    void requiredModule_impliesTheLowerRuntimeModules() {
        for (RuntimePart part : RuntimePart.values()) {
            assertThat(reads(part, "dev.reknit.runtime", 0)).isTrue();
        }
        assertThat(reads(RuntimePart.POLICIES, "dev.reknit.state", 0)).isTrue();
        assertThat(reads(RuntimePart.STATE, "dev.reknit.state", 0)).isTrue();
        assertThat(reads(RuntimePart.DURABLE, "dev.reknit.state", 0)).isFalse();
    }

    @Test
    void annotationsAlone_orTheRuntimeAtCompileTimeOnly_areNotEnough() {
        assertThat(reads(RuntimePart.POLICIES, "dev.reknit", 0)).isFalse();
        assertThat(reads(RuntimePart.POLICIES, "dev.reknit.runtime", Opcodes.ACC_STATIC_PHASE))
                .isFalse();
        assertThat(reads(RuntimePart.POLICIES, "java.sql", 0)).isFalse();
    }

    @Test
    void packages_mustBeOpenedToTheRequiredModule() {
        assertThat(declare("dev.reknit.runtime", 0).openTo()).isEqualTo("dev.reknit.runtime");
        assertThat(declare("dev.reknit.durable", 0).openTo()).isEqualTo("dev.reknit.durable");
    }

    @Test
    void packages_countAsOpenOnlyIfOpenToTheRuntime() {
        assertThat(declare("dev.reknit", 0).opens("it")).isTrue();
        assertThat(declare("dev.reknit", 0, "java.sql", "dev.reknit.runtime").opens("it"))
                .isTrue();
        assertThat(declare("dev.reknit", 0, "dev.reknit.durable").opens("it")).isTrue();
        assertThat(declare("dev.reknit", 0, "java.sql").opens("it")).isFalse();
        assertThat(declare("dev.reknit", 0).opens("it.inner")).isFalse();
    }

    @Test
    void missingPart_isRequiredBesideWhatTheSourceRequires() {
        ModuleDeclaration module = declare("dev.reknit", 0, "java.sql").requiring(RuntimePart.STATE);
        assertThat(module.reads(RuntimePart.STATE)).isTrue();
        assertThat(module.reads(RuntimePart.DURABLE)).isFalse();
        assertThat(ModuleDescriptor.read(ByteBuffer.wrap(module.classFile())).requires())
                .extracting(Object::toString)
                .containsExactlyInAnyOrder("mandated java.base", "dev.reknit", "synthetic dev.reknit.state");
    }

    @Test
    void partRequiredOnlyAtCompileTime_becomesRequiredAtRunTime() {
        ModuleDeclaration module =
                declare("dev.reknit.runtime", Opcodes.ACC_STATIC_PHASE).requiring(RuntimePart.ALL);
        assertThat(module.reads(RuntimePart.DURABLE)).isTrue();
    }

    @Test
    void partThatPackagesAreOpenedTo_isRequiredRatherThanAWeakerOne() {
        assertThat(declare("dev.reknit", 0, "dev.reknit.runtime").toRequire(RuntimePart.POLICIES))
                .isEqualTo(RuntimePart.ALL);
        assertThat(declare("dev.reknit", 0, "dev.reknit.policies", "java.sql").toRequire(RuntimePart.STATE))
                .isEqualTo(RuntimePart.STATE);
    }

    @Test
    void unreadableDeclaration_isEmpty() {
        assertThat(ModuleDeclaration.of(new byte[] {1, 2, 3})).isEmpty();
    }
}
