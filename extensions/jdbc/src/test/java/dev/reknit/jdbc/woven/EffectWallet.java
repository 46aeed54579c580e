package dev.reknit.jdbc.woven;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.JournalMode;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.jdbc.Wallet;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/** Logs the effects of its calls. */
@Checkpointed(journal = JournalMode.EFFECTS)
public class EffectWallet implements Wallet.Rich {
    @Key
    private final String key;

    private final List<Long> amounts = new ArrayList<>();
    private long sum;
    private int size;
    private EffectWallet linked;
    private transient Long cachedSum;

    public EffectWallet(String key) {
        this.key = key;
    }

    @Override
    @Journaled
    public long add(long amount) {
        amounts.add(amount);
        size++;
        cachedSum = null;
        return sum += amount;
    }

    @Override
    public void addUnjournaled(long amount) {
        amounts.add(amount);
        size++;
        sum += amount;
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public List<Long> amounts() {
        return List.copyOf(amounts);
    }

    @Override
    public long cachedSum() {
        if (cachedSum == null) {
            cachedSum = sum;
        }
        return cachedSum;
    }

    @Override
    @Atomic(lockTimeout = 60)
    public void atomically(Runnable body) {
        body.run();
    }

    @Override
    @Atomic(lockTimeout = 60)
    public void atomicallyWith(Wallet other, Runnable body) {
        body.run();
    }

    @Override
    public long reading(LongSupplier body) {
        return body.getAsLong() + sum;
    }

    @Override
    public void changing(Runnable body) {
        amounts.add(0L);
        size++;
        body.run();
    }

    @Override
    @Journaled
    public void link(Wallet other) {
        linked = (EffectWallet) other;
    }

    @Override
    public Wallet linked() {
        return linked;
    }
}
