package dev.reknit.weaver.rewrite;

import net.bytebuddy.jar.asm.Opcodes;

/**
 * Generates the state tier of an {@code @Atomic} method, which commits or rolls back all changes of a call.
 * {@link dev.reknit.runtime.durable.AtomicGate} shows the equivalent Java code.
 */
final class AtomicWrapper extends StateWrapper {
    private static final String OPEN = "(Ljava/lang/Object;[Ljava/lang/Object;)L" + Names.ATOMIC_CALL + ";";

    AtomicWrapper(Emitter emit) {
        super(emit, Names.ATOMIC_CALL);
    }

    @Override
    void open(boolean logs) {
        if (emit.hasObjects()) {
            emit.loadParameterArray();
        } else {
            code.visitInsn(Opcodes.ACONST_NULL);
        }
        emit.callRuntime(Names.ATOMIC_GATE, "open", OPEN);
    }

    @Override
    void succeeded(int result) {
        loadOpened();
        emit.loadBoxedResult(result);
        emit.callRuntime(type, "succeeded", "(Ljava/lang/Object;)V");
    }
}
