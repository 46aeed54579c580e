package dev.reknit.jdbc.shared;

import dev.reknit.jdbc.shared.Registers.Part;
import java.util.Map;

/** A durable object whose parts are registers that can move to another one. */
public interface Parcels {
    /** Runs tasks as atomic calls. */
    interface Calls {
        void atomically(Runnable task);

        void with(Part argument, Runnable task);
    }

    Map<Integer, Part> parcels();

    /** Adds parcels with the numbers from the first to the one before the last. */
    void open(int from, int to);

    /** Runs a task as a journaled call. */
    void change(Runnable task);

    /** Returns the number of parcels in an index that each recovery fills. */
    int indexed();
}
