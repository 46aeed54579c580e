package dev.reknit.api;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.ClassWriter;
import net.bytebuddy.jar.asm.FieldVisitor;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import org.jspecify.annotations.Nullable;

/**
 * Writes a jar with the signatures of the API and the SPI, without code and without internal members. It is small
 * enough to be committed, so that the compatibility check needs neither published artifacts nor the Git history.
 */
public final class Baseline {
    /** A fixed timestamp, so that the same signatures always produce the same jar. */
    private static final LocalDateTime ENTRY_TIME = LocalDateTime.of(2000, 1, 1, 0, 0);

    private final Map<String, ClassReader> classes = new HashMap<>();
    private final Map<String, byte[]> signatures = new TreeMap<>();
    private final SupportedTypes supported;
    private final InternalMembers internal;

    private Baseline(Path checkout) throws IOException {
        supported = SupportedTypes.read(checkout.resolve("api/types.txt"));
        internal = new InternalMembers(checkout, supported.tiers().keySet());
    }

    /** Writes the baseline. The arguments are the checkout, the jar with its classes, and the jar to write. */
    public static void main(String[] arguments) throws IOException {
        Baseline baseline = new Baseline(Path.of(arguments[0]));
        baseline.read(Path.of(arguments[1]));
        baseline.classes.values().stream()
                .filter(each -> isAccessible(each.getAccess()) && baseline.isSupported(each.getClassName()))
                .forEach(baseline::add);
        baseline.write(Path.of(arguments[2]));
    }

    private void read(Path jar) throws IOException {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            for (ZipEntry each : Collections.list(zip.entries())) {
                if (each.getName().endsWith(".class")) {
                    ClassReader type = new ClassReader(zip.getInputStream(each).readAllBytes());
                    classes.put(type.getClassName(), type);
                }
            }
        }
    }

    private boolean isSupported(String type) {
        return supported.lists(type) && !internal.hasType(type);
    }

    /** Returns the type, or its nearest superclass that applications may name. */
    private String visibleAncestor(String type) {
        ClassReader own = classes.get(type);
        return own == null || isSupported(type) ? type : visibleAncestor(own.getSuperName());
    }

    private void add(ClassReader type) {
        ClassWriter writer = new ClassWriter(0);
        type.accept(new SupportedMembers(writer, type.getClassName()), ClassReader.SKIP_CODE | ClassReader.SKIP_DEBUG);
        signatures.put(type.getClassName(), writer.toByteArray());
    }

    private void write(Path jar) throws IOException {
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(jar))) {
            for (Map.Entry<String, byte[]> each : signatures.entrySet()) {
                ZipEntry entry = new ZipEntry(each.getKey() + ".class");
                entry.setTimeLocal(ENTRY_TIME);
                zip.putNextEntry(entry);
                zip.write(each.getValue());
            }
        }
    }

    private static boolean isAccessible(int access) {
        return (access & (Opcodes.ACC_PUBLIC | Opcodes.ACC_PROTECTED)) != 0;
    }

    private final class SupportedMembers extends ClassVisitor {
        private final String type;

        SupportedMembers(ClassVisitor next, String type) {
            super(Opcodes.ASM9, next);
            this.type = type;
        }

        @Override
        public void visit(
                int version,
                int access,
                String name,
                @Nullable String signature,
                String superclass,
                String[] interfaces) {
            String[] visible = Stream.of(interfaces)
                    .filter(each -> !classes.containsKey(each) || isSupported(each))
                    .toArray(String[]::new);
            super.visit(version, access, name, signature, visibleAncestor(superclass), visible);
        }

        @Override
        public @Nullable FieldVisitor visitField(
                int access, String name, String descriptor, @Nullable String signature, @Nullable Object value) {
            return isAccessible(access) && !internal.hasField(type, name)
                    ? super.visitField(access, name, descriptor, signature, value)
                    : null;
        }

        /** Retains an internal method if it is abstract, because every implementation must have it. */
        @Override
        public @Nullable MethodVisitor visitMethod(
                int access, String name, String descriptor, @Nullable String signature, String @Nullable [] thrown) {
            boolean required = (access & Opcodes.ACC_ABSTRACT) != 0;
            return isAccessible(access) && (required || !internal.hasMethod(type, name, descriptor))
                    ? super.visitMethod(access, name, descriptor, signature, thrown)
                    : null;
        }
    }
}
