package dev.reknit.jdbc.woven;

import dev.reknit.Checkpointed;
import dev.reknit.Ephemeral;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.jdbc.Wallet;
import java.util.ArrayList;
import java.util.List;

/** Has a part that caches a value of another part. */
@Checkpointed
public class DerivedWallet implements Wallet {
    @Key
    private final String key;

    private Entries entries = new Entries();

    static final class Entries {
        final List<Long> amounts = new ArrayList<>();

        @Ephemeral
        Integer size;
    }

    public DerivedWallet(String key) {
        this.key = key;
    }

    @Override
    @Journaled
    public long add(long amount) {
        addUnjournaled(amount);
        return size();
    }

    @Override
    public void addUnjournaled(long amount) {
        entries.amounts.add(amount);
        entries.size = null;
    }

    @Override
    public List<Long> amounts() {
        return List.copyOf(entries.amounts);
    }

    @Override
    public int size() {
        if (entries.size == null) {
            entries.size = entries.amounts.size();
        }
        return entries.size;
    }
}
