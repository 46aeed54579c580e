package dev.reknit.runtime.circuitbreaker;

import dev.reknit.BreakerState;
import dev.reknit.runtime.Managed;
import dev.reknit.runtime.circuitbreaker.CircuitBreakers.Control;

/** The JMX bean of a breaker. */
record BreakerBean(Control control) implements Managed, CircuitBreakerMXBean {
    @Override
    public String beanType() {
        return "CircuitBreaker";
    }

    @Override
    public Class<?> beanInterface() {
        return CircuitBreakerMXBean.class;
    }

    @Override
    public int getWindowCalls() {
        return control.view().calls();
    }

    @Override
    public int getWindowFailures() {
        return control.view().failedCalls();
    }

    @Override
    public String getState() {
        return control.state().name();
    }

    @Override
    public long getFailures() {
        return control.counters().failures();
    }

    @Override
    public long getSlowCalls() {
        return control.counters().slow();
    }

    @Override
    public long getRejected() {
        return control.counters().rejected();
    }

    @Override
    public long getOpened() {
        return control.counters().opened();
    }

    @Override
    public long getOpenMillis() {
        return control.timeIn(BreakerState.OPEN).toMillis();
    }

    @Override
    public void forceOpen() {
        control.forceOpen();
    }

    @Override
    public void forceClosed() {
        control.forceClosed();
    }

    @Override
    public void disable() {
        control.disable();
    }

    @Override
    public void reset() {
        control.reset();
    }
}
