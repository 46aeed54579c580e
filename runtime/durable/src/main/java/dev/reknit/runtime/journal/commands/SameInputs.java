package dev.reknit.runtime.journal.commands;

import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Gives each replica the same time and randomness for one call. For a journaled call, these inputs are the ones
 * recorded in its journal entry. Confined to one thread.
 *
 * @hidden Internal; not part of the API.
 */
public final class SameInputs {
    private final CurrentCall current = CurrentCall.ofThread();
    private final @Nullable Journal enclosingJournal = current.journal();
    private final boolean journaled;
    private final RecordedInputs inputs;

    /** Stays open while one replica executes the call. Closing it restores the thread's previous inputs. */
    public interface Use extends AutoCloseable {
        @Override
        void close();
    }

    /**
     * Captures the inputs of the call that this thread is executing.
     *
     * @param journal the journal of the object; null while the object is being constructed
     */
    public SameInputs(@Nullable Journal journal) {
        RecordedInputs enclosingInputs = CurrentCall.inputsOfThread();
        journaled = journal != null && enclosingJournal == journal;
        if (enclosingInputs == null) {
            inputs = new RecordedInputs(ThreadLocalRandom.current().nextLong());
        } else {
            // Use the inputs of the object's own journaled call, or derive them from another enclosing call.
            inputs = journaled ? enclosingInputs : enclosingInputs.next();
        }
    }

    /** Returns whether the call is written to the object's journal. */
    public boolean isJournaled() {
        return journaled;
    }

    /** Supplies the inputs to the primary, or to a constructor. */
    public Use lead() {
        return current.repeat(enclosingJournal, inputs.again(), /* standby= */ null);
    }

    /**
     * Supplies the inputs to a standby, whose journaled calls are not written to a journal.
     *
     * @param inTransaction whether the primary is in a transaction, where journaled calls have no inputs of their own
     */
    public Use follow(Journal standby, boolean inTransaction) {
        return current.repeat(journaled || inTransaction ? standby : enclosingJournal, inputs.again(), standby);
    }
}
