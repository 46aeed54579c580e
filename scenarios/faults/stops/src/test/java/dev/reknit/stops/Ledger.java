package dev.reknit.stops;

import dev.reknit.FaultToleranceException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;

/** Records the calls outside of any store, and derives the lines that the store must have or lack. Thread-safe. */
final class Ledger {
    private final AtomicLong clock = new AtomicLong();
    private final Queue<Write> writes = new ConcurrentLinkedQueue<>();
    private final Map<String, List<Call>> removals = new ConcurrentHashMap<>();

    private record Call(long began, long ended, boolean returned) {}

    private record Write(String line, List<String> keys, Call call) {}

    /** Runs a call that adds a unique line to some objects, and returns whether it has returned. */
    boolean write(Consumer<String> call, String... keys) {
        String line = "line " + clock.incrementAndGet();
        Call made = make(() -> call.accept(line));
        writes.add(new Write(line, List.of(keys), made));
        return made.returned;
    }

    boolean remove(String key, Runnable call) {
        Call made = make(call);
        removals.computeIfAbsent(key, any -> new CopyOnWriteArrayList<>()).add(made);
        return made.returned;
    }

    private Call make(Runnable call) {
        long began = clock.incrementAndGet();
        boolean returned = returns(call);
        return new Call(began, clock.incrementAndGet(), returned);
    }

    /** Returns false if a call is rejected. Any other failure ends the test. */
    static boolean returns(Runnable call) {
        try {
            call.run();
            return true;
        } catch (FaultToleranceException | IllegalStateException rejected) {
            return false;
        }
    }

    /** Compares the ledger with the lines that the store has for each key. */
    List<String> violations(Function<String, List<String>> store) {
        Map<String, List<String>> stored = new HashMap<>();
        List<String> violations = new ArrayList<>();
        for (Write each : writes) {
            Set<Integer> countsWithoutRemoval = new HashSet<>();
            for (String key : each.keys) {
                int count = Collections.frequency(stored.computeIfAbsent(key, store), each.line);
                List<Call> ofKey = removals.getOrDefault(key, List.of());
                boolean mayBeRemoved = ofKey.stream().anyMatch(removal -> removal.ended > each.call.began);
                boolean isRemoved =
                        ofKey.stream().anyMatch(removal -> removal.returned && removal.began > each.call.ended);
                if (count > (isRemoved ? 0 : 1) || (count == 0 && each.call.returned && !mayBeRemoved)) {
                    violations.add(key + " has " + count + " of " + each);
                }
                if (!mayBeRemoved) {
                    countsWithoutRemoval.add(count);
                }
            }
            if (countsWithoutRemoval.size() > 1) {
                violations.add("stored in part: " + each);
            }
        }
        return violations;
    }
}
