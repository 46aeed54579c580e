package dev.reknit.weaver.rewrite;

import java.util.List;
import net.bytebuddy.jar.asm.Label;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import org.jspecify.annotations.Nullable;

/**
 * Generates the state tier around a call of the body. It opens a gate, and reports the call's outcome to the object
 * that the gate returns. Subclasses such as {@link CheckpointWrapper} and {@link JournalWrapper} choose the gate and
 * what is passed to it.
 */
abstract class StateWrapper {
    final Emitter emit;
    final MethodVisitor code;

    /** The internal name of the type that opening the gate returns. */
    final String type;

    /** The local variable that holds the object that opening the gate returned. */
    final int opened;

    StateWrapper(Emitter emit, String type) {
        this.emit = emit;
        this.code = emit.code();
        this.type = type;
        this.opened = emit.local(1);
    }

    /**
     * Generates the call that opens the gate; the gate and the receiver are already on the stack. {@code logs} is true
     * if the method has a variant of its body that writes an undo log.
     */
    abstract void open(boolean logs);

    /**
     * Generates the code that runs between opening the gate and calling the body. If that code throws, the call fails.
     */
    void begin() {}

    /** Generates the code that reports a normal return. {@code result} is the local variable that holds the result. */
    abstract void succeeded(int result);

    /**
     * Generates the tier for one method. The handler does not cover {@code succeeded}, so a call has only one outcome.
     *
     * <pre>{@code
     * opened = gate.open(this);
     * try {
     *     begin();
     *     log = opened.log();
     *     result = log != null ? scoped(log, arguments) : inner(arguments);
     * } catch (Throwable failure) {   // stored in the variable of the result
     *     opened.failed(failure);
     *     throw failure;
     * }
     * succeeded(result);
     * return result;
     * }</pre>
     *
     * @param scoped the body that writes an undo log, called instead of the plain body when there is a log; null if
     *     there is none
     */
    final void write(String owner, Constant gate, String inner, @Nullable LoggingBody scoped) {
        int log = scoped == null ? -1 : emit.local(1);
        int result = emit.local(2);
        Label tryStart = new Label();
        Label plainCall = new Label();
        Label afterLoggingCall = new Label();
        Label afterPlainCall = new Label();
        Label handler = new Label();
        // Each of the two calls is followed by its own return, which the protected ranges leave out.
        if (scoped != null) {
            emit.protect(tryStart, afterLoggingCall, handler);
        }
        emit.protect(scoped == null ? tryStart : plainCall, afterPlainCall, handler);

        gate.load(code, owner);
        emit.loadSelf();
        open(scoped != null);
        code.visitVarInsn(Opcodes.ASTORE, opened);
        code.visitLabel(tryStart);
        begin();
        if (scoped != null) {
            loadOpened();
            emit.callRuntime(type, "log", "()L" + Names.UNDO_LOG + ";");
            code.visitVarInsn(Opcodes.ASTORE, log);
            code.visitVarInsn(Opcodes.ALOAD, log);
            code.visitJumpInsn(Opcodes.IFNULL, plainCall);
            emit.callWithLog(scoped, log);
            code.visitLabel(afterLoggingCall);
            reportSuccessAndReturn(result);
            code.visitLabel(plainCall);
            emit.frame(List.of(type, Names.UNDO_LOG));
        }
        emit.callWithParameters(inner);
        code.visitLabel(afterPlainCall);
        reportSuccessAndReturn(result);

        code.visitLabel(handler);
        emit.frame(List.of(type), Names.THROWABLE);
        code.visitVarInsn(Opcodes.ASTORE, result);
        loadOpened();
        code.visitVarInsn(Opcodes.ALOAD, result);
        emit.callRuntime(type, "failed", "(Ljava/lang/Throwable;)V");
        code.visitVarInsn(Opcodes.ALOAD, result);
        code.visitInsn(Opcodes.ATHROW);
    }

    private void reportSuccessAndReturn(int result) {
        emit.storeResult(result);
        succeeded(result);
        emit.returnResult(result);
    }

    final void loadOpened() {
        code.visitVarInsn(Opcodes.ALOAD, opened);
    }
}
