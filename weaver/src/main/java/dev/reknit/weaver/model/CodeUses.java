package dev.reknit.weaver.model;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.Handle;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.utility.OpenedClassReader;
import org.jspecify.annotations.Nullable;

/**
 * Collects the fields and methods that method bodies refer to, including the targets of lambdas and method references.
 * Reads each class once. Not thread-safe.
 */
public final class CodeUses {
    private final ClassIndex index;
    private final Map<String, Map<String, Set<Use>>> classes = new HashMap<>();

    /** A reference to a field or method. */
    public record Use(boolean isField, String owner, String name, String descriptor) {
        /** The name and the descriptor. */
        public String member() {
            return name + descriptor;
        }

        // Implemented by hand, because linking the generated record methods slows down the start of the agent.
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Use that
                    && isField == that.isField
                    && owner.equals(that.owner)
                    && name.equals(that.name)
                    && descriptor.equals(that.descriptor);
        }

        @Override
        public int hashCode() {
            return 31 * (31 * owner.hashCode() + name.hashCode()) + descriptor.hashCode();
        }
    }

    /** Creates an instance with an empty cache. */
    public CodeUses(ClassIndex index) {
        this.index = index;
    }

    /** Returns the members that a method uses; empty if its class does not declare it, or cannot be read. */
    public Set<Use> of(Use method) {
        Map<String, Set<Use>> methods = classes.get(method.owner());
        if (methods == null) {
            methods = uses(method.owner());
            classes.put(method.owner(), methods);
        }
        return methods.getOrDefault(method.member(), Set.of());
    }

    private Map<String, Set<Use>> uses(String type) {
        Map<String, Set<Use>> methods = new HashMap<>();
        // Not a lambda, because the agent runs this code for every class that has a retry.
        read(index, type, new Function<>() {
            @Override
            public MethodVisitor apply(String member) {
                Set<Use> uses = new LinkedHashSet<>();
                methods.put(member, uses);
                return new Uses(uses);
            }
        });
        return methods;
    }

    /**
     * Visits the method bodies of a class, and stops silently if it cannot be read.
     *
     * @param methods maps a method's name and descriptor to its visitor, or to null to skip the method
     */
    public static void read(ClassIndex index, String type, Function<String, @Nullable MethodVisitor> methods) {
        ClassVisitor visitor = new ClassVisitor(OpenedClassReader.ASM_API) {
            @Override
            public @Nullable MethodVisitor visitMethod(
                    int access, String name, String descriptor, String signature, String[] exceptions) {
                return methods.apply(name + descriptor);
            }
        };
        try {
            byte[] classFile = index.read(type);
            if (classFile != null) {
                OpenedClassReader.of(classFile).accept(visitor, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
            }
        } catch (RuntimeException | LinkageError unreadable) {
            // Unreadable code produces no warnings.
        }
    }

    private static final class Uses extends MethodVisitor {
        private final Set<Use> uses;

        Uses(Set<Use> uses) {
            super(OpenedClassReader.ASM_API);
            this.uses = uses;
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String field, String type) {
            uses.add(new Use(true, owner, field, type));
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String method, String type, boolean isInterface) {
            uses.add(new Use(false, owner, method, type));
        }

        @Override
        public void visitInvokeDynamicInsn(String called, String type, Handle bootstrap, Object... arguments) {
            for (Object each : arguments) {
                if (each instanceof Handle handle) {
                    boolean isField = handle.getTag() <= Opcodes.H_PUTSTATIC;
                    uses.add(new Use(isField, handle.getOwner(), handle.getName(), handle.getDesc()));
                }
            }
        }
    }
}
