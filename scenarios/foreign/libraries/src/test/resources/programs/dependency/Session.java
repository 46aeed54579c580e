package org.shelves;

/** A library's resource, which the objects that it has loaded refer to. */
public class Session implements AutoCloseable {
    private final transient int[] statistics = {0};
    private int loads;

    public Lazy lazy() {
        return new Lazy(this);
    }

    public void count() {
        statistics[0]++;
    }

    @Override
    public void close() {}

    @Override
    public String toString() {
        return loads + " loads, " + statistics[0] + " counted";
    }

    public static class Lazy {
        private final transient Session session;

        Lazy(Session session) {
            this.session = session;
        }

        public void load() {
            session.loads++;
        }
    }
}
