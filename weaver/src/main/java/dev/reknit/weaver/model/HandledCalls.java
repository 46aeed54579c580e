package dev.reknit.weaver.model;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import net.bytebuddy.jar.asm.Label;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.utility.OpenedClassReader;
import org.jspecify.annotations.Nullable;

/**
 * Collects the names of the methods called inside a try block whose handler catches errors, including {@code finally}.
 */
public final class HandledCalls extends MethodVisitor {
    private final Map<Label, Integer> edges = new HashMap<>();
    private final Set<String> names;
    private int depth;

    /** Creates a visitor that adds the names to a set. */
    public HandledCalls(@Nullable MethodVisitor next, Set<String> names) {
        super(OpenedClassReader.ASM_API, next);
        this.names = names;
    }

    /** Returns whether a handler sees every error. Its type is null for a {@code finally} block or a monitor. */
    public static boolean catchesErrors(@Nullable String type) {
        return type == null || type.equals("java/lang/Throwable") || type.equals("java/lang/Error");
    }

    @Override
    public void visitTryCatchBlock(Label start, Label end, Label handler, @Nullable String type) {
        if (catchesErrors(type)) {
            edges.put(start, edges.getOrDefault(start, 0) + 1);
            edges.put(end, edges.getOrDefault(end, 0) - 1);
        }
        super.visitTryCatchBlock(start, end, handler, type);
    }

    @Override
    public void visitLabel(Label label) {
        depth += edges.getOrDefault(label, 0);
        super.visitLabel(label);
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        if (depth > 0) {
            names.add(name);
        }
        super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
    }
}
