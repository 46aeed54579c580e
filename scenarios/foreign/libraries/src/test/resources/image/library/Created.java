package org.created;

import java.util.function.IntSupplier;

/** Has metadata only because a checkpointed class calls its constructor. */
public final class Created implements IntSupplier {
    private int count;

    @Override
    public int getAsInt() {
        return ++count;
    }
}
