package dev.reknit.weaver.rewrite;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.utility.OpenedClassReader;
import org.jspecify.annotations.Nullable;

/**
 * Finds the methods that do all their work under their object's monitor: they are {@code synchronized}, or have
 * {@code synchronized (this)} blocks and no code outside them that could wait for another thread. Such a method behaves
 * the same if the monitor is acquired slightly earlier.
 */
final class ExclusiveMethods extends ClassVisitor {
    private final String owner;
    private final Map<String, MonitorBlocks> methods = new HashMap<>();
    private final Set<String> withModifier = new HashSet<>();

    private ExclusiveMethods(String owner) {
        super(OpenedClassReader.ASM_API);
        this.owner = owner;
    }

    /** Returns the candidates that do all their work under their object's monitor, by name and descriptor. */
    static Set<String> of(ClassReader classFile, Set<String> candidates) {
        ExclusiveMethods all = new ExclusiveMethods(classFile.getClassName());
        classFile.accept(all, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
        Set<String> found = new HashSet<>();
        for (String each : candidates) {
            MonitorBlocks blocks = all.methods.get(each);
            if (all.withModifier.contains(each)
                    || blocks != null && blocks.any() && !all.mayWaitOutside(each, new HashSet<>())) {
                found.add(each);
            }
        }
        return found;
    }

    @Override
    public @Nullable MethodVisitor visitMethod(
            int access, String name, String descriptor, @Nullable String signature, String @Nullable [] exceptions) {
        boolean isStatic = (access & Opcodes.ACC_STATIC) != 0;
        if ((access & Opcodes.ACC_SYNCHRONIZED) != 0) {
            if (!isStatic) {
                withModifier.add(name + descriptor);
            }
            return null;
        }
        boolean isOverridable = !isStatic && (access & (Opcodes.ACC_PRIVATE | Opcodes.ACC_FINAL)) == 0;
        MonitorBlocks blocks = new MonitorBlocks(owner, isStatic, isOverridable);
        methods.put(name + descriptor, blocks);
        return blocks;
    }

    /**
     * Returns whether a method, or any method of the same class that it calls, may wait outside a monitor block.
     * {@code callers} holds the current call chain, to detect recursion.
     */
    private boolean mayWaitOutside(String method, Set<String> callers) {
        MonitorBlocks blocks = methods.get(method);
        if (blocks == null || blocks.mayWaitOutside() || !callers.add(method)) {
            return true;
        }
        for (String each : blocks.calledOutside()) {
            MonitorBlocks called = methods.get(each);
            if (called == null || called.any() || called.isOverridable() || mayWaitOutside(each, callers)) {
                return true;
            }
        }
        callers.remove(method);
        return false;
    }
}
