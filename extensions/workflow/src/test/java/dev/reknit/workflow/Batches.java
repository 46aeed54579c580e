package dev.reknit.workflow;

import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** Parents whose children meet an outage. */
final class Batches {
    final List<String> calls = new CopyOnWriteArrayList<>();

    /** The step keys with which each call was made. */
    final Map<String, Set<String>> keys = new ConcurrentHashMap<>();

    /** The calls that fail. */
    final Set<String> down = ConcurrentHashMap.newKeySet();

    final AtomicInteger executions = new AtomicInteger();
    volatile Callable<Object> body = () -> null;

    @Workflow(name = "failing", keep = "24h")
    Object failing(@Key String id) throws Exception {
        return body.call();
    }

    @Workflow(name = "blocking", failOn = Family.SoldOut.class)
    Object blocking(@Key String id) throws Exception {
        return body.call();
    }

    /** Waits an hour, so that all children have ended before the first is awaited. */
    int convertAll(String... files) {
        var children = List.of(files).stream()
                .map(file -> Workflows.startChild(() -> convert(file)))
                .toList();
        Workflows.sleep(Family.HOUR);
        int pages = 0;
        for (var child : children) {
            pages += child.await();
            call("save " + pages);
        }
        return pages;
    }

    @Workflow(name = "convert")
    int convert(String file) {
        call("read " + file);
        call("write " + file);
        return file.length();
    }

    @Workflow(name = "named", keep = "24h")
    void named(@Key String file) {
        call("write " + file);
    }

    @Workflow(name = "folder")
    int folder(String file, int rounds) {
        int pages = Workflows.startChild(() -> convert(file + rounds)).await();
        return rounds == 1 ? pages : Workflows.continueWith(() -> folder(file, rounds - 1));
    }

    @Workflow(name = "serial", concurrency = 1)
    void serial(String name, int children, int firstSecond) {
        executions.incrementAndGet();
        for (int i = 0; i < children; i++) {
            int seconds = i == 0 ? firstSecond : 20;
            Workflows.startChild(() -> pause(seconds)).await();
        }
        call("enter " + name);
        Workflows.sleep(Duration.ofSeconds(5));
        call("leave " + name);
    }

    @Workflow(name = "pause")
    void pause(int seconds) {
        Workflows.sleep(Duration.ofSeconds(seconds));
    }

    Instant now() {
        return Instant.now();
    }

    @Step
    void call(String text) {
        calls.add(text);
        keys.computeIfAbsent(text, any -> ConcurrentHashMap.newKeySet()).add(Workflows.stepKey());
        if (down.contains(text)) {
            throw new UncheckedIOException(new IOException(text));
        }
    }
}
