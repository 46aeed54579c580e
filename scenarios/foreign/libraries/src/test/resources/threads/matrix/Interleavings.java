package org.library;

import dev.reknit.Checkpointed;
import dev.reknit.StateRestoreException;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.durable.Checkpoints;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Runs or recovers the cells of {@code cells.txt}, prints a line for each, and crashes. */
public final class Interleavings {
    /** Keeps objects from being evicted, and thus saved, before the crash. */
    private static final List<Object> retained = new ArrayList<>();

    private static volatile boolean hasEvent;

    public static void main(String[] args) throws Exception {
        Reknit.addListener(event -> {
            if (event.eventCode().name().matches("ROLLBACK_CONFLICT|STATE_RESTORED_IN_PART")) {
                hasEvent = true;
            }
        });
        for (String line : Files.readAllLines(Path.of("cells.txt"))) {
            String[] words = line.split(" ");
            try {
                System.out.println(
                        args[0].equals("run")
                                ? run(Class.forName(words[0]), Class.forName(words[1]), words[2], words[3], words[4])
                                : words[5].equals("true") ? recover(words[1], words[2] + words[3]) : "");
            } catch (Throwable failure) {
                failure.printStackTrace();
                System.err.println("in " + line);
                Runtime.getRuntime().halt(1);
            }
        }
        Runtime.getRuntime().halt(0);
    }

    private static String recover(String holder, String key) throws Exception {
        return values(create(Class.forName(holder), key));
    }

    private static String run(Class<?> callers, Class<?> holders, String use, String order, String other)
            throws Exception {
        Object holder = create(holders, use + order);
        Object caller = callers == holders ? holder : inject(create(callers, use + order), holder);
        boolean hasSecondCaller = callers != holders
                && Arrays.stream(callers.getMethods()).anyMatch(each -> each.getName().equals("other"));
        Object writer = hasSecondCaller ? inject(create(callers, use + order + 2), holder) : holder;
        hasEvent = false;
        Gate.pausesBefore = order.equals("BEFORE");
        Gate.hasOtherEntered = false;
        Gate.paused.drainPermits();
        Gate.resumed.drainPermits();

        FutureTask<Throwable> failing = new FutureTask<>(() -> {
            try {
                return failureOf(caller, "fail" + use);
            } finally {
                Gate.paused.release(); // A refused call has not reached the gate.
            }
        });
        FutureTask<Throwable> writing =
                new FutureTask<>(() -> order.equals("NEVER") ? null : failureOf(writer, "other"));
        start(failing);
        Gate.paused.acquire();
        awaitEndOrLock(start(writing), writing);
        Gate.resumed.release();
        Throwable failure = failing.get(1, TimeUnit.MINUTES);
        Throwable otherFailure = writing.get(1, TimeUnit.MINUTES);

        if (holders.isAnnotationPresent(Checkpointed.class) && !other.equals("ANNOTATED")) {
            call(holder, "commit"); // A plain write is saved by the next commit.
        }
        boolean isSuppressed = Arrays.stream(failure.getSuppressed())
                .anyMatch(each -> each instanceof StateRestoreException && each.getMessage().contains("@Atomic"));
        Throwable error = failure instanceof Gate.Declined ? otherFailure : failure;
        return values(holder) + " " + call(caller, "version") + " " + isSuppressed + " " + hasEvent + " "
                + (error == null ? "" : error.toString().replaceAll("\\R", " "));
    }

    /**
     * Waits until the other thread has returned, or stays blocked in front of its method. If another wait is mistaken
     * for that, the thread writes later, and the same result is right.
     */
    private static void awaitEndOrLock(Thread thread, FutureTask<?> task) throws Exception {
        int blocked = 0;
        while (blocked < 10 && !task.isDone() && !Gate.hasOtherEntered) {
            LockSupport.parkNanos(100_000);
            blocked = thread.getState() == Thread.State.RUNNABLE ? 0 : blocked + 1;
        }
        if (Gate.hasOtherEntered) {
            task.get(1, TimeUnit.MINUTES);
        }
    }

    private static Thread start(Runnable task) throws Exception {
        if (Boolean.getBoolean("threads.virtual")) {
            return Thread.startVirtualThread(task);
        }
        Thread thread = new Thread(task);
        thread.start();
        return thread;
    }

    private static Object create(Class<?> type, String key) throws Exception {
        if (!type.isAnnotationPresent(Checkpointed.class)) {
            return type.getConstructor().newInstance();
        }
        Object durable = System.getProperty("reknit.store.default.shared") == null
                ? type.getConstructor(String.class).newInstance(key)
                : Checkpoints.get(type, key);
        retained.add(durable);
        return durable;
    }

    private static Object inject(Object caller, Object holder) throws Exception {
        Field field = caller.getClass().getDeclaredField("holder");
        field.setAccessible(true);
        field.set(caller, holder);
        return caller;
    }

    private static String values(Object holder) throws Exception {
        return call(holder, "value0") + " " + call(holder, "value1");
    }

    private static Throwable failureOf(Object target, String method) throws Exception {
        try {
            call(target, method);
            return null;
        } catch (InvocationTargetException failed) {
            return failed.getCause();
        }
    }

    private static Object call(Object target, String method) throws Exception {
        return target.getClass().getMethod(method).invoke(target);
    }
}
