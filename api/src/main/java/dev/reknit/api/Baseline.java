package dev.reknit.api;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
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
 * Writes a jar with the signatures of the listed types and no code. It is small enough to be committed, so that the
 * compatibility check needs neither published artifacts nor the git history.
 */
public final class Baseline {
    /** A fixed timestamp, so that the same signatures always produce the same jar. */
    private static final LocalDateTime ENTRY_TIME = LocalDateTime.of(2000, 1, 1, 0, 0);

    private final Map<String, ClassReader> classes = new HashMap<>();
    private final Map<String, byte[]> signatures = new TreeMap<>();

    private Baseline() {}

    /** Writes the baseline. The arguments are the list of types, the jar with their classes, and the jar to write. */
    public static void main(String[] arguments) throws IOException {
        SupportedTypes supported = SupportedTypes.read(Path.of(arguments[0]));
        Baseline baseline = new Baseline();
        baseline.read(Path.of(arguments[1]));
        baseline.classes.values().stream()
                .filter(each -> isAccessible(each.getAccess()))
                .filter(each -> supported.lists(each.getClassName()))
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

    private void add(ClassReader type) {
        ClassWriter writer = new ClassWriter(0);
        type.accept(new AccessibleMembers(writer), ClassReader.SKIP_CODE | ClassReader.SKIP_DEBUG);
        signatures.put(type.getClassName(), writer.toByteArray());
        addIfPackagePrivate(type.getSuperName());
        for (String each : type.getInterfaces()) {
            addIfPackagePrivate(each);
        }
    }

    /** Adds a supertype if it is package-private, because a public type inherits its public members. */
    private void addIfPackagePrivate(String supertype) {
        ClassReader type = classes.get(supertype);
        if (type != null && !isAccessible(type.getAccess())) {
            add(type);
        }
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

    private static final class AccessibleMembers extends ClassVisitor {
        AccessibleMembers(ClassVisitor next) {
            super(Opcodes.ASM9, next);
        }

        @Override
        public @Nullable FieldVisitor visitField(
                int access, String name, String descriptor, @Nullable String signature, @Nullable Object value) {
            return isAccessible(access) ? super.visitField(access, name, descriptor, signature, value) : null;
        }

        @Override
        public @Nullable MethodVisitor visitMethod(
                int access, String name, String descriptor, @Nullable String signature, String @Nullable [] thrown) {
            return isAccessible(access) ? super.visitMethod(access, name, descriptor, signature, thrown) : null;
        }
    }
}
