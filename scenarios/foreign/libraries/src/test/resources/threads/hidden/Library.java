package org.library;

import java.util.*;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

public class Library {
    public static Consumer<Integer> composed(AtomicInteger count) {
        Consumer<Integer> adding = count::addAndGet;
        return adding.andThen(each -> {});
    }

    public static void incrementAll(List<AtomicInteger> counters) {
        counters.forEach(AtomicInteger::incrementAndGet);
    }
}
