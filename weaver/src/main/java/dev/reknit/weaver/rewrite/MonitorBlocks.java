package dev.reknit.weaver.rewrite;

import dev.reknit.weaver.check.HarmlessCalls;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import net.bytebuddy.jar.asm.Handle;
import net.bytebuddy.jar.asm.Label;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.utility.OpenedClassReader;
import org.jspecify.annotations.Nullable;

/**
 * Finds the {@code synchronized (this)} blocks of a method. Compilers cover each block with a handler that releases the
 * monitor. Any code covered by the handler whose range starts right after {@code monitorenter} is therefore inside the
 * block, wherever the compiler placed it.
 *
 * <p>The visitor also notes what the code outside the blocks does: whether it may wait for another thread, and which
 * methods of its own class it calls.
 */
final class MonitorBlocks extends MethodVisitor {
    private static final int THIS = 0;

    private final String owner;
    private final boolean isOverridable;
    private final List<Range> ranges = new ArrayList<>();
    /** The handlers that release the monitor of {@code this}. */
    private final Set<Label> handlers = new HashSet<>();

    private final Set<Label> visitedLabels = new HashSet<>();

    /** The local variables that hold {@code this}. */
    private final Set<Integer> localsWithThis = new HashSet<>();

    private final Set<String> calledOutside = new LinkedHashSet<>();

    /** How many values on top of the stack are known to be {@code this}. */
    private int thisOnStack;

    private boolean hasJustLockedThis;
    /** The number of {@code synchronized (this)} blocks that enclose the current instruction. */
    private int depth;

    private boolean hasBlock;
    private boolean mayWaitOutside;

    /** The code that a catch-all handler covers. */
    private record Range(Label start, Label end, Label handler) {}

    MonitorBlocks(String owner, boolean isStatic, boolean isOverridable) {
        super(OpenedClassReader.ASM_API);
        this.owner = owner;
        this.isOverridable = isOverridable;
        if (!isStatic) {
            localsWithThis.add(THIS);
        }
    }

    /** Whether a subclass may override the method. */
    boolean isOverridable() {
        return isOverridable;
    }

    /** Returns whether the method has any {@code synchronized (this)} block. */
    boolean any() {
        return hasBlock;
    }

    /** Whether code outside the blocks may wait for another thread, not counting calls to methods of the same class. */
    boolean mayWaitOutside() {
        return mayWaitOutside;
    }

    /** Returns the methods of the same class that are called outside the blocks, by name and descriptor. */
    Set<String> calledOutside() {
        return calledOutside;
    }

    @Override
    public void visitTryCatchBlock(Label start, Label end, Label handler, @Nullable String type) {
        if (type == null) {
            ranges.add(new Range(start, end, handler));
        }
    }

    @Override
    public void visitLabel(Label label) {
        visitedLabels.add(label);
        if (hasJustLockedThis) {
            registerBlockStartingAt(label);
        }
        hasJustLockedThis = false;
        updateDepth(label);
    }

    private void registerBlockStartingAt(Label label) {
        for (Range each : ranges) {
            if (each.start == label) {
                handlers.add(each.handler);
                hasBlock = true;
            }
        }
    }

    private void updateDepth(Label label) {
        for (Range each : ranges) {
            if (handlers.contains(each.handler)) {
                depth += each.start == label ? 1 : 0;
                depth -= each.end == label ? 1 : 0;
            }
        }
    }

    @Override
    public void visitVarInsn(int opcode, int local) {
        if (opcode == Opcodes.ALOAD) {
            thisOnStack = localsWithThis.contains(local) ? thisOnStack + 1 : 0;
        } else if (opcode == Opcodes.ASTORE && thisOnStack > 0) {
            localsWithThis.add(local);
            thisOnStack--;
        } else {
            localsWithThis.remove(local);
            thisOnStack = 0;
        }
    }

    @Override
    public void visitInsn(int opcode) {
        if (opcode == Opcodes.MONITORENTER) {
            hasJustLockedThis = thisOnStack > 0;
            mayWaitOutside |= !hasJustLockedThis && depth == 0;
        }
        thisOnStack = opcode == Opcodes.DUP && thisOnStack > 0 ? thisOnStack + 1 : 0;
    }

    @Override
    public void visitJumpInsn(int opcode, Label target) {
        thisOnStack = 0;
        // A backward jump may be a loop that waits for something.
        mayWaitOutside |= depth == 0 && visitedLabels.contains(target);
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        thisOnStack = 0;
        if (depth != 0) {
            return;
        }
        if (owner.equals(this.owner) && !name.equals("<init>")) {
            calledOutside.add(name + descriptor);
        } else if (!HarmlessCalls.include(owner, name)) {
            mayWaitOutside = true;
        }
    }

    @Override
    public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
        thisOnStack = 0;
    }

    @Override
    public void visitLdcInsn(Object value) {
        thisOnStack = 0;
    }

    @Override
    public void visitTypeInsn(int opcode, String type) {
        thisOnStack = 0;
    }

    @Override
    public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
        thisOnStack = 0;
    }
}
