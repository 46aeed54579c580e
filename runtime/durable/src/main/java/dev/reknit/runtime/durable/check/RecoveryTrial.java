package dev.reknit.runtime.durable.check;

import dev.reknit.StateRecoveryException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.context.DurableClass;
import dev.reknit.runtime.durable.context.KeyConstructors;
import dev.reknit.runtime.durable.context.ObjectExtension;
import dev.reknit.runtime.durable.format.CheckpointDirectory;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.durable.registry.Durables;
import dev.reknit.runtime.encoding.read.GraphDecoding;
import dev.reknit.runtime.encoding.read.ReadDifferences;
import dev.reknit.runtime.encoding.types.Difference;
import dev.reknit.runtime.encoding.types.Difference.Effect;
import dev.reknit.runtime.encoding.types.UnsavedFields;
import dev.reknit.runtime.event.RecoveryEvent;
import dev.reknit.runtime.state.VerificationMode;
import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.ForwardingStore;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.LogSettings;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreCopy;
import dev.reknit.runtime.store.Stores;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Recovers each object of a copy of a store, with the application's constructors. The copy is opened as a standby, so
 * it decides no transaction that is in doubt, and is neither shipped nor backed up. Used once, by one thread.
 *
 * <p>Constructing one object may construct others, to which it refers. The trial therefore observes all constructions,
 * and repeats three steps for each stored object:
 *
 * <ol>
 *   <li>{@link #construct} runs its factory, unless the object already has an entry in {@link #results}.
 *   <li>{@link #examineConstructed} notes how the stored state of each observed object differs from its class.
 *   <li>{@link #release} frees their identities for the next factory.
 * </ol>
 */
public final class RecoveryTrial {
    /** Finds the durable classes that may recover a stored object. */
    private final Claimants claimants;

    private final Map<Class<?>, Function<@Nullable Object, ?>> factories;
    private final String storeName;
    private final CheckReport report;

    /** The objects that the running factory has constructed, directly or through references. */
    private final List<Observed> observed = new ArrayList<>();

    /** The differences of the recovered objects. */
    private final Map<Identity, Set<Difference>> results = new HashMap<>();

    /** A constructed object, with the stored state that its recovery has decoded, if any. */
    private static final class Observed implements ObjectExtension {
        final DurableObject durable;

        /** Null once the object has been examined, so that it can be garbage collected. */
        @Nullable
        Object self;

        @Nullable
        GraphDecoding state;

        Observed(DurableObject durable) {
            this.durable = durable;
            this.self = durable.object();
        }

        @Override
        public void decoded(GraphDecoding decoded) {
            state = decoded;
        }
    }

    /**
     * Creates a trial for the store with a name.
     *
     * @param factories create an object from its key; a class without one needs a constructor that takes only the key
     */
    public RecoveryTrial(
            Collection<Class<?>> classes,
            Map<Class<?>, Function<@Nullable Object, ?>> factories,
            String storeName,
            CheckReport report) {
        this.claimants = new Claimants(classes, unlistedName -> null, storeName);
        this.factories = factories;
        this.storeName = storeName;
        this.report = report;
    }

    /**
     * Copies a store into an empty folder, and adds its objects to the report. The current environment must serve only
     * this trial, and must redirect all stores. The caller closes those stores.
     */
    public void run(Folder original, Path copy, @Nullable KeyProvider keys) throws IOException {
        List<Identity> objects = copyAndList(original, copy, keys);
        Environment environment = Environment.current();
        UnsavedFields.silence(environment);
        Store store = openAsStandby(copy, keys, environment);
        // A constructor may start the workflow engine, which would resume the workflow runs. So make them start empty
        // in the copy.
        CheckpointDirectory.appendResets(
                store,
                objects.stream()
                        .filter(each -> each.name().equals(RecoveryCheck.RUNS))
                        .toList());
        observeReplaysAndConstructions(environment);
        try (Environment.Binding asInProduction = VerificationMode.enable(environment, VerificationMode.Level.OFF)) {
            objects.forEach(each -> report.add(each, recover(each)));
        }
    }

    private static List<Identity> copyAndList(Folder original, Path copy, @Nullable KeyProvider keys)
            throws IOException {
        List<Identity> objects = new ArrayList<>();
        try (Folder files = DiskFolder.open(copy)) {
            StoreCopy.make(original, files);
            try (ReadOnlyStore store = new ReadOnlyStore(files, keys)) {
                store.forEach(objects::add);
            }
        }
        return objects;
    }

    /** Opens the copy, and makes the environment find it as a standby under the name of the store. */
    private Store openAsStandby(Path copy, @Nullable KeyProvider keys, Environment environment) {
        Store store = FolderStore.open(copy, new FolderStoreSettings(LogSettings.DEFAULTS, keys, false));
        Stores.of(environment).bind(storeName, new ForwardingStore(store) {
            @Override
            public boolean isStandby() {
                return true;
            }
        });
        return store;
    }

    private void observeReplaysAndConstructions(Environment environment) {
        environment.add(event -> {
            if (event instanceof RecoveryEvent.Diverged call) {
                report.add(new Difference(
                        Effect.UNREPLAYABLE,
                        call.method(),
                        "A replayed call diverges from the original. Shut the former version down cleanly."));
            }
        });
        Durables.of(environment).observe(durable -> {
            Observed added = new Observed(durable);
            durable.context().extend(added);
            observed.add(added);
        });
    }

    /** Recovers an object, and returns its differences. Of several classes with its name, one has to succeed. */
    private Set<Difference> recover(Identity stored) {
        Set<Difference> found = null;
        String objection = null; // Why the last class would not find the object.
        for (DurableClass each : claimants.named(stored.name())) {
            objection = claimants.objection(each, stored.key());
            if (objection == null && (found == null || RecoveryCheck.isRejected(found))) {
                found = recoverAs(each, stored.named(each.name()));
            }
        }
        return found != null ? found : Set.of(RecoveryCheck.unclaimed(stored.name(), objection));
    }

    private Set<Difference> recoverAs(DurableClass type, Identity identity) {
        try {
            examineConstructed(); // A static initializer may have constructed the object.
            if (!results.containsKey(identity)) {
                construct(type.type(), identity.key());
                examineConstructed();
            }
        } catch (StateRecoveryException rejected) {
            release();
            return Set.of(new Difference(Effect.REJECTED, type.name(), String.valueOf(rejected.getMessage())));
        }
        Set<Difference> found = results.get(identity);
        if (found == null) {
            throw new IllegalArgumentException("The factory of " + type.type().getName() + " has not constructed "
                    + identity + ". Let it call the constructor with the key that it receives, on the calling thread");
        }
        return found;
    }

    private void construct(Class<?> type, @Nullable String text) {
        Object key =
                text == null ? null : KeyConstructors.parse(Objects.requireNonNull(DurableClass.keyType(type)), text);
        Function<@Nullable Object, ?> factory = factories.get(type);
        if (factory != null) {
            Object _ = factory.apply(key);
            return;
        }
        Constructor<?> constructor = KeyConstructors.of(type);
        if (constructor == null) {
            throw new IllegalArgumentException("The constructor of " + type.getName()
                    + " needs arguments other than a @Key. Pass a factory to SavedStore.constructing");
        }
        try {
            Object _ = key == null ? constructor.newInstance() : constructor.newInstance(key);
        } catch (ReflectiveOperationException failure) {
            throw failure.getCause() instanceof RuntimeException thrown
                    ? thrown
                    : new IllegalStateException("Cannot construct " + type.getName(), failure);
        }
    }

    private void examineConstructed() {
        for (int i = 0; i < observed.size(); i++) {
            Observed each = observed.get(i);
            DurableClass type = each.durable.type();
            // Needed for Recover.MANUAL. It may construct further objects, which this loop then visits too.
            each.durable.recover(Objects.requireNonNull(each.self));
            if (each.durable.context().isReady() && type.store().equals(storeName)) {
                Set<Difference> found = new LinkedHashSet<>(0);
                if (each.state != null) {
                    new ReadDifferences(each.state.loader(), found::add).reportRecovery(type.name());
                }
                results.putIfAbsent(each.durable.identity(), found);
            }
        }
        release();
    }

    /** Frees the identities that the application has claimed, since the next factory may construct the same objects. */
    private void release() {
        for (Observed each : observed) {
            each.state = null;
            each.self = null;
            // Objects that the runtime has constructed can stay. A provisional one was constructed to resolve a
            // reference and is still unused, so the next object with its identity replaces it. One that was obtained by
            // key is reused.
            if (!each.durable.context().isProvisional()
                    && !each.durable.context().isObtainedByKey()) {
                each.durable.end("it was recovered from a temporary copy by a test");
                each.durable.store().liveObjects().leave(each.durable);
            }
        }
        observed.clear();
    }
}
