package dev.reknit.weaver.project;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Retry;
import dev.reknit.runtime.durable.Delivered;
import dev.reknit.weaver.Weaver;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.model.ClassIndex;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Classes of other modules whose policies would do nothing. */
class OtherModulesTest {
    static class Guarded {
        @Retry
        void run() {}
    }

    static class Plain {
        void run() {}
    }

    private static final ClassIndex INDEX = ClassIndex.of(OtherModulesTest.class.getClassLoader());

    @TempDir
    private Path module;

    private static String file(Class<?> type) {
        return type.getName().replace('.', '/');
    }

    private void write(Class<?> type, byte[] classFile) throws IOException {
        Path file = module.resolve(file(type) + ".class");
        Files.createDirectories(file.getParent());
        Files.write(file, classFile);
    }

    @Test
    void unwovenAnnotatedClass_causesAWarning() throws IOException {
        write(Guarded.class, INDEX.read(file(Guarded.class)));
        write(Plain.class, INDEX.read(file(Plain.class)));
        assertThat(OtherModules.unwoven(List.of(module), INDEX))
                .extracting(Problem::line)
                .containsExactly(module + ": has classes whose policies are not woven: " + Guarded.class.getName()
                        + "; add this plugin to that module, or run the program with the agent");
    }

    @Test
    void wovenClass_causesNoWarning() throws IOException {
        write(
                Guarded.class,
                Weaver.standard().weave(INDEX.read(file(Guarded.class)), INDEX).classFile());
        assertThat(OtherModules.unwoven(List.of(module), INDEX)).isEmpty();
    }

    @Test
    void declarationsOfTheRuntime_causeNoWarning() throws IOException {
        write(Delivered.class, INDEX.read(file(Delivered.class)));
        assertThat(OtherModules.unwoven(List.of(module), INDEX)).isEmpty();
    }

    @Test
    void jar_isSearchedToo() throws IOException {
        Path jar = module.resolve("core.jar");
        try (OutputStream out = Files.newOutputStream(jar);
                JarOutputStream entries = new JarOutputStream(out)) {
            entries.putNextEntry(new JarEntry(file(Guarded.class) + ".class"));
            entries.write(INDEX.read(file(Guarded.class)));
        }
        assertThat(OtherModules.unwoven(List.of(jar), INDEX)).hasSize(1);
    }

    @Test
    void fileThatIsNotAnArchive_isSkipped() throws IOException {
        Path pom = Files.writeString(module.resolve("core.pom"), "<project/>");
        assertThat(OtherModules.unwoven(List.of(pom), INDEX)).isEmpty();
    }
}
