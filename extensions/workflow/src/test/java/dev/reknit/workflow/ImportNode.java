package dev.reknit.workflow;

import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.workflow.internal.Engines;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.history.MapRecords;
import dev.reknit.workflow.internal.store.RunStore;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/** A process whose one run maps many items, and then waits for a message. */
public final class ImportNode {
    static final int CONCURRENCY = 16;

    private ImportNode() {}

    /** Starts or resumes the run, with the given number of items. */
    public static void main(String[] arguments) throws Exception {
        Workflows.serve(ImportNode.class);
        WorkflowRun run = Workflows.start(() -> importAll("k", Integer.parseInt(arguments[0])));
        if (System.in.read() < 0) {
            System.exit(1);
        }
        Workflows.send("import", "k", "approval", true);
        System.out.println("> sum " + run.await(Duration.ofMinutes(1)));
        RunStore store = Engines.stores().get("default");
        List<Integer> stored = MapRecords.expand(store.history(store.find("import", "k")).stream())
                .filter(each -> each.name().equals("load"))
                .map(StoredRecord::position)
                .toList();
        System.out.println("> stored " + stored.size() + " of "
                + stored.stream().distinct().count());
    }

    @Workflow(name = "import")
    static long importAll(@Key String key, int size) {
        List<Integer> lengths = Workflows.map(IntStream.range(0, size).boxed().toList(), CONCURRENCY, ImportNode::load);
        announce();
        Workflows.receive("approval", Boolean.class, Duration.ofDays(9)).orElseThrow();
        return lengths.stream().mapToLong(each -> each).sum();
    }

    @Step
    static int load(int item) {
        System.out.println("> item " + item);
        return item;
    }

    @Step
    static void announce() {
        System.out.println("> mapped all");
    }
}
