package dev.reknit.benchmarks.site;

/** An unguarded method, which measures the cost of the work itself. */
public final class Plain extends Site {
    public Plain(Work work) {
        super(work);
    }

    @Override
    public String get(String key) {
        return work.get(key);
    }
}
