package com.acme;

import dev.reknit.*;
import java.util.*;
import java.util.function.*;
import org.library.*;

/** A loop over the getters of objects outside the state. */
public class Beans {
    private long total;

    @Checkpointed
    void add(List<Bean> beans) {
        for (Bean each : beans) total += each.getCount() * each.getCents();
    }

    public static IntConsumer workload(int size) {
        Beans sums = new Beans();
        List<Bean> beans = Bean.list(size);
        return step -> sums.add(beans);
    }
}
