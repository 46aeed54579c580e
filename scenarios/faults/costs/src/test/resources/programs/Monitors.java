package com.acme;

import dev.reknit.*;
import java.util.*;
import java.util.function.*;
import org.library.*;

/** A synchronized method fails after it has written a synchronized part. */
public class Monitors {
    private final List<Seat> seats = new ArrayList<>();

    static class Seat {
        private int bookings;

        synchronized void book() { bookings++; }
    }

    @Checkpointed
    synchronized void book(int seat) {
        seats.get(seat).book();
        throw new Declined();
    }

    public static IntConsumer workload(int size) {
        Monitors hall = new Monitors();
        for (int i = 0; i < size; i++) hall.seats.add(new Seat());
        return step -> Declined.tolerate(() -> hall.book(step % size));
    }
}
