package dev.reknit.runtime.durable.checkpoint;

import com.sun.management.OperatingSystemMXBean;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Box;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.Shelf;
import dev.reknit.runtime.store.Stores;
import java.lang.management.ManagementFactory;

/** A process that fills and saves one durable object, or recovers it, and prints the cost. */
final class LargeUser {
    private static final OperatingSystemMXBean SYSTEM =
            (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();

    private LargeUser() {}

    /** The arguments are the number of entries, and whether they already exist. */
    public static void main(String[] arguments) {
        int entries = Integer.parseInt(arguments[0]);
        boolean there = Boolean.parseBoolean(arguments[1]);
        Shelf shelf = new Shelf("large");
        if (!there) {
            shelf.within(() -> fill(shelf, entries));
            tell("begun");
            Checkpoints.checkpoint(shelf);
            tell("checkpointed");
        } else {
            tell("recovered");
            check(shelf, entries);
        }
        shelf.put("last", entries);
        Checkpoints.checkpoint(shelf);
        tell("changed");
        Stores.of(Environment.system()).close();
    }

    private static void fill(Shelf shelf, int entries) {
        for (int i = 0; i < entries; i++) {
            shelf.things().put(i, new Box(i));
        }
    }

    private static void check(Shelf shelf, int entries) {
        for (int i = 0; i < entries; i++) {
            if (!(shelf.things().get(i) instanceof Box box) || box.count() != i) {
                throw new IllegalStateException(
                        "there is no box " + i + ", but " + shelf.things().get(i));
            }
        }
    }

    /** Prints the memory in use and the CPU time of all threads, which other processes do not affect. */
    private static void tell(String what) {
        long millis = SYSTEM.getProcessCpuTime() / 1_000_000;
        System.gc();
        Runtime heap = Runtime.getRuntime();
        System.out.println(what + " " + millis + " " + (heap.totalMemory() - heap.freeMemory() >> 20));
    }
}
