package com.acme;

import dev.reknit.*;
import java.util.function.IntConsumer;

/** Rolls each step of another program back. */
public class Declining {
    private static final RuntimeException DECLINED = new IllegalStateException();

    @Checkpointed
    void attempt(IntConsumer program, int step) {
        program.accept(step);
        throw DECLINED;
    }

    static IntConsumer of(IntConsumer program, int size) {
        Declining declining = new Declining();
        return step -> {
            try {
                declining.attempt(program, size / 2 + step); // The ends of a linked structure are cheaper.
            } catch (IllegalStateException declined) {
                if (declined != DECLINED || declined.getSuppressed().length > 0) throw declined;
            }
        };
    }

    public static class Jobs {
        public static IntConsumer workload(int size) { return of(com.acme.Jobs.workload(size), size); }
    }

    public static class Exchange {
        public static IntConsumer workload(int size) { return of(com.acme.Exchange.workload(size), size); }
    }

    public static class Routes {
        public static IntConsumer workload(int size) { return of(com.acme.Routes.workload(size), size); }
    }
}
