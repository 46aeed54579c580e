package com.acme;

import dev.reknit.*;
import java.util.*;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;
import org.created.Created;
import org.listed.Listed;
import org.other.Tally;
import org.strange.Strangers;

/** Changes state in a checkpointed call that fails. */
public class Rollbacks {
    private final Tally tally = new Tally();
    private final Tally subclass = Tally.doubling();
    private final Tally.Empty empty = new Tally.Empty();
    private final Random random = new Random(1);
    private final Date date = new Date(5);
    private final AtomicLong atomic = new AtomicLong();
    private final Map<String, Integer> map = new LinkedHashMap<>();
    private final List<IntSupplier> elements = new ArrayList<>();
    private IntSupplier counter;

    public Object run(String name) {
        counter = name.equals("unregistered") ? Strangers.counter() : Listed.create();
        elements.add(name.equals("element") ? Strangers.counter() : new Created());
        String outcome = Calls.outcome(this::change);
        int counts = counter.getAsInt() * elements.get(0).getAsInt();
        return List.of(outcome, tally, subclass, random.nextInt(100), date.getTime(), atomic, map, counts);
    }

    @Checkpointed
    Object change() {
        tally.add();
        subclass.add();
        date.setTime(random.nextInt());
        atomic.addAndGet(empty.hashCode());
        map.put("a", counter.getAsInt());
        elements.get(0).getAsInt();
        throw new ArithmeticException();
    }
}
