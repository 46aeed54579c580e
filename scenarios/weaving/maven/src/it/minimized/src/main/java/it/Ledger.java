package it;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.runtime.durable.Outbox;
import java.util.LinkedHashMap;
import java.util.Map;

@Checkpointed
class Ledger {
    private final Map<String, Integer> counts = new LinkedHashMap<>();
    private final Outbox<String> mails = new Outbox<>(mail -> {});

    @Journaled
    int add() {
        mails.add("added");
        return counts.merge("runs", 1, Integer::sum);
    }

    int runs() {
        return counts.getOrDefault("runs", 0);
    }
}
