package dev.reknit.weaver.track;

import dev.reknit.weaver.check.state.DurableCheck;
import dev.reknit.weaver.check.state.StateTypes;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.RawClassFile;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * A first pass over all classes of a build, which finds the checkpointed classes and the subtypes of each type. It
 * makes the result independent of the order in which classes are woven. A type is <i>owned</i> if it occurs in the
 * state of a checkpointed class. Call {@link #add} or one of its variants for each class, and then {@link #finish}.
 * Not thread-safe.
 */
public final class Survey {
    /** The owned types of all checkpointed classes, which will be tracked. */
    private final OwnedTypes checkpointedTypes;
    /** Has the owned types of the durable classes alone, which will also be made saveable, and all known subtypes. */
    private final Saving saving;

    private final OutsideFieldAccess outsideAccess;
    /** Tells which methods of a class are checkpointed, and whether the class is durable. */
    private final TrackingDecisions.Plans plans;

    private final ClassIndex index;
    private final Predicate<byte[]> mayBeCheckpointed;

    /**
     * For each durable class, a search for its <i>helpers</i>: the classes outside its state whose reads of the time
     * and of random values must go through the journal. The searches wait until all subtypes are known.
     */
    private final List<Runnable> helperSearches = new ArrayList<>();

    Survey(
            OwnedTypes checkpointedTypes,
            Saving saving,
            OutsideFieldAccess outsideAccess,
            TrackingDecisions.Plans plans,
            ClassIndex index,
            Predicate<byte[]> mayBeCheckpointed) {
        this.checkpointedTypes = checkpointedTypes;
        this.saving = saving;
        this.outsideAccess = outsideAccess;
        this.plans = plans;
        this.index = index;
        this.mayBeCheckpointed = mayBeCheckpointed;
    }

    /** Adds a class, and returns whether it is checkpointed. An unreadable class is skipped. */
    public boolean add(byte[] classFile) {
        Optional<RawClassFile> pool = RawClassFile.of(classFile);
        String name = pool.map(RawClassFile::name).orElse(null);
        if (name == null) {
            return false;
        }
        saving.subtypes().add(DurableCheck.ANY_TYPE, name);
        for (String each : OwnedTypes.supertypes(pool.get())) {
            saving.subtypes().add(each, name);
            // An annotated supertype may declare a step, which this class may override with more specific types. Those
            // are stored, although the class itself has no annotation.
            if (index.annotated(each).isPresent()) {
                index.find(name).ifPresent(type -> saving.addWorkflowTypes(type, checkpointedTypes));
            }
        }
        outsideAccess.add(name, pool.get(), classFile);
        saving.addIfRenamed(classFile);
        if (!mayBeCheckpointed.test(classFile)) {
            return false;
        }
        return addIfCheckpointed(classFile);
    }

    /**
     * Makes an added class saveable, although no durable class of this build may refer to it. The plugins call this for
     * each class of a module that is woven with {@code state = true}.
     */
    public void addState(String name) {
        saving.helpers().addOwnModule(); // The journaled methods of other modules may call any class here.
        index.find(name).ifPresent(type -> {
            saving.workflows().add(type, List.of()); // The workflows of other modules may receive its records.
            StateTypes state = StateTypes.of(type, index);
            checkpointedTypes.add(state);
            saving.durableTypes().add(state);
        });
    }

    /** Tracks a type, its subtypes and the types in their state, although no class of this build may refer to it. */
    public void addTracked(String name) {
        index.find(name).ifPresent(type -> checkpointedTypes.add(StateTypes.of(type, index)));
    }

    /** Adds a class of another module. Only its former names matter, by which recovery must be able to find it. */
    public void addOfModule(byte[] classFile) {
        saving.addIfRenamed(classFile);
    }

    /** Adds a class that will not be woven, but may write fields of classes that will. */
    public void addExcluded(byte[] classFile) {
        RawClassFile.of(classFile).ifPresent(pool -> {
            String name = pool.name();
            if (name != null) {
                outsideAccess.add(name, pool, classFile);
            }
        });
    }

    /** Registers the types in a class's state and in its workflows, and returns whether the class is checkpointed. */
    private boolean addIfCheckpointed(byte[] classFile) {
        try {
            ClassModel type = index.whole(classFile);
            List<MethodModel> methods = plans.checkpointed(type, classFile);
            boolean durable = plans.isDurable(type);
            saving.addWorkflowTypes(type, checkpointedTypes);
            if (durable || !methods.isEmpty()) {
                checkpointedTypes.libraries().addApplication(type.name());
                StateTypes stateTypes = StateTypes.of(type, Roots.withArguments(methods), index);
                checkpointedTypes.add(stateTypes);
                if (durable) {
                    saving.durableTypes().add(stateTypes);
                    helperSearches.add(() -> saving.recordHelpers(type, classFile, plans));
                }
            }
            return durable || !methods.isEmpty();
        } catch (RuntimeException unreadable) {
            return false; // the failure is reported when the class is woven
        }
    }

    /**
     * Computes the closure of the owned types over subclasses and fields. Call this after all classes were added.
     *
     * @return a summary of the findings, for tests; weaving does not use it. It has the names of the owned types and
     *     their superclasses, and a line for each helper and each access to another class's field
     */
    public Set<String> finish() {
        follow(checkpointedTypes);
        follow(saving.durableTypes());
        Set<String> all = checkpointedTypes.names();
        all.addAll(checkpointedTypes.inherited());
        all.addAll(outsideAccess.finish());
        helperSearches.forEach(Runnable::run);
        all.addAll(saving.helpers().describe());
        return all;
    }

    /** Adds the state of the subtypes of owned types, and the superclasses of their nests, until nothing is added. */
    private void follow(OwnedTypes owned) {
        Set<String> followed = new HashSet<>();
        boolean more = true;
        while (more) {
            more = false;
            for (String each : owned.names()) {
                if (followed.add(each)) {
                    more = true;
                    followOwned(each, owned);
                }
            }
            for (String each : owned.inherited()) {
                if (followed.add(each)) {
                    more = true;
                    followNest(each, owned);
                }
            }
        }
    }

    private void followOwned(String name, OwnedTypes owned) {
        if (!owned.libraries().contains(name)) {
            followNest(name, owned);
        }
        for (String subclass : saving.subtypes().of(name)) {
            index.find(subclass).ifPresent(type -> owned.add(StateTypes.of(type, index)));
        }
    }

    /**
     * Follows the whole nest of a class, because a nest is tracked as a whole, together with the superclasses of its
     * classes.
     */
    private void followNest(String name, OwnedTypes owned) {
        ClassModel type = index.find(name).orElse(null);
        String host =
                type == null || type.nest().host() == null ? name : type.nest().host();
        Set<String> mates = new TreeSet<>(List.of(name, host));
        index.find(host).ifPresent(each -> mates.addAll(each.nest().members()));
        Set<String> superclasses = new TreeSet<>();
        for (String mate : mates) {
            // A class whose superclasses cannot be tracked yields nothing.
            index.find(mate).map(new Superclasses(index)::of).ifPresent(superclasses::addAll);
        }
        owned.add(StateTypes.ofNames(Set.of(), superclasses));
    }
}
