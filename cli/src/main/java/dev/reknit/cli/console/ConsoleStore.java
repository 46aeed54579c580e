package dev.reknit.cli.console;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.cli.inspect.Checkpoint;
import dev.reknit.cli.inspect.Findings;
import dev.reknit.cli.inspect.SavedRuns;
import dev.reknit.cli.inspect.StoreInventory;
import dev.reknit.cli.inspect.StoredObject;
import dev.reknit.cli.location.ClusterFiles;
import dev.reknit.cli.location.StoreArguments;
import dev.reknit.cli.location.StoreLocation;
import dev.reknit.cli.process.FolderOwner;
import dev.reknit.cli.render.FindingsReport;
import dev.reknit.cli.render.RunTexts;
import dev.reknit.console.Query;
import dev.reknit.console.Secrets;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.StoreCorruptException;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.StoreView;
import dev.reknit.workflow.internal.operator.Operations;
import dev.reknit.workflow.internal.store.RunStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A store that the console browses. The store's index is cached between requests, until a page asks for a newer index
 * or the application deletes a file that the index needs. Requests run one at a time, which bounds the memory in use.
 */
final class ConsoleStore implements AutoCloseable {
    private static final int PAGE = 50;
    private static final int MAX_FINDINGS = 5;
    private static final Duration RUNS_INTERVAL = Duration.ofSeconds(5);

    private final StoreLocation place;
    private final @Nullable KeyProvider keys;
    private final ConsoleOptions options;
    private final RunProblems.Compensated compensated = new RunProblems.Compensated();
    private volatile @Nullable ConsolePoller<Verdict> verification;
    private volatile @Nullable ConsolePoller<List<RunProblems.Problem>> runProblems;
    private volatile @Nullable String encounteredDamage;
    private long generation = -1;

    /**
     * The location of each object of a store that several processes share, in which each object has its own journal.
     * Empty for any other store.
     */
    private final NavigableMap<Identity, StoreLocation> shared = new TreeMap<>(Identity.ORDER);

    private @Nullable Folder files;
    private @Nullable Index index;
    private @Nullable ConsoleObject selected;

    private record Index(StoreLocation place, StoreView view, StoreInventory inventory, List<String> names) {}

    private record Verdict(String summary, List<String> damage) {}

    ConsoleStore(StoreLocation place, ConsoleOptions options) {
        this.place = place;
        this.options = options;
        keys = options.keys();
    }

    /** Starts the checks of {@code reknit verify} in the background. */
    void verify() {
        verification = new ConsolePoller<>(null, () -> {
            Collection<StoreLocation> objects = place.objects().values();
            List<String> damage = new ArrayList<>();
            String summary = objects.size() + " objects";
            for (StoreLocation each : objects.isEmpty() && !place.hasSharedRuns(keys) ? List.of(place) : objects) {
                Findings found = confirmedFindings(each);
                if (found.unknown() != null && !found.isDamaged()) {
                    throw new CannotException(found.unknown());
                }
                found.damage().stream().limit(MAX_FINDINGS - damage.size()).forEach(damage::add);
                summary = objects.isEmpty() ? FindingsReport.summary(found.verification()) : summary;
            }
            return new Verdict("Checked when the console started: " + summary + ".", damage);
        });
    }

    /** Starts looking for runs that need attention. */
    void watchRuns() {
        runProblems = new ConsolePoller<>(
                RUNS_INTERVAL, place.hasSharedRuns(keys) ? this::problemsOfRows : this::problemsOfSavedRuns);
    }

    /** Returns the time of the runs on the overview; null until they have been read. */
    @Nullable
    Instant runsReadAt() {
        return Objects.requireNonNull(runProblems).readAt();
    }

    private List<RunProblems.Problem> problemsOfRows() {
        try (RunStore rows = place.sharedRuns(keys)) {
            return rows == null ? List.of() : RunProblems.of(new Operations(rows), "", compensated);
        }
    }

    private List<RunProblems.Problem> problemsOfSavedRuns() throws IOException {
        if (!place.objects().isEmpty()) {
            return List.of();
        }
        try (Folder folder = place.pin()) {
            StoreView view = StoreArguments.view(folder, keys);
            return RunProblems.of(new SavedRuns(view, StoreInventory.of(view), place), "", compensated);
        }
    }

    /**
     * Verifies a store, and repeats the check to confirm any damage. A write in progress can look like damage, but does
     * not produce the same findings twice.
     */
    private Findings confirmedFindings(StoreLocation part) throws IOException {
        List<String> previous = List.of();
        for (int attempt = 1; ; attempt++) {
            try (Folder folder = part.pin()) {
                Findings found = Findings.of(folder, keys);
                if (!found.isDamaged() || found.damage().equals(previous) || attempt == StoreArguments.LOOKS) {
                    return found;
                }
                previous = found.damage();
            }
        }
    }

    /** Returns the result of the verification; null until it has ended. */
    @Nullable
    String verification() {
        ConsolePoller<Verdict> poller = Objects.requireNonNull(verification);
        Verdict verdict = poller.value();
        return verdict == null ? poller.failure() : verdict.summary;
    }

    void report(ConsoleProblems to) {
        String command = options.verifyCommand(place.forCommand());
        ConsolePoller<Verdict> poller = verification;
        Verdict verdict = poller == null ? null : poller.value();
        String failure = poller == null ? null : poller.failure();
        String damage =
                verdict == null || verdict.damage.isEmpty() ? encounteredDamage : String.join("; ", verdict.damage);
        if (damage != null) {
            to.error("objects", "The store in " + place + " is damaged", damage, command);
        } else if (failure != null) {
            to.error("objects", "The store cannot be verified", failure, command);
        }
        ConsolePoller<List<RunProblems.Problem>> runs = runProblems;
        if (poller != null) {
            to.await(poller);
        }
        if (runs != null) {
            to.await(runs);
            to.addRuns(Objects.requireNonNullElse(runs.value(), List.of()));
            String unreadable = runs.outage();
            if (unreadable != null && verdict != null && damage == null) {
                to.warning("workflows", "The runs cannot be read", unreadable);
            }
        }
        String outdated = ClusterFiles.warning(place.pathIfAny());
        if (outdated != null) {
            to.warning("objects", "The store is out of date", outdated);
        }
    }

    /** Returns the page of objects that starts at {@code fromName} and {@code fromKey}. */
    ConsoleJson objects(Query query) {
        Identity start = new Identity(query.text("fromName"), query.optional("fromKey"));
        return read(query, () -> {
            List<String> names = shared.isEmpty()
                    ? index(place).names
                    : shared.keySet().stream().map(Identity::name).distinct().toList();
            List<StoredObject> found = new ArrayList<>();
            String prefix = query.text("prefix");
            for (String name : names) {
                if (found.size() <= PAGE && (query.text("type").isEmpty() || name.equals(query.text("type")))) {
                    Identity first = new Identity(name, prefix.isEmpty() ? null : prefix);
                    from(Collections.max(List.of(first, start), Identity.ORDER))
                            .takeWhile(each -> each.name().equals(name)
                                    && Objects.toString(each.key(), "").startsWith(prefix))
                            .limit(PAGE + 1 - found.size())
                            .forEach(found::add);
                }
            }
            return new ConsoleJson()
                    .verbatim("names", names)
                    .with("damage", index == null ? null : index.inventory.damage())
                    .verbatim(
                            "objects",
                            found.stream().limit(PAGE).map(ConsoleStore::row).toList())
                    .verbatim("next", found.size() > PAGE ? found.get(PAGE).identity() : null);
        });
    }

    private Stream<StoredObject> from(Identity first) {
        return shared.isEmpty()
                ? index(place).inventory.from(first)
                : shared.tailMap(first).keySet().stream()
                        .map(each -> new StoredObject(each.name(), each.key(), List.of(), null, null));
    }

    private static ConsoleJson row(StoredObject object) {
        List<Checkpoint> all = object.checkpoints();
        Instant packed = object.packed() == null
                ? null
                : Instant.ofEpochMilli(object.packed().millis());
        return new ConsoleJson()
                .verbatim("name", object.name())
                .verbatim("key", object.key())
                .with("saved", all.isEmpty() ? packed : all.getLast().snapshot().created())
                .with("calls", object.logged() == null ? null : object.logged().entries());
    }

    /** Answers a request about the object that {@code name} and {@code key} identify. */
    ConsoleJson object(Query query, BiFunction<ConsoleObject, Query, ConsoleJson> answer) {
        Identity identity = new Identity(query.text("name"), query.optional("key"));
        return read(query, () -> {
            if (selected == null || !selected.identity().equals(identity)) {
                Index current = index(shared.getOrDefault(identity, place));
                selected = new ConsoleObject(
                        current.view, current.inventory, current.inventory.object(identity), options.showsArguments());
            }
            return answer.apply(selected, query).verbatim("place", place.forCommand());
        });
    }

    /** Answers a request of the workflow page. */
    ConsoleJson runs(Query query) {
        String prefix = RunTexts.commandPrefix(place, options.keyOptions());
        try (RunStore rows = place.sharedRuns(keys)) {
            if (rows != null) {
                return ConsoleRuns.page(new Operations(rows), query, prefix)
                        .with("isLive", true)
                        .with(
                                "caveat",
                                prefix.contains(Secrets.MASK) ? "Replace *** by the database's password." : null);
            }
        }
        String caveat = place.pathIfAny() == null
                ? "Replace the URL by the process id of the application, which alone can change these runs."
                : FolderOwner.pid(place.pathIfAny()) == null ? "Start the application before you run a command." : null;
        return read(
                query,
                () -> shared.isEmpty()
                        ? ConsoleRuns.page(
                                        new SavedRuns(index(place).view, index(place).inventory, place), query, prefix)
                                .with("caveat", caveat)
                        : new ConsoleJson().with("runs", List.of()).with("counts", List.of()));
    }

    private synchronized ConsoleJson read(Query query, Supplier<ConsoleJson> reader) {
        long wanted = query.number("generation", 0);
        if (wanted != generation) {
            dropIndex();
            shared.clear();
            shared.putAll(place.objects());
            generation = wanted;
        }
        try {
            return reader.get();
        } catch (StoreException | UncheckedIOException stale) {
            dropIndex();
        }
        try {
            return reader.get();
        } catch (StoreCorruptException damaged) {
            encounteredDamage = damaged.getMessage();
            throw damaged;
        }
    }

    private Index index(StoreLocation part) {
        if (index == null || !index.place.equals(part)) {
            dropIndex();
            Folder folder = part.pin();
            files = folder;
            StoreView view = StoreArguments.view(folder, keys);
            encounteredDamage = StoreArguments.isDamaged(view)
                    ? "The journal is damaged after position " + view.durable() + ". Later commits are not shown."
                    : null;
            StoreInventory inventory = StoreInventory.of(view);
            index = new Index(
                    part,
                    view,
                    inventory,
                    inventory.names().stream()
                            .filter(each -> !each.startsWith(SavedRuns.SHARDS))
                            .sorted()
                            .toList());
        }
        return index;
    }

    private void dropIndex() {
        try (Folder open = files) {
            files = null;
            index = null;
            selected = null;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public synchronized void close() {
        if (verification != null) {
            verification.close();
        }
        if (runProblems != null) {
            runProblems.close();
        }
        dropIndex();
    }
}
