package dev.reknit.scenarios.durable;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Has the thread-safe collections that are not created with {@code new}. */
@Checkpointed
public class Visitors {
    private final Map<Integer, Integer> visits = Collections.synchronizedMap(new HashMap<>());
    private final Set<Integer> online = ConcurrentHashMap.newKeySet();
    private final Map<Integer, Set<Integer>> byParity = new HashMap<>();

    @Journaled
    public void arrive(int first, int count) {
        for (int id = first; id < first + count; id++) {
            visits.merge(id, 1, Integer::sum);
            online.add(id);
            byParity.computeIfAbsent(id % 2, any -> ConcurrentHashMap.newKeySet())
                    .add(id);
        }
    }

    @Journaled
    public void leave(int id, boolean fails) {
        visits.remove(id);
        online.removeIf(each -> each == id);
        byParity.values().forEach(each -> each.remove(id));
        if (fails) {
            throw new IllegalStateException("refused");
        }
    }

    @Override
    public String toString() {
        return visits.size() + " " + online.size() + " "
                + byParity.values().stream().mapToInt(Set::size).sum();
    }
}
