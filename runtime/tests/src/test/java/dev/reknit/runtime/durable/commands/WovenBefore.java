package dev.reknit.runtime.durable.commands;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.runtime.durable.DurableGate;
import dev.reknit.runtime.encoding.types.Saveable;
import dev.reknit.runtime.encoding.types.StateReader;
import dev.reknit.runtime.encoding.types.StateWriter;
import dev.reknit.runtime.journal.commands.JournalGate;
import dev.reknit.runtime.journal.commands.JournalGate.JournaledCall;
import java.lang.invoke.MethodHandles;

/**
 * A hand-written durable class without dirty flags or tracking, and with a gate that lists no classes.
 * The build does not weave it.
 */
@Checkpointed(name = "sum")
final class WovenBefore implements Saveable {
    private static final DurableGate DURABLE = DurableGate.create(MethodHandles.lookup(), "");
    private static final JournalGate ADD = JournalGate.create(MethodHandles.lookup(), "add", "(I)V");
    private static final String reknit$state = "sum\n~value J";

    long value;

    WovenBefore() {
        DURABLE.constructed(this);
    }

    @Journaled
    void add(int amount) {
        JournaledCall call = ADD.open(this);
        StateWriter arguments = call.arguments();
        if (arguments != null) {
            arguments.putInt(amount);
            call.written();
        }
        value += amount;
        call.succeeded(null);
    }

    @Override
    public void reknit$saveFinal(StateWriter to) {}

    @Override
    public void reknit$save(StateWriter to) {
        to.putLong(value);
    }

    @Override
    public void reknit$load(StateReader from) {
        value = from.takeLong();
    }

    @Override
    public void reknit$refill(StateReader from) {}
}
