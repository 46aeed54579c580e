package dev.reknit.jdbc.woven;

import dev.reknit.Checkpointed;
import dev.reknit.JournalMode;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.jdbc.Wallet;
import java.util.ArrayList;
import java.util.List;

/** Logs its calls as commands. */
@Checkpointed(journal = JournalMode.CALLS)
public class CommandWallet implements Wallet {
    @Key
    private final String key;

    private final List<Long> amounts = new ArrayList<>();
    private long sum;
    private int size;

    public CommandWallet(String key) {
        this.key = key;
    }

    @Override
    @Journaled
    public long add(long amount) {
        amounts.add(amount);
        size++;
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
}
