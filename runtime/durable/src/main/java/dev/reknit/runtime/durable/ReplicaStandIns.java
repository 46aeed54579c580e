package dev.reknit.runtime.durable;

import dev.reknit.Checkpointed;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.context.DurableClass;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.durable.registry.Durables;
import dev.reknit.runtime.durable.registry.StandInFactories;
import dev.reknit.runtime.durable.replica.ReplicaImage;
import dev.reknit.runtime.durable.replica.ReplicatedObject;
import dev.reknit.runtime.durable.replica.StandIn;
import dev.reknit.runtime.encoding.compare.StateNode;
import dev.reknit.runtime.encoding.compare.StateTree;
import dev.reknit.runtime.store.ReplicatedStore;
import dev.reknit.runtime.store.ReplicatedStore.Replica;
import dev.reknit.runtime.store.ReplicatedStore.Saved;
import dev.reknit.runtime.store.SharedStore.Member;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds the classes of a replicated store's objects, and replays their calls on {@link StandIn}s. Thread-safe.
 *
 * <p>A stand-in is a temporary instance of an object that the application has not constructed in this process. A {@link
 * Member} is the name and key of an object, not a member of the cluster.
 *
 * @hidden Internal; not part of the API.
 */
public final class ReplicaStandIns {
    private final String storeName;
    private final ReplicatedStore store;
    private final @Nullable ClassLoader loader;
    private final Environment environment;

    /** The durable class for each object name. Absent until it is looked up; empty if there is no such class. */
    private final Map<String, Optional<DurableClass>> classes = new ConcurrentHashMap<>();

    /**
     * For each object name, the factory of stand-ins. Absent until {@link #findClass} has tried one; empty if that
     * trial has shown that stand-ins must not be used.
     */
    private final Map<String, Optional<StandInFactories.Factory>> factories = new ConcurrentHashMap<>();

    /** Creates the stand-ins of a store. The loader finds classes that the application has not used yet. */
    public ReplicaStandIns(
            String storeName, ReplicatedStore store, @Nullable ClassLoader loader, Environment environment) {
        this.storeName = storeName;
        this.store = store;
        this.loader = loader;
        this.environment = environment;
    }

    /** Uses the class of an instance that the application has created for all objects with the same name. */
    public void learn(Replica replica) {
        if (replica instanceof ReplicatedObject object) {
            Optional<DurableClass> before = classes.put(object.type().name(), Optional.of(object.type()));
            boolean wasAnotherClass = before != null
                    && before.isPresent()
                    && before.get().type() != object.type().type();
            if (wasAnotherClass) {
                factories.remove(object.type().name()); // It constructs instances of that class.
            }
        }
    }

    /**
     * Finds out whether an object can have stand-ins, unless that is known: initializes its class, and constructs a
     * trial stand-in from the state. May wait for the store.
     */
    public void findClass(Member object, byte[] state) {
        if (factories.containsKey(object.name())) {
            return;
        }
        try (Environment.Binding _ = bind()) {
            if (!classes.containsKey(object.name())) {
                classes.putIfAbsent(object.name(), load(object, state));
            }
            classes.getOrDefault(object.name(), Optional.empty())
                    .map(type -> StandInFactories.of(Durables.of(environment), type))
                    .ifPresent(factory -> {
                        // The trial only has to show that the factory uses no other durable object.
                        StandIn trial = standIn(object);
                        var _ = trial.replay(() -> factory.construct(object.key()), new Saved(state, 0, List.of()));
                        factories.put(object.name(), Optional.of(factory).filter(_ -> trial.isSelfContained()));
                    });
        }
    }

    /**
     * Loads the class that a saved state names. The class is initialized only if it is annotated for this store, so a
     * state cannot cause an arbitrary class to be initialized.
     */
    private Optional<DurableClass> load(Member object, byte[] state) {
        try {
            ReplicaImage image = ReplicaImage.read(state);
            StateTree tree = new StateTree();
            image.records().forEach(tree::record);
            Class<?> type = Class.forName(((StateNode.Fields) tree.node(image.root())).type(), false, loader);
            return Optional.ofNullable(type.getAnnotation(Checkpointed.class))
                    .filter(annotation -> annotation.store().equals(storeName))
                    .map(_ -> DurableGate.type(type))
                    .filter(durable -> durable.name().equals(object.name()));
        } catch (ClassNotFoundException | LinkageError | RuntimeException notHere) {
            return Optional.empty();
        }
    }

    /** Returns whether {@link #findClass} has found a way to construct stand-ins for an object. */
    public boolean supports(Member object) {
        return factories.getOrDefault(object.name(), Optional.empty()).isPresent();
    }

    /** Returns the state of an object after all its calls; null if no stand-in can compute it. */
    public @Nullable Saved replay(Member object, Saved saved) {
        try (Environment.Binding _ = bind()) {
            return factories
                    .getOrDefault(object.name(), Optional.empty())
                    .map(factory -> standIn(object).replay(() -> factory.construct(object.key()), saved))
                    .orElse(null);
        }
    }

    /** Runs a task on a new stand-in for an object. Returns null if there is none, or the task throws. */
    public <T> @Nullable T with(Member object, Function<Replica, @Nullable T> task) {
        try (Environment.Binding _ = bind()) {
            return factories
                    .getOrDefault(object.name(), Optional.empty())
                    .map(factory -> standIn(object).<T>with(() -> factory.construct(object.key()), task::apply))
                    .orElse(null);
        }
    }

    private StandIn standIn(Member object) {
        return new StandIn(new Identity(object.name(), object.key()), store, environment);
    }

    private Environment.@Nullable Binding bind() {
        return Environment.current() == environment ? null : environment.bind();
    }
}
