package dev.reknit.cluster.woven;

import dev.reknit.Checkpointed;
import dev.reknit.Ephemeral;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.Replicated;
import dev.reknit.cluster.Bills;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Has a setting in a final field, so that no stand-in can be constructed. */
@Replicated
@Checkpointed
public class Billing implements Bills {
    @Key
    private final String name;

    @Ephemeral
    final int fee;

    private final Map<Long, Line> lines = new HashMap<>();
    private final List<String> ballast = new ArrayList<>();
    private long billed;

    record Line(long cents, long gross) {}

    /** Has its own name in events. */
    @Checkpointed
    public static class Harmless extends Billing {
        public Harmless(String name, int fee) {
            super(name, fee);
        }
    }

    /** A fee of 1000 or more counts as 2, which makes a harmless difference. */
    public Billing(String name, int fee) {
        this.name = name;
        this.fee = fee;
    }

    long gross(long cents) {
        return cents + cents * (fee < 1000 ? fee : 2) / 100;
    }

    @Override
    @Journaled
    public long bill(long cents) {
        lines.put(cents % 7, new Line(cents, gross(cents)));
        billed += gross(cents);
        if (gross(cents) < 0) {
            throw new IllegalArgumentException("negative");
        }
        return billed;
    }

    @Override
    public long billed() {
        return billed;
    }

    @Override
    @Journaled
    public void inflate() {
        ballast.add("x".repeat(100_000));
    }
}
