package com.acme;

import com.google.common.hash.BloomFilter;
import com.google.common.hash.Funnels;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.GregorianCalendar;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TimeZone;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** Has only types that selected replay in release 965233e2, and can be saved now. */
@Checkpointed
public class Replayed {
    private final Calendar due = new GregorianCalendar(TimeZone.getTimeZone("UTC"));
    private final BlockingQueue<String> waiting = new LinkedBlockingQueue<>();
    private final Map<Class<?>, Integer> counts = new HashMap<>();
    private final BloomFilter<CharSequence> seen = BloomFilter.create(Funnels.unencodedCharsFunnel(), 100);

    Replayed() {
        due.setTimeInMillis(0);
    }

    @Journaled
    void add(String name) {
        due.add(Calendar.MILLISECOND, 1);
        waiting.add(name);
        counts.merge(name.getClass(), 1, Integer::sum);
        seen.put(name);
    }

    /** Also has a field that only replay can restore. */
    @Checkpointed
    static class Mixed {
        private final List<Class<?>> waiting = new ArrayList<>();
        private Throwable last;

        @Journaled
        void add(String name) {
            waiting.add(name.getClass());
            last = new IllegalStateException(name);
        }
    }

    public static void main(String[] arguments) {
        Replayed it = new Replayed();
        Mixed mixed = new Mixed();
        System.out.println("recovered " + it.due.getTimeInMillis() + " " + it.waiting + " " + it.counts + " "
                + it.seen.mightContain("b"));
        System.out.println("mixed " + mixed.waiting.size() + " " + (mixed.last == null ? "" : mixed.last.getMessage()));
        for (String each : new String[] {"a", "b"}) {
            it.add(each);
            mixed.add(each);
        }
        Runtime.getRuntime().halt(0);
    }
}
