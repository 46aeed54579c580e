package dev.reknit.workflow;

import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** The schedule of the manual, and child runs as the manual of earlier releases built them. */
final class Recipes {
    final List<Instant> reports = new CopyOnWriteArrayList<>();
    final List<String> converted = new CopyOnWriteArrayList<>();
    volatile Instant failAt = Instant.EPOCH;

    @Step
    void schedule(Instant due) {
        Workflows.start(() -> report(due.toString()));
    }

    @Workflow(name = "report", keep = "7d")
    void report(@Key String time) {
        Instant due = Instant.parse(time);
        Workflows.sleep(Duration.between(Instant.now(), due));
        schedule(due.plus(Duration.ofDays(1)));
        write(due);
    }

    @Step
    void write(Instant due) {
        reports.add(due);
        if (due.equals(failAt)) {
            throw new IllegalStateException("no printer");
        }
    }

    @Workflow(name = "parent")
    int parent(@Key String file) {
        startChild("parent", file, file);
        return Workflows.receive("pages", int.class, Duration.ofDays(1)).orElseThrow();
    }

    @Workflow(name = "batch")
    int batch(@Key String id, List<String> files) {
        for (String file : files) {
            startChild("batch", id, file);
        }
        int pages = 0;
        for (int i = 0; i < files.size(); i++) {
            pages += Workflows.receive("pages", int.class, Duration.ofDays(1)).orElseThrow();
        }
        return pages;
    }

    @Step
    void startChild(String parent, String parentKey, String file) {
        Workflows.start(() -> child(Workflows.stepKey(), parent, parentKey, file));
    }

    @Workflow(name = "child", concurrency = 2)
    void child(@Key String key, String parent, String parentKey, String file) {
        answer(parent, parentKey, convert(file));
    }

    @Step
    int convert(String file) {
        converted.add(file);
        return file.length();
    }

    @Step
    void answer(String parent, String parentKey, int pages) {
        Workflows.send(parent, parentKey, "pages", pages, Workflows.stepKey());
    }
}
