package dev.reknit.weaver.track;

import dev.reknit.weaver.check.state.StateTypes;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.ClassModelReader;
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
    private final OwnedTypes types;
    private final Saving saving;
    private final OutsideFieldAccess outsideAccess;
    private final TrackingDecisions.Plans plans;
    private final ClassIndex index;
    private final Predicate<byte[]> mayBeCheckpointed;

    /** Tasks that find the helpers of each durable class, once all subtypes are known. */
    private final List<Runnable> helpers = new ArrayList<>();

    Survey(
            OwnedTypes types,
            Saving saving,
            OutsideFieldAccess outsideAccess,
            TrackingDecisions.Plans plans,
            ClassIndex index,
            Predicate<byte[]> mayBeCheckpointed) {
        this.types = types;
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
        for (String each : OwnedTypes.supertypes(pool.get())) {
            saving.subtypes().add(each, name);
            if (index.annotated(each).isPresent()) { // The subclass may override a step with more specific types.
                index.find(name).ifPresent(type -> saving.addRecorded(type, types));
            }
        }
        outsideAccess.add(name, pool.get(), classFile);
        saving.addIfRenamed(classFile);
        return mayBeCheckpointed.test(classFile) && addIfCheckpointed(classFile);
    }

    /** Makes an added class saveable, although no durable class of this build may refer to it. */
    public void addState(String name) {
        saving.helpers().addOwnModule();
        index.find(name).ifPresent(type -> {
            saving.workflows().add(type, List.of()); // The workflows of other modules may receive its records.
            StateTypes state = StateTypes.of(type, index);
            types.add(state);
            saving.types().add(state);
        });
    }

    /** Adds a class of another module. */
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

    private boolean addIfCheckpointed(byte[] classFile) {
        try {
            ClassModel type = ClassModelReader.whole(classFile);
            List<MethodModel> methods = plans.checkpointed(type, classFile);
            boolean durable = plans.isDurable(type);
            saving.addRecorded(type, types);
            if (durable || !methods.isEmpty()) {
                types.libraries().addApplication(type.name());
                StateTypes stateTypes = StateTypes.of(type, Roots.withArguments(methods), index);
                types.add(stateTypes);
                if (durable) {
                    saving.types().add(stateTypes);
                    helpers.add(() -> saving.recordHelpers(type, classFile, plans));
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
     * @return the names of the owned types and their superclasses, plus descriptions of the helpers of journaled
     *     methods and of the accesses to other classes' fields
     */
    public Set<String> finish() {
        follow(types);
        follow(saving.types());
        Set<String> all = types.names();
        all.addAll(types.inherited());
        all.addAll(outsideAccess.finish());
        helpers.forEach(Runnable::run);
        all.addAll(saving.helpers().found());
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
            List<String> names = index.find(mate)
                    .map(new Superclasses(index, (parent, subclass) -> null)::of)
                    .orElse(null);
            superclasses.addAll(names == null ? List.of() : names);
        }
        owned.add(StateTypes.ofNames(Set.of(), superclasses));
    }
}
