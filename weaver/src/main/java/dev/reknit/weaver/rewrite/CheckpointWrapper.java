package dev.reknit.weaver.rewrite;

import net.bytebuddy.jar.asm.Opcodes;

/**
 * Generates the state tier of a checkpointed method, which rolls the state back if the call fails.
 * {@link dev.reknit.runtime.state.CheckpointGate} shows the equivalent Java code.
 */
final class CheckpointWrapper extends StateWrapper {
    private static final String OPEN = "(Ljava/lang/Object;[Ljava/lang/Object;)L" + Names.SCOPE + ";";

    private final boolean arguments;
    private final boolean testsResult;
    private final boolean handsOut;

    /**
     * Creates the wrapper for a method.
     *
     * @param arguments whether the arguments are part of the state
     * @param testsResult whether a policy may reject the result
     * @param handsOut whether the result may be an object within durable state
     */
    CheckpointWrapper(Emitter emit, boolean arguments, boolean testsResult, boolean handsOut) {
        super(emit, Names.SCOPE);
        this.arguments = arguments;
        this.testsResult = testsResult;
        this.handsOut = handsOut;
    }

    @Override
    void open(boolean logs) {
        if (arguments || (!logs && emit.hasObjects())) {
            emit.loadParameterArray();
        } else {
            code.visitInsn(Opcodes.ACONST_NULL);
        }
        emit.callRuntime(Names.CHECKPOINT_GATE, "open", OPEN);
    }

    @Override
    void succeeded(int result) {
        if (handsOut) {
            loadOpened();
            emit.loadBoxedResult(result);
            emit.callRuntime(type, "returning", "(Ljava/lang/Object;)V");
        }
        loadOpened();
        if (testsResult) {
            emit.loadBoxedResult(result);
        }
        emit.callRuntime(type, "succeeded", testsResult ? "(Ljava/lang/Object;)V" : "()V");
    }
}
