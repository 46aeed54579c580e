package dev.reknit.cli.command;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.cli.process.LiveProcess;
import dev.reknit.cli.text.Texts;
import dev.reknit.runtime.durable.StoreMXBean;
import dev.reknit.runtime.view.Json;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code reknit compact PID}. */
@Command(
        name = "compact",
        mixinStandardHelpOptions = true,
        description = {
            "Makes a running application compact its stores, and waits for that. Calls continue meanwhile.",
            "This frees the disk space of removed objects and of the journal, as far as backups and shipping no longer need the journal."
        })
public final class CompactCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(index = "0", paramLabel = "PID", description = "The process id.")
    private long pid;

    @Option(names = "--store", paramLabel = "NAME", description = "The store; by default all.")
    private @Nullable String store;

    @Option(names = "--json", description = "Prints one JSON object.")
    private boolean json;

    @Override
    public Integer call() throws IOException {
        Map<String, Long> freed = new LinkedHashMap<>();
        try (LiveProcess process = LiveProcess.of(pid)) {
            process.stores().forEach((name, bean) -> {
                if (store == null || store.equals(name)) {
                    freed.put(name, compact(bean));
                }
            });
        }
        if (freed.isEmpty()) {
            throw new CannotException("Process " + pid + " has no open store"
                    + (store == null ? "" : " " + Texts.quoted(store)) + ". See: reknit status " + pid);
        }
        PrintWriter out = spec.commandLine().getOut();
        if (json) {
            out.println(Json.of(Map.of("freed", freed)));
        } else {
            freed.forEach((name, bytes) ->
                    out.println("Store " + Texts.plain(name) + ": compacted, " + Texts.size(bytes) + " freed"));
        }
        return 0;
    }

    private long compact(StoreMXBean bean) {
        try {
            return bean.compact();
        } catch (IllegalStateException refused) {
            throw new CannotException(String.valueOf(refused.getMessage()));
        }
    }
}
