package dev.reknit.maven;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.weaver.ModuleDeclaration;
import dev.reknit.weaver.RuntimePart;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import net.bytebuddy.jar.asm.ClassWriter;
import net.bytebuddy.jar.asm.ModuleVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import org.junit.jupiter.api.Test;

/** The JVM options that let the woven tests of a named module use Reknit's runtime. */
class TestModuleTest {
    /** Has the package {@code open}, which is open to the runtime. */
    private static List<String> options(String required, RuntimePart needed, String... packages) {
        ClassWriter writer = new ClassWriter(0);
        writer.visit(Opcodes.V17, Opcodes.ACC_MODULE, "module-info", null, null, null);
        ModuleVisitor module = writer.visitModule("app", 0, null);
        module.visitRequire("java.base", Opcodes.ACC_MANDATED, null);
        module.visitRequire(required, 0, null);
        module.visitPackage("open");
        module.visitOpen("open", 0, "dev.reknit.runtime");
        module.visitEnd();
        writer.visitEnd();
        return TestModule.options(ModuleDeclaration.of(writer.toByteArray()).orElseThrow(), needed, Set.of(packages));
    }

    @Test
    void testsThatCallMoreThanTheirModule_canReadItAndAreOpenToIt() {
        assertThat(options("dev.reknit.policies", RuntimePart.DURABLE, "open", "closed"))
                .containsExactly(
                        "--add-reads app=dev.reknit.policies,dev.reknit.state,"
                                + "dev.reknit.store,dev.reknit.backup,dev.reknit.shipping,dev.reknit.durable",
                        "--add-opens app/closed=dev.reknit.durable");
        assertThat(options("dev.reknit.runtime", RuntimePart.STATE, "closed"))
                .containsExactly("--add-opens app/closed=dev.reknit.state");
    }

    @Test
    void testsThatCallWhatTheirModuleDoes_orAreOnTheClassPath_needNothing() {
        assertThat(options("dev.reknit.policies", RuntimePart.POLICIES, "closed"))
                .isEmpty();
        assertThat(options("dev.reknit.runtime", RuntimePart.DURABLE, "open")).isEmpty();
        assertThat(options("java.sql", RuntimePart.DURABLE, "closed")).isEmpty();
    }

    @Test
    void optionsThatThePomOmits_areReported() {
        List<String> options = List.of("--add-reads app=a");
        assertThat(TestModule.unheeded(null, options)).isEmpty();
        assertThat(TestModule.unheeded("@{argLine} -Xmx1g", options)).isEmpty();
        assertThat(TestModule.unheeded("-Xmx1g", options))
                .contains(
                        "woven tests of this module need --add-reads app=a, and the configuration of maven-surefire-plugin"
                                + " has an argLine of its own; begin it with @{argLine}");
    }

    @Test
    void options_comeBeforeThoseOfOthers() {
        Properties project = new Properties();
        TestModule.add(List.of("--add-reads app=a", "--add-opens app/p=a"), project);
        assertThat(project.getProperty("argLine")).isEqualTo("--add-reads app=a --add-opens app/p=a");
        project.setProperty("argLine", "-Xmx1g");
        TestModule.add(List.of("--add-reads app=a"), project);
        assertThat(project.getProperty("argLine")).isEqualTo("--add-reads app=a -Xmx1g");
    }
}
