package com.acme.shop;

import dev.reknit.Key;
import dev.reknit.Retry;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.workflow.Workflows;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

@RestController
public class Orders {
    private final ObservationRegistry observations;
    private final AtomicBoolean isFirstCharge = new AtomicBoolean(true);

    Orders(ObservationRegistry observations) {
        this.observations = observations;
    }

    @GetMapping("/order")
    void order() {
        Workflows.start(() -> place("A"));
    }

    @GetMapping("/approve")
    void approve() {
        Workflows.send("order", "A", "approval", "ann");
    }

    @Workflow(name = "order")
    void place(@Key String order) throws IOException {
        reserve();
        charge();
        Workflows.receive("approval", String.class, Duration.ofDays(1));
        Workflows.startChild(() -> ship()).await();
    }

    @Step
    void reserve() {
        Observation.createNotStarted("warehouse", observations).observe(() -> {});
    }

    /** In the first process, the first attempt fails, and the second waits to be killed. */
    @Step
    @Retry(delay = 10)
    void charge() throws IOException {
        if (Boolean.getBoolean("first")) {
            if (isFirstCharge.getAndSet(false)) {
                throw new IOException("busy");
            }
            System.out.println("CHARGING");
            new Semaphore(0).acquireUninterruptibly();
        }
    }

    @Workflow(name = "shipment")
    @Step
    void ship() {}
}
