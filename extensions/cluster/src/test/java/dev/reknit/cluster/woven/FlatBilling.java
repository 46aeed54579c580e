package dev.reknit.cluster.woven;

import dev.reknit.Checkpointed;

/** Adds fixed amounts, one of which is in the code of another class. */
@Checkpointed
public class FlatBilling extends Billing {
    /** The fee is in cents. */
    public FlatBilling(String name, int fee) {
        super(name, fee);
    }

    @Override
    long gross(long cents) {
        return cents + fee + Postage.cents();
    }
}
