package dev.reknit.jdbc.woven;

import dev.reknit.Checkpointed;
import dev.reknit.Ephemeral;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.jdbc.Wallet;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Has transient collections: a lazy cache, and two lists that the constructor creates. */
@Checkpointed
public class CachingWallet implements Wallet {
    @Key
    private final String key;

    private int size;
    private transient Map<String, Integer> cache;

    @Ephemeral
    private final List<Long> allAmounts = new ArrayList<>();

    public CachingWallet(String key) {
        this.key = key;
    }

    @Override
    @Journaled
    public long add(long amount) {
        addUnjournaled(amount);
        return size;
    }

    @Override
    public void addUnjournaled(long amount) {
        size++;
        cache = null;
        allAmounts.add(amount);
    }

    @Override
    public List<Long> amounts() {
        return List.copyOf(allAmounts);
    }

    @Override
    @Checkpointed(readOnly = true)
    public int size() {
        if (cache == null) {
            cache = new HashMap<>();
        }
        return cache.computeIfAbsent("size", any -> size);
    }
}
