package dev.reknit.workflow;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.Stores;
import dev.reknit.testkit.RecordedEvents;
import dev.reknit.testkit.VirtualTime;
import dev.reknit.workflow.internal.Engines;
import dev.reknit.workflow.internal.store.Hooks;
import dev.reknit.workflow.internal.store.RunStore;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Serves a script from one folder at a time. Each opening has its own environment, as a new process would. */
@Timeout(120)
abstract class FolderFixture {
    final Script script = new Script();
    final RecordedEvents events = new RecordedEvents();
    VirtualTime time;
    RunStore store;

    @TempDir
    Path root;

    private Environment.Binding binding;

    final void open(String folder) {
        close();
        time = VirtualTime.autoAdvancing();
        Environment environment = new Environment(time, time, new Random(1));
        environment
                .configuration()
                .set("reknit.store.default.folder", root.resolve(folder).toString());
        environment.configuration().set("reknit.store.default.segmentBytes", "1048576");
        environment.add(events);
        binding = environment.bind();
        Engines.register(script);
        store = Engines.stores().get("default");
    }

    @AfterEach
    final void close() {
        Hooks.LISTENERS.clear();
        if (binding != null) {
            Stores.of(Environment.current()).close();
            binding.close();
            binding = null;
        }
    }

    final Store journal() {
        return Stores.of(Environment.current()).named("default");
    }

    final Object run() throws Exception {
        return script.run("k", 1);
    }
}
