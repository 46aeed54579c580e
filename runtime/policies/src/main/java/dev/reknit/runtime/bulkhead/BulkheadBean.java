package dev.reknit.runtime.bulkhead;

import dev.reknit.runtime.Managed;
import java.util.function.LongSupplier;

/** The JMX bean of a bulkhead. */
final class BulkheadBean implements Managed, BulkheadMXBean {
    private volatile BulkheadState permits;

    BulkheadBean(BulkheadState permits) {
        this.permits = permits;
    }

    /** Switches this bean to another bulkhead state, after the scope has changed. */
    void show(BulkheadState current) {
        permits = current;
    }

    /** Returns the source of a gauge. It is no lambda, because linking one would slow down the first call. */
    LongSupplier reading(boolean waiting) {
        return new LongSupplier() {
            @Override
            public long getAsLong() {
                return waiting ? getWaiting() : getRunning();
            }
        };
    }

    @Override
    public String beanType() {
        return "Bulkhead";
    }

    @Override
    public Class<?> beanInterface() {
        return BulkheadMXBean.class;
    }

    @Override
    public int getLimit() {
        return permits.limit();
    }

    @Override
    public int getRunning() {
        return permits.running();
    }

    @Override
    public int getWaiting() {
        return permits.waiting();
    }

    @Override
    public long getAccepted() {
        return permits.acceptedTotal();
    }

    @Override
    public long getRejected() {
        return permits.rejectedTotal();
    }
}
