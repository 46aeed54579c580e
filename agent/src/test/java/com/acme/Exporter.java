package com.acme;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Observer;
import java.util.concurrent.CountDownLatch;

/** Observes the application. */
public class Exporter implements Observer {
    static final CountDownLatch BEGUN = new CountDownLatch(1);

    @Override
    public void observe(Environment system) {
        BEGUN.countDown();
    }
}
