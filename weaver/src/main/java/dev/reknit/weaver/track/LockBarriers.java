package dev.reknit.weaver.track;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import net.bytebuddy.jar.asm.Label;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.utility.OpenedClassReader;
import org.jspecify.annotations.Nullable;

/**
 * Reports the monitors and locks that a method takes within a scope, so that a rollback can take them again. A release
 * is reported while the lock is still held. Only an exception out of a block is reported just after.
 */
final class LockBarriers extends MethodVisitor {
    private final Barriers.Body body;
    private final UseBarriers barriers;
    private final boolean isSynchronized;

    /** The ranges of the handlers that catch everything, each as its start, its end and the handler. */
    private final List<Label[]> ranges = new ArrayList<>();

    private final Set<Label> visited = new HashSet<>();

    /** The handlers that release a monitor. */
    private final Set<Label> releasing = new HashSet<>();

    private boolean followsEnter;
    private boolean hasUnreportedExit;
    private final Label methodStart = new Label();

    LockBarriers(MethodVisitor next, Barriers.Body body) {
        super(OpenedClassReader.ASM_API, next);
        this.body = body;
        this.barriers = new UseBarriers(next, body.log(), body.locals());
        // A checkpointed method holds its monitor until it has been rolled back.
        this.isSynchronized =
                (body.access() & Opcodes.ACC_SYNCHRONIZED) != 0 && !body.isStatic() && !body.checkpointed();
    }

    boolean takesLocks() {
        return barriers.hasAny();
    }

    @Override
    public void visitCode() {
        super.visitCode();
        if (isSynchronized) {
            super.visitVarInsn(Opcodes.ALOAD, 0);
            barriers.locking(/* hasThis= */ true);
            super.visitLabel(methodStart);
        }
    }

    @Override
    public void visitTryCatchBlock(Label start, Label end, Label handler, @Nullable String type) {
        super.visitTryCatchBlock(start, end, handler, type);
        if (type == null) {
            ranges.add(new Label[] {start, end, handler});
        }
    }

    @Override
    public void visitLabel(Label label) {
        super.visitLabel(label);
        visited.add(label);
        for (int i = 0; followsEnter && i < ranges.size(); i++) {
            if (ranges.get(i)[0].equals(label)) {
                releasing.add(ranges.get(i)[2]);
            }
        }
        followsEnter = false;
    }

    @Override
    public void visitInsn(int opcode) {
        if (opcode == Opcodes.MONITORENTER) {
            super.visitInsn(Opcodes.DUP);
            barriers.locking(!body.isStatic());
            followsEnter = true;
        } else if (opcode == Opcodes.MONITOREXIT && isGuardedByRelease()) {
            super.visitInsn(Opcodes.DUP);
            barriers.unlocking();
        } else if (opcode == Opcodes.MONITOREXIT) {
            hasUnreportedExit = true;
        } else if (opcode == Opcodes.ATHROW && hasUnreportedExit) {
            hasUnreportedExit = false;
            barriers.unlocked();
        } else if (isSynchronized && opcode >= Opcodes.IRETURN && opcode <= Opcodes.RETURN) {
            super.visitVarInsn(Opcodes.ALOAD, 0);
            barriers.unlocking();
        }
        super.visitInsn(opcode);
    }

    /**
     * Returns whether an exception here would reach a later handler that releases the monitor. HotSpot does not compile a
     * method with a call at any other place, and javac's handler, which covers itself, would repeat the call for ever.
     */
    private boolean isGuardedByRelease() {
        for (Label[] each : ranges) {
            if (visited.contains(each[0]) && !visited.contains(each[1])) {
                return releasing.contains(each[2]) && !visited.contains(each[2]);
            }
        }
        return false;
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        if (owner.startsWith("java/util/concurrent/locks/") && descriptor.startsWith("()")) {
            if (name.equals("unlock")) {
                super.visitInsn(Opcodes.DUP);
                barriers.unlocking();
            } else if (name.startsWith("lock") || name.equals("tryLock")) {
                super.visitInsn(Opcodes.DUP);
                barriers.locking(!body.isStatic());
            }
        } else if (owner.startsWith("java/util/concurrent/locks/") && name.equals("tryLock")) {
            beforeTimedLock();
        }
        super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
    }

    /** Reports the lock in the stack {@code lock, time, unit}. */
    private void beforeTimedLock() {
        super.visitInsn(Opcodes.DUP_X2);
        super.visitInsn(Opcodes.POP); // lock, unit, time
        super.visitInsn(Opcodes.DUP2_X2);
        super.visitInsn(Opcodes.POP2); // time, lock, unit
        super.visitInsn(Opcodes.DUP2_X2);
        super.visitInsn(Opcodes.POP); // lock, unit, time, lock
        barriers.locking(!body.isStatic());
        super.visitInsn(Opcodes.DUP2_X1);
        super.visitInsn(Opcodes.POP2);
    }

    /** Adds the handler that reports the release of a synchronized method's monitor by an exception. It comes last. */
    @Override
    public void visitMaxs(int maxStack, int maxLocals) {
        if (isSynchronized) {
            Label handler = new Label();
            super.visitTryCatchBlock(methodStart, handler, handler, null);
            super.visitLabel(handler);
            super.visitFrame(
                    Opcodes.F_NEW, 2, new Object[] {Names.OBJECT, Names.LOG}, 1, new Object[] {"java/lang/Throwable"});
            super.visitVarInsn(Opcodes.ALOAD, 0);
            barriers.unlocking();
            super.visitInsn(Opcodes.ATHROW);
        }
        super.visitMaxs(maxStack, maxLocals);
    }
}
