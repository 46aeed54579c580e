package dev.reknit.weaver.rewrite;

import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.reknit.weaver.Weaver;
import dev.reknit.weaver.model.AnnotationModel;
import dev.reknit.weaver.model.ClassIndex;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import net.bytebuddy.jar.asm.ClassWriter;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;

/**
 * A folder of generated classes with two loaders. The runtime reads the annotations of one from the class files, and
 * those of the other by reflection, because that loader might change classes.
 */
final class WovenFolder implements AutoCloseable {
    static final String CALL = "(Ljava/lang/String;)Ljava/lang/String;";

    final URLClassLoader byFile;
    final URLClassLoader byReflection;
    private final Path folder;
    private final ClassIndex index;

    WovenFolder(Path folder) throws IOException {
        assumeFalse(
                ManagementFactory.getRuntimeMXBean()
                        .getInputArguments()
                        .toString()
                        .contains("-javaagent"),
                "beside an agent, as for coverage, the runtime uses only reflection");
        this.folder = folder;
        URL[] urls = {folder.toUri().toURL()};
        this.byFile = new URLClassLoader(urls, getClass().getClassLoader());
        this.byReflection = new URLClassLoader(urls, getClass().getClassLoader()) {};
        this.index = ClassIndex.of(byFile);
    }

    /**
     * Generates a class with the methods {@code call}, {@code spare} and {@code accepts}, and a static method
     * {@code start} that has a breaker.
     *
     * @param onKey the annotations of the parameter of {@code call}
     */
    static byte[] service(
            String name,
            String parent,
            List<String> interfaces,
            List<AnnotationModel> onClass,
            List<AnnotationModel> onCall,
            List<AnnotationModel> onKey) {
        ClassWriter type = new ClassWriter(ClassWriter.COMPUTE_MAXS);
        type.visit(Opcodes.V17, Opcodes.ACC_PUBLIC, name, null, parent, interfaces.toArray(String[]::new));
        onClass.forEach(each -> each.accept(type.visitAnnotation(each.descriptor(), true)));
        MethodVisitor call = type.visitMethod(Opcodes.ACC_PUBLIC, "call", CALL, null, null);
        onCall.forEach(each -> each.accept(call.visitAnnotation(each.descriptor(), true)));
        onKey.forEach(each -> each.accept(call.visitParameterAnnotation(0, each.descriptor(), true)));
        body(call, Opcodes.ACONST_NULL, Opcodes.ARETURN);
        body(type.visitMethod(Opcodes.ACC_PRIVATE, "spare", CALL, null, null), Opcodes.ACONST_NULL, Opcodes.ARETURN);
        MethodVisitor accepts = type.visitMethod(Opcodes.ACC_PRIVATE, "accepts", "(Ljava/lang/String;)Z", null, null);
        body(accepts, Opcodes.ICONST_1, Opcodes.IRETURN);
        MethodVisitor start = type.visitMethod(Opcodes.ACC_PUBLIC | Opcodes.ACC_STATIC, "start", "()V", null, null);
        start.visitAnnotation("Ldev/reknit/CircuitBreaker;", true).visitEnd();
        body(start, Opcodes.NOP, Opcodes.RETURN);
        return type.toByteArray();
    }

    /** Generates a class without a supertype, whose method {@code call} has an annotation. */
    static byte[] service(String name, String annotation, Map<String, Object> values) {
        List<AnnotationModel> onCall = List.of(new AnnotationModel("Ldev/reknit/" + annotation + ";", values));
        return service(name, "java/lang/Object", List.of(), List.of(), onCall, List.of());
    }

    private static void body(MethodVisitor method, int value, int end) {
        method.visitCode();
        method.visitInsn(value);
        method.visitInsn(end);
        method.visitMaxs(0, 0);
    }

    /** Returns the woven class, or the original if the weaver has rejected all of it. */
    byte[] weave(Weaver weaver, byte[] classFile) {
        return Objects.requireNonNullElse(weaver.weave(classFile, index).classFile(), classFile);
    }

    void write(String name, byte[] classFile) throws IOException {
        Files.write(folder.resolve(name + ".class"), classFile);
    }

    /** Makes the first call of a class, and returns its method {@code call}. */
    static Method started(ClassLoader loader, String name) throws ReflectiveOperationException {
        Class<?> type = loader.loadClass(name);
        type.getMethod("start").invoke(null);
        return type.getMethod("call", String.class);
    }

    @Override
    public void close() throws IOException {
        byFile.close();
        byReflection.close();
    }
}
