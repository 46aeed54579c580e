package dev.reknit.jdbc.woven;

import com.acme.Turnover;
import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import java.util.List;

@Checkpointed
public class StoredTurnover implements Turnover {
    @Key
    private final String key;

    private long total;

    public StoredTurnover(String key) {
        this.key = key;
    }

    @Override
    @Journaled
    public void addAll(List<Receipt> receipts) {
        for (Receipt each : receipts) {
            total += each.amount();
        }
    }

    @Override
    @Atomic
    public void addAllAtomically(List<Receipt> receipts) {
        addAll(receipts);
    }

    @Override
    @Atomic
    public void addEach(List<Receipt> receipts) {
        for (Receipt each : receipts) {
            add(each);
        }
    }

    @Journaled
    void add(Receipt receipt) {
        total += receipt.amount();
    }

    @Override
    public long total() {
        return total;
    }
}
