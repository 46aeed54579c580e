package com.acme;

import dev.reknit.*;
import java.util.*;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.*;
import org.library.*;

/** A loop over the getters of objects outside the state, beside an atomic that it never uses. */
public class CountedBeans {
    private final AtomicLong requests = new AtomicLong();
    private long total;

    @Checkpointed
    void add(List<Bean> beans) {
        for (Bean each : beans) total += each.getCount() * each.getCents();
    }

    public static IntConsumer workload(int size) {
        CountedBeans sums = new CountedBeans();
        List<Bean> beans = Bean.list(size);
        return step -> sums.add(beans);
    }
}
