package dev.reknit.runtime.durable.check;

import dev.reknit.StateRecoveryException;
import dev.reknit.runtime.durable.context.DurableClass;
import dev.reknit.runtime.durable.format.ObjectSource;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.encoding.types.Difference;
import dev.reknit.runtime.encoding.types.Difference.Effect;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.ReadOnlyFolder;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.StoreLayout;
import dev.reknit.runtime.store.StoreView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Compares a store with the durable classes of a build. It reads one object at a time with the code of recovery, into
 * an instance whose constructor has not run. It runs only the application code that decoding needs: static
 * initializers, codecs, constructors of records, {@code hashCode} and comparators. Not thread-safe.
 */
public final class RecoveryCheck {
    /** Begins the names of the objects in which the workflow extension keeps its runs. */
    static final String RUNS = "reknit.runs";

    /** Finds the durable classes that may recover a stored object. */
    private final Claimants claimants;

    private final CheckReport report;

    /**
     * Creates a check.
     *
     * @param classes classes with {@link dev.reknit.Checkpointed}
     * @param byName returns the durable class with a binary name, or null; for classes that the list may lack
     * @param store the name under which the application opens the store
     */
    public RecoveryCheck(
            Collection<Class<?>> classes,
            Function<String, @Nullable Class<?>> byName,
            String store,
            CheckReport report) {
        this.claimants = new Claimants(classes, byName, store);
        this.report = report;
    }

    /**
     * Opens the files of a store as they are now, for reading.
     *
     * @throws StoreException if the folder has no store
     */
    public static Folder pin(Path folder) throws IOException {
        ReadOnlyFolder files = new ReadOnlyFolder(folder);
        if (!Files.isDirectory(folder) || files.list().stream().noneMatch(StoreLayout::isData)) {
            throw new StoreException("There is no store in " + folder + ". Create one there with: reknit copy", null);
        }
        return StoreView.pin(files);
    }

    /**
     * Adds the objects of a store to the report. The folder remains open.
     *
     * @throws StoreException if the store is damaged, or cannot be read
     * @throws BuildException if a class that the store needs cannot be used
     */
    public void check(Folder folder, @Nullable KeyProvider keys) {
        read(folder, keys, _ -> {});
    }

    /** As {@link #check}, and passes on each instance that has received its state. Such an instance is not durable. */
    public void read(Folder folder, @Nullable KeyProvider keys, Consumer<Object> to) {
        try (ReadOnlyStore store = new ReadOnlyStore(folder, keys)) {
            store.forEach(each -> checkObject(store, each, to));
        }
    }

    /** Several classes may share a name, so the object counts as recoverable if one of them can recover it. */
    private void checkObject(ReadOnlyStore store, Identity stored, Consumer<Object> to) {
        List<DurableClass> named = claimants.named(stored.name());
        Set<Difference> found = null; // The result of the last class that would find the object, if any.
        String objection = null; // Why the last class would not find it; reported only if no class would.
        for (DurableClass each : named) {
            objection = claimants.objection(each, stored.key());
            if (objection == null) {
                Set<Difference> ofClass = checkAs(store, stored, each, to);
                if (ofClass == null) {
                    return; // The object is checked under another name.
                }
                found = ofClass;
                if (!isRejected(found)) {
                    break;
                }
            }
        }
        report.add(stored, found != null ? found : Set.of(unclaimed(stored.name(), objection)));
    }

    static boolean isRejected(Set<Difference> found) {
        return found.stream().anyMatch(each -> each.effect() == Effect.REJECTED);
    }

    /** Returns null if the object is checked under another name. */
    private static @Nullable Set<Difference> checkAs(
            ReadOnlyStore store, Identity stored, DurableClass type, Consumer<Object> to) {
        Identity own = stored.named(type.name());
        try {
            ObjectSource source = store.source(stored, own, type.formerNames());
            if (source == null) {
                return null;
            }
            Object blank = Claimants.blank(type.type(), own.key());
            Set<Difference> found = new ObjectCheck(type).run(blank, source, store.view());
            if (!isRejected(found)) {
                to.accept(blank);
            }
            return found;
        } catch (StateRecoveryException twoStates) {
            // Thrown if the current name and a former one have unrelated states.
            return Set.of(new Difference(Effect.REJECTED, type.name(), twoStates.getMessage() + '.'));
        } catch (LinkageError failure) {
            throw BuildException.notLoaded(
                    "a class in the state of " + type.type().getName(), failure);
        } finally {
            store.release(own);
        }
    }

    /** Returns the difference for stored objects that no class would recover. */
    static Difference unclaimed(String name, @Nullable String objection) {
        if (name.startsWith(RUNS)) {
            return uncheckedRuns();
        }
        return new Difference(
                Effect.UNCLAIMED,
                name,
                "The stored objects would not be found. "
                        + (objection != null
                                ? objection
                                : "No durable class has this name. If it was renamed or moved, give it"
                                        + " @FormerNames(\"" + name + "\")."));
    }

    /** Returns the note for a store that has workflow runs. */
    public static Difference uncheckedRuns() {
        return new Difference(
                Effect.UNCHECKED,
                RUNS,
                "Workflow runs need the application's code. Test them with WorkflowHistories.replayUnfinished.");
    }
}
