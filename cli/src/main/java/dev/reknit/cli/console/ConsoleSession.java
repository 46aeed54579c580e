package dev.reknit.cli.console;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.cli.exit.FailureText;
import dev.reknit.cli.location.StoreLocation;
import dev.reknit.console.Endpoint;
import dev.reknit.console.Query;
import dev.reknit.console.RequestException;
import dev.reknit.runtime.view.StoreView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.TypeConversionException;

/**
 * Connects the console's pages to an application or a store. Requests select stores by name; they never supply a path
 * or an address. Thread-safe.
 */
public final class ConsoleSession implements AutoCloseable {
    private static final int MAX_PROBLEMS = 200;

    private final @Nullable ConsoleProgram program;
    private final ConsoleOptions options;
    private final String title;
    private final ConsoleBackups backups;
    private final Map<String, ConsoleStore> stores = new ConcurrentHashMap<>();

    public ConsoleSession(ConsoleProgram program, ConsoleOptions options) {
        this.program = program;
        this.options = options;
        title = program.name();
        backups = new ConsoleBackups(options);
    }

    public ConsoleSession(StoreLocation place, ConsoleOptions options) throws IOException {
        this.program = null;
        this.options = options;
        if (place.objects().isEmpty() && !place.hasSharedRuns(options.keys())) {
            place.openToRead().close(); // Fails before the server starts if there is no store.
        }
        title = place.toString();
        backups = new ConsoleBackups(options);
        ConsoleStore store = new ConsoleStore(place, options);
        store.verify();
        store.watchRuns();
        stores.put("", store);
    }

    public Map<String, Endpoint> endpoints() {
        Map<String, Endpoint> endpoints = new HashMap<>();
        if (program != null) {
            endpoints.putAll(new ConsoleLivePages(program).endpoints());
        }
        endpoints.put("status", query -> status());
        endpoints.put("backups", query -> backups.page(reading(), program == null ? null : program.readAt()));
        endpoints.put("objects", query -> store(query).objects(query));
        endpoints.put("runs", this::runs);
        endpoints.put("history", query -> store(query).object(query, ConsoleObject::history));
        endpoints.put("state", query -> store(query).object(query, ConsoleObject::state));
        endpoints.put("difference", query -> store(query).object(query, ConsoleObject::difference));
        endpoints.replaceAll((path, endpoint) -> query -> {
            try {
                return endpoint.get(query);
            } catch (TypeConversionException | RequestException invalid) {
                throw new RequestException(String.valueOf(invalid.getMessage()));
            } catch (RuntimeException failure) {
                throw new RequestException(FailureText.of(failure, false));
            }
        });
        return endpoints;
    }

    /** A process that is stopping may close a store at any moment, so it is asked only if the folder is unknown. */
    private ConsoleJson runs(Query query) {
        boolean asksProcess = program != null
                && (!program.isStopped() || (!program.hasEnded() && folderOf(query.text("store")) == null));
        return asksProcess
                ? Objects.requireNonNull(program).runs(query)
                : store(query).runs(query);
    }

    private ConsoleReading reading() {
        return program == null ? ConsoleReading.EMPTY : program.reading();
    }

    private ConsoleJson status() {
        ConsoleJson status = new ConsoleJson()
                .with("title", title)
                .verbatim("keyOptions", options.keyOptions())
                .verbatim("workflowStores", program == null ? List.of() : program.workflowStores())
                .with("stores", reading().view().stores());
        ConsoleProblems problems = new ConsoleProblems();
        stores.values().forEach(each -> each.report(problems));
        if (program == null) {
            ConsoleStore store = Objects.requireNonNull(stores.get(""));
            status.with("verification", store.verification()).with("runsReadAt", store.runsReadAt());
        } else {
            status.with("pid", program.pid()).with("outage", program.outage()).with("readAt", program.readAt());
            problems.add(program);
            backups.watch(reading());
        }
        backups.report(problems, reading());
        List<ConsoleJson> all = problems.all();
        return status.with("problemCount", all.size())
                .with("isChecking", problems.isChecking())
                .with("unchecked", problems.unchecked())
                .verbatim("problems", all.stream().limit(MAX_PROBLEMS).toList());
    }

    private ConsoleStore store(Query query) {
        return stores.computeIfAbsent(query.text("store"), name -> new ConsoleStore(locate(name), options));
    }

    private StoreLocation locate(String name) {
        Path folder = folderOf(name);
        if (folder != null) {
            return new StoreLocation(folder);
        }
        throw new CannotException(whereIs(name)
                .map(where -> "Store " + name + " is in " + where + ", which is not a folder on this machine."
                        + " For a database, run reknit console with its URL and credentials.")
                .orElse(
                        program != null && program.isStopped()
                                ? "Store " + name
                                        + " was closed before the console found it."
                                        + " Run reknit console with its folder or URL."
                                : "There is no store " + name + "."));
    }

    private @Nullable Path folderOf(String store) {
        return whereIs(store)
                .filter(where -> !where.contains("jdbc:"))
                .map(where -> Objects.requireNonNull(program).workingDirectory().resolve(where))
                .filter(Files::isDirectory)
                .orElse(null);
    }

    private Optional<String> whereIs(String store) {
        return reading().view().stores().stream()
                .filter(each -> each.name().equals(store))
                .findFirst()
                .map(StoreView::where);
    }

    @Override
    public void close() {
        backups.close();
        stores.values().forEach(ConsoleStore::close);
        if (program != null) {
            program.close();
        }
    }
}
