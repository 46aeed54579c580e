package com.acme;

import java.util.*;
import org.quartz.*;
import org.quartz.impl.matchers.GroupMatcher;
import org.quartz.simpl.RAMJobStore;
import org.quartz.spi.OperableTrigger;

class Quartz {
    static org.quartz.simpl.RAMJobStore create() {
        RAMJobStore store = new RAMJobStore();
        store.initialize(null, (org.quartz.spi.SchedulerSignaler) java.lang.reflect.Proxy.newProxyInstance(
                Quartz.class.getClassLoader(), new Class<?>[] {org.quartz.spi.SchedulerSignaler.class}, (p, m, a) -> null));
        return store;
    }

    static void edit(RAMJobStore store, Random random) {
        int n = random.nextInt(24);
        JobKey job = JobKey.jobKey("job" + n % 12, "group" + n % 3);
        TriggerKey key = TriggerKey.triggerKey("trigger" + n, "group" + n % 3);
        try {
            switch (random.nextInt(8)) {
                case 0 -> store.removeJob(job);
                case 1 -> store.removeTrigger(key);
                case 2 -> store.pauseTrigger(key);
                case 3 -> store.resumeTriggers(GroupMatcher.triggerGroupEquals(key.getGroup()));
                case 4 -> store.pauseJobs(GroupMatcher.jobGroupEquals(job.getGroup()));
                default -> {
                    store.storeJob(JobBuilder.newJob(Job.class).withIdentity(job).usingJobData("n", random.nextInt()).build(), true);
                    var trigger = (OperableTrigger) TriggerBuilder.newTrigger().withIdentity(key).forJob(job)
                            .startAt(new Date(4_000_000_000_000L + random.nextInt(1000))).build();
                    trigger.computeFirstFireTime(null);
                    store.storeTrigger(trigger, true);
                }
            }
        } catch (JobPersistenceException failure) {
            throw new IllegalStateException(failure);
        }
    }

    static String show(RAMJobStore store) {
        try {
            StringBuilder all = new StringBuilder(new TreeSet<>(store.getPausedTriggerGroups()).toString());
            for (JobKey each : new TreeSet<>(store.getJobKeys(GroupMatcher.anyJobGroup()))) {
                all.append(each).append(store.retrieveJob(each).getJobDataMap().get("n"));
                for (OperableTrigger trigger : store.getTriggersForJob(each)) {
                    all.append(trigger.getKey()).append(store.getTriggerState(trigger.getKey()));
                }
            }
            var byTime = RAMJobStore.class.getDeclaredField("timeTriggers");
            byTime.setAccessible(true);
            for (Object each : (Set<?>) byTime.get(store)) {
                all.append(each.hashCode());
            }
            return all + " " + store.getNumberOfTriggers();
        } catch (JobPersistenceException | ReflectiveOperationException failure) {
            throw new IllegalStateException(failure);
        }
    }
}
