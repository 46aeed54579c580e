package org.listed;

import java.util.function.IntSupplier;

/** Has metadata only because the resource reknit.classes names it. */
public final class Listed implements IntSupplier {
    private int count;

    public static IntSupplier create() {
        return new Listed();
    }

    @Override
    public int getAsInt() {
        return ++count;
    }
}
