package dev.reknit.weaver.rewrite;

import dev.reknit.runtime.Admission;
import dev.reknit.runtime.Gate;
import dev.reknit.runtime.Generated;
import dev.reknit.runtime.GuardedMethod;
import dev.reknit.runtime.PolicyChain;
import dev.reknit.runtime.Run;
import dev.reknit.runtime.durable.AtomicGate;
import dev.reknit.runtime.durable.DurableGate;
import dev.reknit.runtime.encoding.types.StateReader;
import dev.reknit.runtime.encoding.types.StateWriter;
import dev.reknit.runtime.journal.commands.JournalGate;
import dev.reknit.runtime.redundancy.RedundantField;
import dev.reknit.runtime.state.CheckpointGate;
import dev.reknit.runtime.state.Scope;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.weaver.model.Marks;
import net.bytebuddy.jar.asm.Type;

/** The names that woven code uses: generated members, and the runtime classes that it calls. */
final class Names {
    static final String GENERATED = Type.getDescriptor(Generated.class);
    static final String GATE = Type.getInternalName(Gate.class);
    static final String POLICY_CHAIN = Type.getInternalName(PolicyChain.class);
    static final String ADMISSION = Type.getInternalName(Admission.class);
    static final String RUN = Type.getInternalName(Run.class);
    static final String CHECKPOINT_GATE = Type.getInternalName(CheckpointGate.class);
    static final String SCOPE = Type.getInternalName(Scope.class);
    static final String UNDO_LOG = Type.getInternalName(UndoLog.class);
    static final String REDUNDANT_FIELD = Type.getInternalName(RedundantField.class);
    static final String JOURNAL_GATE = Type.getInternalName(JournalGate.class);
    static final String JOURNALED_CALL = Type.getInternalName(JournalGate.JournaledCall.class);
    static final String ATOMIC_GATE = Type.getInternalName(AtomicGate.class);
    static final String ATOMIC_CALL = Type.getInternalName(AtomicGate.AtomicCall.class);
    static final String DURABLE_GATE = Type.getInternalName(DurableGate.class);
    static final String STATE_WRITER = Type.getInternalName(StateWriter.class);
    static final String STATE_READER = Type.getInternalName(StateReader.class);
    static final String OBJECT = "java/lang/Object";
    static final String THROWABLE = "java/lang/Throwable";
    static final String DURABLE = Marks.PREFIX + "durable";
    static final String LOOKUP = "java/lang/invoke/MethodHandles$Lookup";

    private Names() {}

    /** Returns the name of the method that the outermost tier calls: the next tier, or the body. */
    static String inner(String method) {
        return GuardedMethod.BODY_PREFIX + method;
    }

    /** Returns the name of the body in a method with two tiers, where the second tier takes the {@link #inner} name. */
    static String innermost(String method) {
        return GuardedMethod.INNERMOST_PREFIX + method;
    }

    /** Returns the name of the {@code synchronized} method that holds the state tier. */
    static String locked(String method) {
        return Marks.PREFIX + "locked$" + method;
    }

    static String gate(int number) {
        return Marks.PREFIX + "gate$" + number;
    }

    static String checkpointGate(int number) {
        return Marks.PREFIX + "checkpoint$" + number;
    }

    static String journalGate(int number) {
        return Marks.PREFIX + "journal$" + number;
    }

    static String atomicGate(int number) {
        return Marks.PREFIX + "atomic$" + number;
    }

    static String redundantField(int number) {
        return Marks.PREFIX + "redundant$" + number;
    }
}
