package com.acme.everyday;

import java.util.List;
import java.util.concurrent.ExecutorService;

/** The operations on the meters. */
final class MeterUses extends Uses<Meters> {
    MeterUses(ExecutorService pool) {
        super("Meters meters = new Meters(pool);", () -> new Meters(pool));
        journaled("meters.add(%a);", (meters, a, b) -> meters.add(a));
        journaled("meters.note(%a);", (meters, a, b) -> meters.note(a));
        journaled("meters.spread(%a);", (meters, a, b) -> meters.spread(a));
        journaled(
                "meters.count(List.of(%s, %t, %t));",
                (meters, a, b) -> {
                    meters.count(List.of(word(a), word(b), word(b)));
                });
        journaled("meters.meet(%a);", (meters, a, b) -> meters.meet(a));
        other("meters.tick();", (meters, a, b) -> meters.tick());
        other("meters.parts()[%a % 4] = %b;", (meters, a, b) -> meters.parts()[a % 4] = b);
        other("pool.submit(() -> meters.parts()[0]++).get();", (meters, a, b) -> {
            var unused = pool.submit(() -> meters.parts()[0]++).get();
        });
        other(
                "var read = meters.sum().get() + meters.parts().clone()[%a % 4];",
                (meters, a, b) -> {
                    long unused = meters.sum().get() + meters.parts().clone()[a % 4];
                });
        other("meters.sum().addAndGet(%b);", (meters, a, b) -> meters.sum().addAndGet(b));
    }
}
