package dev.reknit.cluster.woven;

import dev.reknit.Checkpointed;

/** Keeps its fee in places that are not part of the saved state. */
public final class Tariffs {
    private static int fee;

    private Tariffs() {}

    @Checkpointed
    public static class InStaticArray extends Billing {
        private static final int[] FEES = {0};

        public InStaticArray(String name, int fee) {
            super(name, 0);
            FEES[0] = fee;
        }

        @Override
        long gross(long cents) {
            return cents + cents * FEES[0] / 100;
        }
    }

    @Checkpointed
    public static class InOtherClass extends Billing {
        public InOtherClass(String name, int fee) {
            super(name, 0);
            Tariffs.fee = fee;
        }

        @Override
        long gross(long cents) {
            return cents + cents * Tariffs.fee / 100;
        }
    }

    @Checkpointed
    public static class InUnsavedField extends Billing {
        private transient int percent;

        public InUnsavedField(String name, int fee) {
            super(name, 0);
            percent = fee;
        }

        @Override
        long gross(long cents) {
            return cents + cents * percent / 100;
        }
    }
}
