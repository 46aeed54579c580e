package dev.reknit.weaver;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.lang.module.InvalidModuleDescriptorException;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleDescriptor.Requires;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.ClassWriter;
import net.bytebuddy.jar.asm.ModuleVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.utility.OpenedClassReader;
import org.jspecify.annotations.Nullable;

/**
 * The {@code module-info.class} of woven classes. The source may require only the annotations, but woven classes call
 * the runtime, so the module must require that too.
 */
public final class ModuleDeclaration {
    /** The name of its file. */
    public static final String FILE = "module-info.class";

    /** The attribute that ties a packaged module to specific builds of other modules. */
    private static final String HASHES = "ModuleHashes";

    private final ModuleDescriptor descriptor;
    private final byte[] classFile;

    private ModuleDeclaration(ModuleDescriptor descriptor, byte[] classFile) {
        this.descriptor = descriptor;
        this.classFile = classFile;
    }

    /** Parses a declaration; empty if the running JDK cannot read it. */
    public static Optional<ModuleDeclaration> of(byte[] classFile) {
        try {
            ModuleDescriptor descriptor = ModuleDescriptor.read(new ByteArrayInputStream(classFile));
            return Optional.of(new ModuleDeclaration(descriptor, classFile));
        } catch (IOException | InvalidModuleDescriptorException unreadable) {
            return Optional.empty();
        }
    }

    /** The name of the module. */
    public String name() {
        return descriptor.name();
    }

    /** Whether woven classes of the module can reach a part of the runtime. */
    public boolean reads(RuntimePart part) {
        return requires(part.modulesWithIt());
    }

    private boolean requires(Set<String> anyOf) {
        return descriptor.requires().stream()
                .anyMatch(
                        each -> anyOf.contains(each.name()) && !each.modifiers().contains(Requires.Modifier.STATIC));
    }

    /** Whether the declaration records module hashes, in which case a modified module would be rejected. */
    public boolean isSealed() {
        return new String(classFile, StandardCharsets.ISO_8859_1).contains(HASHES);
    }

    /**
     * Returns the part of the runtime to require: {@code needed}, or a larger part if the module opens packages to that
     * larger part.
     */
    public RuntimePart toRequire(RuntimePart needed) {
        return Stream.of(RuntimePart.values())
                .filter(each -> descriptor.opens().stream()
                        .anyMatch(opened -> opened.targets().contains(each.module())))
                .reduce(needed, (one, other) -> one.compareTo(other) > 0 ? one : other);
    }

    /** Returns a copy of the declaration with a synthetic {@code requires} for a part of the runtime. */
    public ModuleDeclaration requiring(RuntimePart part) {
        ClassReader reader = OpenedClassReader.of(classFile);
        ClassWriter writer = new ClassWriter(reader, 0);
        ClassVisitor adding = new ClassVisitor(OpenedClassReader.ASM_API, writer) {
            @Override
            public ModuleVisitor visitModule(String name, int access, @Nullable String version) {
                return new Requirement(part.module(), super.visitModule(name, access, version));
            }
        };
        reader.accept(adding, 0);
        return of(writer.toByteArray()).orElseThrow();
    }

    /** The class file. */
    public byte[] classFile() {
        return classFile.clone();
    }

    /**
     * Returns the module to open packages to: the largest part of the runtime that is required, or else the whole
     * runtime.
     */
    public String openTo() {
        return Stream.of(RuntimePart.values())
                .map(RuntimePart::module)
                .filter(each -> requires(Set.of(each)))
                .reduce((weaker, stronger) -> stronger)
                .orElse(RuntimePart.ALL.module());
    }

    /**
     * Returns whether the runtime has reflective access to a package. Opening the package to one runtime module opens
     * it to all of them.
     */
    public boolean opens(String packageName) {
        return descriptor.isOpen()
                || descriptor.opens().stream()
                        .filter(each -> each.source().equals(packageName))
                        .anyMatch(each -> !each.isQualified()
                                || each.targets().stream().anyMatch(RuntimePart.POLICIES.modulesWithIt()::contains));
    }

    /** Adds a {@code requires} directive, or removes {@code static} from an existing one. */
    private static final class Requirement extends ModuleVisitor {
        private final String required;
        private boolean isThere;

        Requirement(String required, ModuleVisitor next) {
            super(OpenedClassReader.ASM_API, next);
            this.required = required;
        }

        @Override
        public void visitRequire(String module, int access, @Nullable String version) {
            boolean same = module.equals(required);
            isThere |= same;
            super.visitRequire(module, same ? access & ~Opcodes.ACC_STATIC_PHASE : access, version);
        }

        @Override
        public void visitEnd() {
            if (!isThere) {
                super.visitRequire(required, Opcodes.ACC_SYNTHETIC, null);
            }
            super.visitEnd();
        }
    }
}
