package dev.reknit.weaver.rewrite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.reknit.Retry;
import dev.reknit.runtime.Declared;
import dev.reknit.weaver.Weaver;
import dev.reknit.weaver.model.AnnotationModel;
import dev.reknit.weaver.select.Rules;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSigner;
import java.security.CodeSource;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import net.bytebuddy.jar.asm.AnnotationVisitor;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.ClassWriter;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The runtime finds the annotations of the loaded class, whatever has happened to its file since weaving. */
class StampTest {
    private static final String NAME = "Service";

    @TempDir
    Path directory;

    private WovenFolder folder;

    private static final class Inaccessible extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    @BeforeEach
    void open() throws IOException {
        folder = new WovenFolder(directory);
    }

    @AfterEach
    void close() throws IOException {
        if (folder != null) {
            folder.close();
        }
    }

    @Test
    void valueEditedAfterWeaving_isTheEditedOne() throws Exception {
        folder.write(NAME, edited(woven(1), Map.of("maxRetries", 7)));

        Retry retry = retry(folder.byFile);

        assertThat(retry).isNotInstanceOf(Proxy.class);
        assertThat(retry.maxRetries()).isEqualTo(7);
    }

    @Test
    void annotationRemovedAfterWeaving_isAbsent() throws Exception {
        folder.write(NAME, edited(woven(1), null));

        assertThat(Declared.of(WovenFolder.started(folder.byFile, NAME)).annotation(Retry.class))
                .isNull();
    }

    @Test
    void fileRebuiltAfterLoading_isIgnored() throws Exception {
        assertRebuildIsIgnored(woven(1), woven(2));
    }

    @Test
    void fileRebuiltWithAnotherRule_isIgnored() throws Exception {
        assertRebuildIsIgnored(byRule(1), byRule(2));
    }

    @Test
    void fileDamagedAfterLoading_isIgnored() throws Exception {
        assertRebuildIsIgnored(woven(1), Arrays.copyOf(woven(1), 100));
    }

    private void assertRebuildIsIgnored(byte[] loaded, byte[] rebuilt) throws Exception {
        folder.write(NAME, loaded);
        folder.byFile.loadClass(NAME);
        folder.write(NAME, rebuilt);

        assertThat(retry(folder.byFile).maxRetries()).isEqualTo(1);
    }

    @Test
    void valueEditedByTheLoader_isTheEditedOne() throws Exception {
        folder.write(NAME, woven(1));
        byte[] edited = edited(woven(1), Map.of("maxRetries", 7));
        URL location = directory.toUri().toURL();
        try (URLClassLoader editing = new URLClassLoader(
                new URL[] {location}, getClass().getClassLoader()) {
            @Override
            protected Class<?> findClass(String name) {
                return defineClass(name, edited, 0, edited.length, new CodeSource(location, (CodeSigner[]) null));
            }
        }) {
            assertThat(retry(editing).maxRetries()).isEqualTo(7);
        }
    }

    @Test
    void multiReleaseJar_isReadInTheLoadedVersion() throws Exception {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().put(Attributes.Name.MULTI_RELEASE, "true");
        Path file = directory.resolve("a service.jar");
        try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(file), manifest)) {
            jar.putNextEntry(new JarEntry(NAME + ".class"));
            jar.write(woven(1));
            jar.putNextEntry(new JarEntry("META-INF/versions/17/" + NAME + ".class"));
            jar.write(edited(woven(1), Map.of("maxRetries", 7)));
        }
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {file.toUri().toURL()}, getClass().getClassLoader())) {
            Retry retry = retry(loader);

            assertThat(retry).isNotInstanceOf(Proxy.class);
            assertThat(retry.maxRetries()).isEqualTo(7);
        }
    }

    @Test
    void missingClass_failsOnlyItsAttribute() throws Exception {
        Map<String, Object> values = Map.of("maxRetries", 7, "abortOn", List.of(Type.getObjectType("Missing")));
        folder.write(NAME, edited(woven(1), values));

        Retry retry = retry(folder.byFile);

        assertThat(retry.maxRetries()).isEqualTo(7);
        assertThatExceptionOfType(TypeNotPresentException.class).isThrownBy(retry::abortOn);
    }

    @Test
    void inaccessibleClass_isAValue() throws Exception {
        folder.write(NAME, edited(woven(1), Map.of("abortOn", List.of(Type.getType(Inaccessible.class)))));

        assertThat(retry(folder.byFile).abortOn()).isEqualTo(new Class<?>[] {Inaccessible.class});
    }

    @Test
    void attributeOfALaterVersion_isIgnored() throws Exception {
        folder.write(NAME, edited(woven(1), Map.of("maxRetries", 7, "later", true)));

        assertThat(retry(folder.byFile).maxRetries()).isEqualTo(7);
    }

    private byte[] woven(int maxRetries) {
        return folder.weave(Weaver.standard(), WovenFolder.service(NAME, "Retry", Map.of("maxRetries", maxRetries)));
    }

    private byte[] byRule(int maxRetries) {
        AnnotationModel retry = new AnnotationModel(Retry.class.descriptorString(), Map.of("maxRetries", maxRetries));
        Rules rules = (type, classFile) ->
                method -> method.name().equals("call") ? List.of(new Rules.Added(retry, "a rule")) : List.of();
        return folder.weave(Weaver.standard().with(rules), WovenFolder.service(NAME, "Bulkhead", Map.of()));
    }

    private static Retry retry(ClassLoader loader) throws ReflectiveOperationException {
        return Objects.requireNonNull(
                Declared.of(WovenFolder.started(loader, NAME)).annotation(Retry.class));
    }

    /** Replaces the values of each {@code @Retry}, as another tool would; null removes the annotation. */
    private static byte[] edited(byte[] woven, @Nullable Map<String, Object> values) {
        ClassWriter writer = new ClassWriter(0);
        ClassVisitor editor = new ClassVisitor(Opcodes.ASM9, writer) {
            @Override
            public MethodVisitor visitMethod(int access, String name, String descriptor, String type, String[] thrown) {
                return new MethodVisitor(Opcodes.ASM9, super.visitMethod(access, name, descriptor, type, thrown)) {
                    @Override
                    public @Nullable AnnotationVisitor visitAnnotation(String annotation, boolean visible) {
                        if (!annotation.equals(Retry.class.descriptorString())) {
                            return super.visitAnnotation(annotation, visible);
                        }
                        if (values != null) {
                            new AnnotationModel(annotation, values).accept(super.visitAnnotation(annotation, visible));
                        }
                        return null;
                    }
                };
            }
        };
        new ClassReader(woven).accept(editor, 0);
        return writer.toByteArray();
    }
}
