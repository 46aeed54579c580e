package dev.reknit.benchmarks;

import dev.reknit.benchmarks.state.Book;
import java.util.Random;

/** Changes the same entries of a map in each operation. */
public abstract class StateMapBenchmark extends StateBenchmark {
    /** The map under test; set by {@link #fill}. */
    @SuppressWarnings("NullAway.Init")
    protected Book book;

    /** The keys to change, drawn at random from the whole map; set by {@link #fill}. */
    @SuppressWarnings("NullAway.Init")
    protected long[] changed;

    final void fill(String by, int entries, int changes) {
        book = Book.of(by, entries);
        changed = new Random(changes)
                .longs(0, entries)
                .distinct()
                .limit(Math.min(changes, entries))
                .toArray();
    }
}
