package dev.reknit.benchmarks.site;

import dev.reknit.Hedge;

/** A hedged method whose first attempt always wins; see {@link dev.reknit.benchmarks.OptionBenchmark}. */
public final class HedgeSites {
    private HedgeSites() {}

    public static final class Reknit extends Site {
        public Reknit(Work work) {
            super(work);
        }

        @Override
        @Hedge
        public String get(String key) {
            return work.get(key);
        }
    }
}
