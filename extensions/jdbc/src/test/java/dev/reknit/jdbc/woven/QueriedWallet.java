package dev.reknit.jdbc.woven;

import dev.reknit.Checkpointed;
import dev.reknit.JournalMode;
import java.util.List;

/** Declares that its query changes nothing. */
@Checkpointed(journal = JournalMode.EFFECTS)
public class QueriedWallet extends EffectWallet {
    public QueriedWallet(String key) {
        super(key);
    }

    @Override
    @Checkpointed(readOnly = true)
    public List<Long> amounts() {
        return super.amounts();
    }
}
