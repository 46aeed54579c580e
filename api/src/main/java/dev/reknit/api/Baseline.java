package dev.reknit.api;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import net.bytebuddy.jar.asm.AnnotationVisitor;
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
        Set<String> internal = new HashSet<>();
        type.accept(new InternalMembers(internal), ClassReader.SKIP_CODE);
        if (internal.contains(InternalMembers.WHOLE_TYPE)) {
            return;
        }
        ClassWriter writer = new ClassWriter(0);
        type.accept(new AccessibleMembers(writer, internal), ClassReader.SKIP_CODE | ClassReader.SKIP_DEBUG);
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

    /** Collects the names and descriptors of the members that are annotated as {@code @Internal}. */
    private static final class InternalMembers extends ClassVisitor {
        static final String WHOLE_TYPE = "";

        private static final String INTERNAL = "Ldev/reknit/runtime/internal/Internal;";

        private final Set<String> found;

        InternalMembers(Set<String> found) {
            super(Opcodes.ASM9);
            this.found = found;
        }

        @Override
        public @Nullable AnnotationVisitor visitAnnotation(String type, boolean visible) {
            return annotated(WHOLE_TYPE, type);
        }

        @Override
        public FieldVisitor visitField(
                int access, String name, String descriptor, @Nullable String signature, @Nullable Object value) {
            return new FieldVisitor(Opcodes.ASM9) {
                @Override
                public @Nullable AnnotationVisitor visitAnnotation(String type, boolean visible) {
                    return annotated(name + descriptor, type);
                }
            };
        }

        @Override
        public MethodVisitor visitMethod(
                int access, String name, String descriptor, @Nullable String signature, String @Nullable [] thrown) {
            return new MethodVisitor(Opcodes.ASM9) {
                @Override
                public @Nullable AnnotationVisitor visitAnnotation(String type, boolean visible) {
                    return annotated(name + descriptor, type);
                }
            };
        }

        private @Nullable AnnotationVisitor annotated(String member, String annotation) {
            if (annotation.equals(INTERNAL)) {
                found.add(member);
            }
            return null;
        }
    }

    private static final class AccessibleMembers extends ClassVisitor {
        private final Set<String> internal;

        AccessibleMembers(ClassVisitor next, Set<String> internal) {
            super(Opcodes.ASM9, next);
            this.internal = internal;
        }

        @Override
        public @Nullable FieldVisitor visitField(
                int access, String name, String descriptor, @Nullable String signature, @Nullable Object value) {
            return isAccessible(access) && !internal.contains(name + descriptor)
                    ? super.visitField(access, name, descriptor, signature, value)
                    : null;
        }

        @Override
        public @Nullable MethodVisitor visitMethod(
                int access, String name, String descriptor, @Nullable String signature, String @Nullable [] thrown) {
            return isAccessible(access) && !internal.contains(name + descriptor)
                    ? super.visitMethod(access, name, descriptor, signature, thrown)
                    : null;
        }
    }
}
