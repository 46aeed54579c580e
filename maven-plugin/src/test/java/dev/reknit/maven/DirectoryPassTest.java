package dev.reknit.maven;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Checkpointed;
import dev.reknit.Retry;
import dev.reknit.weaver.ModuleDeclaration;
import dev.reknit.weaver.RuntimePart;
import dev.reknit.weaver.model.ClassModelReader;
import dev.reknit.weaver.project.FileTrees;
import dev.reknit.weaver.project.WeaveFailedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import net.bytebuddy.jar.asm.ClassWriter;
import net.bytebuddy.jar.asm.ModuleVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Incremental weaving of a directory of classes. Each {@code build.run()} is one build, whose arguments are patterns of
 * classes to exclude; {@code build.compile} puts an unwoven class into the directory.
 */
class DirectoryPassTest {
    private static final String GUARDED = Guarded.class.getName();
    private static final String BASE = Base.class.getName();
    private static final String HEIR = Heir.class.getName();
    private static final String RULE = "execution(* *..Guarded.run()) => Bulkhead(value = 7)";

    private TestBuild build;
    private byte[] original;

    static final class Guarded {
        @Retry
        void run() {}
    }

    static final class Undoing {
        private int count;

        @Checkpointed
        void count() {
            count++;
        }
    }

    static final class Plain {}

    interface Client {
        @Retry
        void run();
    }

    @Retry(jitter = 0)
    static class Base {
        void run() {}
    }

    static class Heir extends Base {
        @Override
        void run() {}
    }

    abstract static class Wrong {
        @Retry
        native void run();
    }

    @BeforeEach
    void compile(@TempDir Path folder) throws IOException {
        build = new TestBuild(folder);
        original = build.compile(GUARDED);
        build.compile(Plain.class.getName());
    }

    private void rules(String text) throws IOException {
        Files.writeString(build.folder.resolve("reknit.rules"), text);
    }

    @Test
    void secondBuild_isSkippedAndRepeatsTheWarnings() throws Exception {
        rules("execution(* com.none..*(..)) => Retry");
        build.compile(Client.class.getName());
        assertThat(build.run()).contains("1 method in 1 class woven, 3 classes");
        assertThat(build.run()).contains("3 unchanged");
        assertThat(build.log).singleElement().asString().contains("reknit.rules:1");
        assertThat(build.report()).contains(GUARDED, Client.class.getName());
    }

    @Test
    void unaffectedClass_isNotWrittenAgain() throws Exception {
        build.run();
        FileTime old = FileTime.fromMillis(1_000_000_000_000L);
        Files.setLastModifiedTime(build.file(GUARDED), old);
        build.compile(BASE);
        assertThat(build.run()).contains("1 class woven", "2 classes guarded in all");
        assertThat(Files.getLastModifiedTime(build.file(GUARDED))).isEqualTo(old);

        rules(RULE);
        build.run();
        assertThat(Files.getLastModifiedTime(build.file(GUARDED)))
                .as("the jar plugin must see a change")
                .isGreaterThan(old);
    }

    @Test
    void recompiledClass_isWovenAgain() throws Exception {
        build.run();
        build.compile(GUARDED);
        build.run();
        assertThat(build.isWoven(GUARDED)).isTrue();
    }

    @Test
    void deletedClass_vanishesFromStateAndReport() throws Exception {
        build.run();
        Files.delete(build.file(GUARDED));
        build.run();
        assertThat(build.report()).doesNotContain(GUARDED);
        assertThat(WeaveState.read(build.pass().stateFile()).originals()).isEmpty();
    }

    @Test
    void truncatedState_classIsNotWovenTwice() throws Exception {
        build.run();
        String woven = build.text(GUARDED);
        Path state = build.pass().stateFile();
        Files.write(state, Arrays.copyOf(Files.readAllBytes(state), (int) Files.size(state) / 2));
        assertThat(build.run()).contains("2 classes looked at");
        assertThat(build.text(GUARDED)).isEqualTo(woven);
        assertThat(build.report()).contains(GUARDED);
    }

    @Test
    void otherVersion_weavesAgain() throws Exception {
        build.run();
        build.version = "2";
        assertThat(build.run()).contains("2 classes looked at");
    }

    @Test
    void outputOfAPluginWithoutAWeavingFormat_isWovenAgainFromItsOriginal() throws Exception {
        build.run();
        byte[] current = Files.readAllBytes(build.file(GUARDED));
        byte[] unnumbered =
                new String(current, ISO_8859_1).replace("format", "unused").getBytes(ISO_8859_1);
        assertThat(ClassModelReader.whole(unnumbered).otherFormat()).isPresent();
        Files.write(build.file(GUARDED), unnumbered);
        Path stateFile = build.pass().stateFile();
        WeaveState state = WeaveState.read(stateFile);
        WeaveState.Original saved = new WeaveState.Original(original, List.of(Fingerprint.of(unnumbered)));
        new WeaveState("", Map.of(GUARDED.replace('.', '/') + ".class", saved), List.of(), state.outcome())
                .write(stateFile);

        build.version = "2";
        build.run();

        assertThat(build.file(GUARDED)).hasBinaryContent(current);
    }

    @Test
    void excludedLater_isRestored_andWovenWhenIncludedAgain() throws Exception {
        build.run();
        build.run("**.*Guarded");
        assertThat(build.file(GUARDED)).hasBinaryContent(original);
        build.run();
        assertThat(build.isWoven(GUARDED)).isTrue();
    }

    @Test
    void unchangedSubclass_followsTheAnnotationOfItsSuperclass() throws Exception {
        build.compile(BASE);
        build.compile(HEIR);
        build.run();
        assertThat(build.isWoven(HEIR)).isTrue();

        build.compile(BASE);
        build.patch(BASE, "Ldev/reknit/Retry;", "Lcom/acme01/Retry;");
        build.run();
        assertThat(build.isWoven(HEIR)).isFalse();

        build.compile(BASE);
        build.run();
        assertThat(build.isWoven(HEIR)).isTrue();
    }

    @Test
    void changedRules_applyWithoutCompiling() throws Exception {
        build.run();
        String before = build.text(GUARDED);
        rules(RULE);
        build.run();
        assertThat(build.text(GUARDED)).contains("Bulkhead");
        rules("");
        build.run();
        assertThat(build.text(GUARDED)).isEqualTo(before);
    }

    @Test
    void classChangedByAnotherTool_isKept_untilItMustBeWovenDifferently() throws Exception {
        build.run();
        build.patch(GUARDED, "Test.java", "Tool.java");
        build.run();
        assertThat(build.text(GUARDED)).contains("Tool.java");

        rules(RULE);
        assertThatThrownBy(build::run).hasMessageContainingAll(GUARDED, "mvn clean");
    }

    @Test
    void error_failsEachBuildAndChangesNoClass() throws Exception {
        build.compile(Wrong.class.getName());
        assertThatThrownBy(build::run).hasMessageContaining("1 error");
        assertThatThrownBy(build::run).hasMessageContaining("1 error");
        assertThat(build.isWoven(GUARDED)).isFalse();
    }

    @Test
    void revertedError_leavesTheReport() throws Exception {
        rules("");
        build.run();
        rules("execution(* *(..)) => Rety");
        assertThatThrownBy(build::run).isInstanceOf(WeaveFailedException.class);
        assertThat(build.report()).contains("Rety");
        rules("");
        build.run();
        assertThat(build.report()).doesNotContain("Rety");
    }

    @Test
    void damagedClass_isNamed() throws Exception {
        Files.write(build.classes.resolve("Cut.class"), Arrays.copyOf(original, original.length / 2));
        assertThatThrownBy(build::run).hasMessageContaining("1 error");
        assertThat(build.log).singleElement().asString().startsWith("Cut cannot be woven");
        assertThat(build.report()).contains(GUARDED);
    }

    @Test
    void buildThatStopsWhileWriting_losesNoOriginal() throws Exception {
        byte[] base = build.compile(BASE);
        build.run();
        rules("execution(* *..*.run()) => Bulkhead");
        Files.createDirectory(Path.of(build.file(GUARDED) + AtomicFile.UNFINISHED));
        assertThatThrownBy(build::run).isInstanceOf(IOException.class);
        assertThat(build.text(BASE)).contains("Bulkhead");
        Path left = Files.writeString(build.classes.resolve("A.class" + AtomicFile.UNFINISHED), "");

        build.run("dev.reknit.*");
        assertThat(build.file(BASE)).hasBinaryContent(base);
        assertThat(build.file(GUARDED)).hasBinaryContent(original);
        assertThat(left).doesNotExist();
    }

    @Test
    void otherDirectory_mirrorsTheFirst() throws Exception {
        Path compiled = build.file(GUARDED);
        Path resource = Files.writeString(build.classes.resolve("some.properties"), "a=b");
        build.output = build.folder.resolve("woven");
        build.run();
        assertThat(compiled).hasBinaryContent(original);
        assertThat(build.file(Plain.class.getName())).exists();
        assertThat(build.run()).contains("2 unchanged");

        Files.writeString(resource, "a=c");
        build.run();
        assertThat(build.output.resolve("some.properties")).hasContent("a=c");

        Files.delete(build.file(GUARDED));
        build.run();
        assertThat(build.isWoven(GUARDED)).isTrue();

        Files.delete(compiled);
        Files.delete(resource);
        build.run();
        assertThat(FileTrees.list(build.output)).hasSize(1);
    }

    @Test
    void module_requiresExactlyThePartThatItsClassesCall() throws Exception {
        Path module = compileModule();
        build.run();
        assertThat(reads(module, RuntimePart.POLICIES)).isTrue();
        assertThat(reads(module, RuntimePart.STATE)).isFalse();

        build.compile(Undoing.class.getName());
        build.run();
        assertThat(reads(module, RuntimePart.STATE)).isTrue();

        compileModule();
        build.run();
        assertThat(reads(module, RuntimePart.STATE)).isTrue();

        build.run("dev.reknit.*");
        assertThat(reads(module, RuntimePart.POLICIES)).isFalse();
    }

    @Test
    void moduleInAnotherDirectory_isChangedOnlyThere() throws Exception {
        Path module = compileModule();
        build.output = build.folder.resolve("woven");
        build.run();
        assertThat(reads(module, RuntimePart.POLICIES)).isFalse();
        assertThat(reads(build.file("module-info"), RuntimePart.POLICIES)).isTrue();
    }

    @Test
    void recompiledModule_isNotCountedAsAWovenClass() throws Exception {
        compileModule();
        build.run();
        Path module = compileModule();
        assertThat(build.run()).startsWith("Reknit: nothing new to weave, ");
        assertThat(reads(module, RuntimePart.POLICIES)).isTrue();
    }

    @Test
    void signedModule_mustRequireTheRuntimeItself() throws Exception {
        compileModule();
        AtomicFile.write(build.classes.resolve("META-INF/ACME.SF"), new byte[0]);
        assertThatThrownBy(build::run).hasMessageContaining("requires dev.reknit.policies;");
    }

    private Path compileModule() throws IOException {
        ClassWriter writer = new ClassWriter(0);
        writer.visit(Opcodes.V17, Opcodes.ACC_MODULE, "module-info", null, null, null);
        ModuleVisitor module = writer.visitModule("it", 0, null);
        module.visitRequire("java.base", Opcodes.ACC_MANDATED, null);
        module.visitRequire("dev.reknit", 0, null);
        module.visitEnd();
        writer.visitEnd();
        return Files.write(build.classes.resolve(ModuleDeclaration.FILE), writer.toByteArray());
    }

    private static boolean reads(Path module, RuntimePart part) throws IOException {
        return ModuleDeclaration.of(Files.readAllBytes(module)).orElseThrow().reads(part);
    }
}
