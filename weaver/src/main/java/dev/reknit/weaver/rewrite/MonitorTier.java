package dev.reknit.weaver.rewrite;

/**
 * Generates the wrapper around the state tier of a method that does all its work under its object's monitor. Callers
 * may hold that monitor too, so it is acquired first; then no caller holding it ever has to wait for a half-finished
 * call. The equivalent Java code is:
 *
 * <pre>{@code
 * GATE.approach(this);                      // throws if waiting would deadlock
 * R result = reknit$locked$take(seat);      // synchronized; opens the scope and calls the body
 * GATE.awaitSafe();                         // if journaled: waits for the fsync, without the monitor
 * return result;
 * }</pre>
 */
final class MonitorTier {
    private MonitorTier() {}

    static void write(Emitter emit, String owner, Constant gate, boolean isJournaled, String locked) {
        gate.load(emit.code(), owner);
        emit.loadSelf();
        emit.callRuntime(isJournaled ? Names.JOURNAL_GATE : Names.CHECKPOINT_GATE, "approach", "(Ljava/lang/Object;)V");
        emit.callWithParameters(locked);
        int result = emit.local(2);
        emit.storeResult(result);
        if (isJournaled) {
            gate.load(emit.code(), owner);
            emit.callRuntime(Names.JOURNAL_GATE, "awaitSafe", "()V");
        }
        emit.returnResult(result);
    }
}
