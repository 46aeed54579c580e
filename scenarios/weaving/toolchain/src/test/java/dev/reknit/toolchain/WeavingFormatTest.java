package dev.reknit.toolchain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.launcher.ChildJvm;
import dev.reknit.runtime.WeavingFormat;
import dev.reknit.weaver.LibraryWeaver;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.Marks;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import net.bytebuddy.jar.asm.AnnotationVisitor;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.ClassWriter;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Classes that another release has woven: those of 0.1.0-M11, which have no format, and those of a later format. */
class WeavingFormatTest {
    private static final Path FIXTURES = Path.of("src/test/resources/formats").toAbsolutePath();
    private static final Path M11 = FIXTURES.resolve("m11.jar");
    private static final String AGENT = System.getProperty("reknit.toolchain.agent");
    private static final int LATER = WeavingFormat.NUMBER + 1;
    private static final String NODE = "com/acme/tree/Node";

    /** A class for each kind of gate, one that is only state, and one of a library. */
    private static final List<String> CLASSES = Stream.of(
                    "shop.Prices",
                    "shop.Cart",
                    "shop.Ledger",
                    "shop.Totals",
                    "shop.Mirror",
                    "shop.Transfer",
                    "shop.Mail",
                    "shop.Line",
                    "tree.Node")
            .map("com.acme."::concat)
            .toList();

    /** Calls {@code use} of each named class, and prints the outcome. */
    private static final String MAIN = """
            import java.lang.reflect.*;
            public class Main {
                public static void main(String[] names) throws Exception {
                    for (String name : names) {
                        try {
                            Method use = Class.forName(name).getDeclaredMethod("use");
                            use.setAccessible(true);
                            use.invoke(null);
                            System.out.println("ran " + name);
                        } catch (InvocationTargetException | Error failure) {
                            System.out.println("threw " + (failure instanceof Error ? failure : failure.getCause()));
                        }
                    }
                }
            }""";

    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void classesOfThisFormat_run(boolean withAgent) throws Exception {
        String output = run(withAgent, CLASSES, weaveSources());

        assertThat(outcomes(output))
                .isEqualTo(CLASSES.stream().map("ran "::concat).toList());
        assertThat(folder.resolve("reknit-store")).exists();
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void classesOfAnotherFormat_areRejectedAtTheirFirstUse(boolean isNumbered, boolean withAgent) throws Exception {
        Path jar = isNumbered ? jarOfLaterFormat() : M11;

        String output = run(withAgent, CLASSES, jar);

        assertThat(outcomes(output))
                .zipSatisfy(CLASSES, (outcome, name) -> assertRejects(outcome, name, jar, isNumbered));
        assertThat(folder.resolve("reknit-store")).doesNotExist();
        assertThat(output.contains("ERROR"))
                .as("whether the agent logs an error")
                .isEqualTo(withAgent);
    }

    /** Recovery would create the part without a constructor. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void partOfAnotherFormat_isRejectedBeforeTheStoreOfItsOwnerOpens(boolean isNumbered) throws Exception {
        Path jar = isNumbered ? jarOfLaterFormat() : M11;
        Path owner = weaveSources();
        Files.delete(owner.resolve("com/acme/shop/Line.class"));

        String output = run(/* withAgent= */ false, List.of("com.acme.shop.Ledger"), owner, jar);

        assertThat(outcomes(output))
                .singleElement()
                .satisfies(outcome -> assertRejects(outcome, "com.acme.shop.Line", jar, isNumbered));
        assertThat(folder.resolve("reknit-store")).doesNotExist();
    }

    @Test
    void changeWithoutAConstructorCall_isRejected() throws Exception {
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {M11.toUri().toURL()}, getClass().getClassLoader())) {
            Class<?> line = loader.loadClass("com.acme.shop.Line");

            assertThatThrownBy(() -> line.getMethod("clear", line).invoke(null, new Object[1]))
                    .cause()
                    .hasMessageContainingAll("com.acme.shop.Line", "m11.jar", "rebuild");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            shop.Line | class Order extends com.acme.shop.Line { int count; @dev.reknit.Checkpointed void add() {} }
            shop.Line | @dev.reknit.Checkpointed class Order { com.acme.shop.Line line; }
            tree.Node | class Order { com.acme.tree.Node tree; @dev.reknit.Checkpointed void add() {} }
            """)
    void superclassOrStateOfAnotherFormat_failsTheBuild(String name, String source) throws Exception {
        for (Path jar : List.of(M11, jarOfLaterFormat())) {
            Build build = new Build(folder.resolve("order"), Map.of("Order", source), jar);

            assertThatThrownBy(() -> build.weave(false))
                    .hasMessageContainingAll(jar.toString(), "com.acme." + name, "format", "rebuild");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"shop/Prices", "shop/Line", "tree/Node"})
    void ownClassOfAnotherFormat_failsTheBuild(String name) throws Exception {
        Build build = new Build(folder, Map.of("Main", MAIN));
        String file = "com/acme/" + name + ".class";
        Files.createDirectories(build.classes.resolve(file).getParent());
        try (FileSystem jar = FileSystems.newFileSystem(M11)) {
            Files.copy(jar.getPath(file), build.classes.resolve(file));
        }

        assertThatThrownBy(() -> build.weave(false))
                .hasMessageContainingAll("com.acme." + name.replace('/', '.'), "no weaving format", "rebuild");
    }

    @Test
    void unusedJarOfAnotherFormat_failsNoBuild() throws Exception {
        String source = "class Order { int count; @dev.reknit.Checkpointed void add() { count++; } }";

        assertThat(new Build(folder, Map.of("Order", source), M11).weave(false)).isEmpty();
    }

    private static void assertRejects(String outcome, String name, Path jar, boolean isNumbered) {
        assertThat(outcome)
                .startsWith("threw dev.reknit.runtime.WeavingFormatError: " + name + " in ")
                .contains(jar.getFileName() + " was woven", "rebuild")
                .contains(isNumbered ? "has weaving format " + LATER : "has no weaving format");
    }

    private static List<String> outcomes(String output) {
        return output.lines().filter(each -> each.matches("(ran|threw) .*")).toList();
    }

    private String run(boolean withAgent, List<String> names, Path... woven) throws Exception {
        List<Path> classPath = new ArrayList<>(List.of(woven));
        classPath.add(new Build(folder.resolve("main"), Map.of("Main", MAIN)).classes);
        classPath.addAll(Build.ownClassPath());
        ChildJvm java = ChildJvm.java()
                .options(withAgent ? List.of("-javaagent:" + AGENT) : List.of())
                .classPath(Build.join(classPath));
        return Build.run(java.main("Main", names), folder);
    }

    /** Weaves the sources of the fixture with this build, and returns the folder of their classes. */
    private Path weaveSources() throws Exception {
        Build library = new Build(folder.resolve("library"), Map.of("Node", source("Node")));
        Build shop = new Build(
                Files.createTempDirectory(folder, "shop"),
                Map.of("Shop", source("Shop"), "Line", source("Line")),
                library.classes);
        shop.weave(false);
        byte[] node = library.files().get(NODE + ".class");
        ClassIndex jdk = ClassIndex.of(null);
        ClassIndex index = new ClassIndex(name -> name.equals(NODE) ? node : jdk.read(name));
        Path copy = shop.classes.resolve(NODE + ".class");
        Files.createDirectories(copy.getParent());
        Files.write(copy, new LibraryWeaver(Map.of(NODE, node), List.of(), List.of(NODE), index).weave(NODE, node));
        return shop.classes;
    }

    private static String source(String name) throws IOException {
        return Files.readString(FIXTURES.resolve(name + ".java"));
    }

    private Path jarOfLaterFormat() throws Exception {
        Path classes = weaveSources();
        for (String each : CLASSES) {
            Path file = classes.resolve(each.replace('.', File.separatorChar) + ".class");
            ClassWriter writer = new ClassWriter(0);
            new ClassReader(Files.readAllBytes(file)).accept(new LaterFormat(writer), 0);
            Files.write(file, writer.toByteArray());
        }
        Path jar = folder.resolve("later.jar");
        Build.tool("jar", "cf", jar, "-C", classes, ".");
        return jar;
    }

    /** Gives a class the next format, whose runtime has none of this format's static methods but the check. */
    private static final class LaterFormat extends ClassVisitor {
        LaterFormat(ClassVisitor next) {
            super(Opcodes.ASM9, next);
        }

        @Override
        public AnnotationVisitor visitAnnotation(String descriptor, boolean visible) {
            return new AnnotationVisitor(api, super.visitAnnotation(descriptor, visible)) {
                @Override
                public void visit(String name, Object value) {
                    super.visit(name, descriptor.equals(Marks.WOVEN) && name.equals("format") ? LATER : value);
                }
            };
        }

        @Override
        public MethodVisitor visitMethod(int access, String name, String type, String signature, String[] thrown) {
            return new MethodVisitor(api, super.visitMethod(access, name, type, signature, thrown)) {
                @Override
                public void visitMethodInsn(int opcode, String owner, String method, String of, boolean isInterface) {
                    boolean isCheck = owner.equals(Marks.WEAVING_FORMAT);
                    if (isCheck) {
                        super.visitInsn(Opcodes.POP);
                        super.visitLdcInsn(LATER);
                    }
                    boolean isRenamed = !isCheck && opcode == Opcodes.INVOKESTATIC && Marks.isOurs(owner);
                    super.visitMethodInsn(opcode, owner, isRenamed ? method + "Later" : method, of, isInterface);
                }
            };
        }
    }
}
