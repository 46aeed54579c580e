package dev.reknit.jdbc.shared;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Checks committed calls for serializability, from nothing but the values that they have seen. Each value names its
 * writer, so the calls form a graph of write-write, write-read and read-write dependencies. They are serializable if
 * each value stems from a committed call, and that graph has no cycle (Adya, Liskov and O'Neil, "Generalized Isolation
 * Level Definitions", ICDE 2000).
 */
final class History {
    /** The state of a register after a call; the call 0 stands for the initial state. */
    record Version(int register, int writer) {}

    /** A committed call, with the versions that it has read and those that it has overwritten. */
    record Call(int number, List<Version> read, List<Version> overwritten) {}

    private History() {}

    /** Returns the anomalies of a history; none if it is serializable. */
    static List<String> anomalies(Collection<Call> calls) {
        List<String> found = new ArrayList<>();
        Set<Version> written = new HashSet<>();
        Map<Version, Integer> overwriters = new HashMap<>();
        Map<Integer, Set<Integer>> successors = new HashMap<>(Map.of(0, new HashSet<>()));
        for (Call call : calls) {
            successors.put(call.number, new HashSet<>());
            for (Version each : call.overwritten) {
                written.add(new Version(each.register, call.number));
                if (overwriters.put(each, call.number) != null) {
                    found.add("two calls have overwritten " + each);
                }
            }
        }
        for (Call call : calls) {
            List<Version> seen = new ArrayList<>(call.read);
            seen.addAll(call.overwritten);
            for (Version each : seen) {
                if (each.writer != 0 && !written.contains(each)) {
                    found.add("call " + call.number + " has seen the uncommitted " + each);
                    continue;
                }
                successors.get(each.writer).add(call.number);
                if (overwriters.containsKey(each)) {
                    successors.get(call.number).add(overwriters.get(each));
                }
            }
        }
        Set<Integer> unordered = withoutSerialOrder(successors);
        if (!unordered.isEmpty()) {
            found.add(unordered.size() + " calls are on or behind a cycle, from call "
                    + unordered.iterator().next());
        }
        return found;
    }

    /** Removes calls without predecessors for as long as there are any, and returns the rest. */
    private static Set<Integer> withoutSerialOrder(Map<Integer, Set<Integer>> successors) {
        Map<Integer, Integer> predecessors = new HashMap<>();
        successors.forEach((call, later) -> {
            later.remove(call);
            later.forEach(each -> predecessors.merge(each, 1, Integer::sum));
        });
        Deque<Integer> ready = new ArrayDeque<>(successors.keySet());
        ready.removeAll(predecessors.keySet());
        while (!ready.isEmpty()) {
            for (int each : successors.get(ready.remove())) {
                if (predecessors.compute(each, (call, left) -> left == 1 ? null : left - 1) == null) {
                    ready.add(each);
                }
            }
        }
        return new TreeSet<>(predecessors.keySet());
    }
}
