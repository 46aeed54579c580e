package dev.reknit.benchmarks.site;

/** A method as a user would write it, which guards its {@link Work} with one contender. */
public abstract class Site {
    /** The body of the method. */
    protected final Work work;

    /** Creates a site. */
    protected Site(Work work) {
        this.work = work;
    }

    /** The method that is measured. */
    public abstract String get(String key);
}
