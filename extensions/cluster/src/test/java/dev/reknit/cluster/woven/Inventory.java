package dev.reknit.cluster.woven;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.Replicated;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.cluster.Pace;
import dev.reknit.cluster.Stock;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** A plain class. */
@Replicated
@Checkpointed
public class Inventory implements Stock {
    @Key
    private final String name;

    private final Map<String, Integer> stock = new HashMap<>();
    private final List<String> notes = new ArrayList<>();
    private int changes;
    private List<String> list;
    private byte[] bytes;
    private Date kept;
    private final Map<TimeUnit, Set<String>> inAnyOrder = new HashMap<>();

    /** Creates the object with the given key. */
    public Inventory(String name) {
        this.name = name;
    }

    @Override
    @Journaled
    public int put(String article, int amount) {
        changes++;
        return stock.merge(article, amount, Integer::sum);
    }

    @Override
    @Journaled
    public int putAll(String article, List<Long> amounts) {
        return put(article, amounts.stream().mapToInt(Long::intValue).sum());
    }

    @Override
    @Journaled
    public int take(String article, int amount) {
        changes++;
        int left = stock.merge(article, -amount, Integer::sum);
        if (left < 0) {
            throw new IllegalStateException("only " + (left + amount) + " left");
        }
        return left;
    }

    @Override
    public int left(String article) {
        return stock.getOrDefault(article, 0);
    }

    @Override
    public int changes() {
        return changes;
    }

    @Override
    @Journaled
    public List<String> note(String text) {
        notes.add(text);
        return notes;
    }

    @Override
    @Journaled
    public Map<String, Long> moment() {
        return Map.of("millis", System.currentTimeMillis(), "chance", new Random().nextLong());
    }

    @Override
    @Retry(maxRetries = 100, delay = 1, jitter = 0)
    @Timeout(200)
    @Journaled
    public int slowly(String article) {
        changes++;
        Pace.pass();
        return stock.merge(article, 1, Integer::sum);
    }

    /** The caller makes its own copy, after the call was answered. */
    record Late(int changes) {
        Late {
            Pace.linger();
        }
    }

    @Override
    @Retry(maxRetries = 100, delay = 1, jitter = 0)
    @Timeout(200)
    @Journaled
    public Object late() {
        return new Late(++changes);
    }

    @Override
    public void spoil() {
        stock.put("spoiled", 1);
    }

    @Override
    public List<String> notes() {
        return notes;
    }

    @Override
    public List<String> sortedNotes() {
        String[] scratch = new String[notes.size()];
        for (int i = 0; i < scratch.length; i++) {
            scratch[i] = notes.get(i);
        }
        List<String> sorted = new ArrayList<>();
        sorted.addAll(List.of(scratch));
        sorted.sort(null);
        return sorted;
    }

    @Override
    @Journaled
    public void keep(List<String> list, byte[] bytes) {
        this.list = list;
        this.bytes = bytes.clone();
        kept = new Date();
        inAnyOrder.put(TimeUnit.DAYS, Set.of("x", "y", "z"));
        inAnyOrder.put(TimeUnit.HOURS, Set.of());
    }

    @Override
    public List<String> keptList() {
        return list;
    }

    @Override
    public byte[] keptBytes() {
        return bytes;
    }

    @Override
    public void spoilPart(boolean date) {
        if (date) {
            kept.setTime(0);
        } else {
            bytes[0]++;
        }
    }

    @Override
    @Journaled
    public int overflow() {
        changes++;
        return deeper(0);
    }

    private static int deeper(int depth) {
        return depth < 0 ? 0 : deeper(depth + 1) + 1;
    }

    /** Returns the number of bolts in this member's local state. */
    @Override
    public String toString() {
        return String.valueOf(stock.getOrDefault("bolt", 0));
    }
}
