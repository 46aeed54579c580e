package dev.reknit.weaver.rewrite;

import java.util.List;
import net.bytebuddy.jar.asm.Label;
import net.bytebuddy.jar.asm.Opcodes;

/**
 * Generates the state tier of a journaled method. {@link dev.reknit.runtime.journal.commands.JournalGate} shows the
 * equivalent Java code.
 */
final class JournalWrapper extends StateWrapper {
    private static final String OPEN = "(Ljava/lang/Object;)L" + Names.JOURNALED_CALL + ";";

    private final boolean hasMonitor;

    /**
     * Creates the wrapper. If {@code hasMonitor} is true, the generated code runs while holding the object's monitor,
     * and does not wait until the call is durable; the enclosing tier does that.
     */
    JournalWrapper(Emitter emit, boolean hasMonitor) {
        super(emit, Names.JOURNALED_CALL);
        this.hasMonitor = hasMonitor;
    }

    @Override
    void open(boolean logs) {
        emit.callRuntime(Names.JOURNAL_GATE, hasMonitor ? "openWithMonitor" : "begin", OPEN);
    }

    @Override
    void begin() {
        int writer = emit.local(1);
        Label unwritten = new Label();
        loadOpened();
        emit.callRuntime(type, "arguments", "()L" + Names.STATE_WRITER + ";");
        code.visitVarInsn(Opcodes.ASTORE, writer);
        code.visitVarInsn(Opcodes.ALOAD, writer);
        code.visitJumpInsn(Opcodes.IFNULL, unwritten);
        emit.putParameters(writer);
        loadOpened();
        emit.callRuntime(type, "written", "()V");
        loadOpened();
        emit.callRuntime(type, "isAnswered", "()Z");
        code.visitJumpInsn(Opcodes.IFEQ, unwritten);
        loadOpened();
        emit.callRuntime(type, "answer", "()Ljava/lang/Object;");
        emit.returnUnboxed();
        code.visitLabel(unwritten);
        emit.frame(List.of(type));
    }

    @Override
    void succeeded(int result) {
        loadOpened();
        emit.loadBoxedResult(result);
        emit.callRuntime(type, "succeeded", "(Ljava/lang/Object;)V");
    }
}
