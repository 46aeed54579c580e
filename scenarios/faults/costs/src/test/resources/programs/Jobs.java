package com.acme;

import dev.reknit.*;
import java.util.*;
import java.util.function.*;
import org.library.*;
import org.quartz.*;
import org.quartz.simpl.RAMJobStore;
import org.quartz.spi.OperableTrigger;

/** Replaces one trigger in Quartz's store. */
@OwnsState
public class Jobs {
    private final RAMJobStore store = new RAMJobStore();

    @Checkpointed
    void schedule(int from, int to) {
        try {
            for (int i = from; i < to; i++) {
                JobDetail job = JobBuilder.newJob(Job.class).withIdentity("job" + i).storeDurably().build();
                var trigger = (OperableTrigger)
                        TriggerBuilder.newTrigger().withIdentity("trigger" + i).forJob(job).startAt(new Date(i)).build();
                trigger.computeFirstFireTime(null);
                store.storeJob(job, true);
                store.storeTrigger(trigger, true);
            }
        } catch (JobPersistenceException failure) {
            throw new IllegalStateException(failure);
        }
    }

    public static IntConsumer workload(int size) {
        Jobs jobs = new Jobs();
        jobs.schedule(0, size);
        return step -> jobs.schedule(step % size, step % size + 1);
    }
}
