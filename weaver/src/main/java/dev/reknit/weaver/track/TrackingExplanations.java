package dev.reknit.weaver.track;

import dev.reknit.runtime.state.fields.FieldRole;
import dev.reknit.weaver.check.state.State;
import dev.reknit.weaver.check.state.UnwovenClasses;
import dev.reknit.weaver.check.state.UnwovenHolder;
import dev.reknit.weaver.model.Application;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.Marks;
import dev.reknit.weaver.model.Origin;
import dev.reknit.weaver.report.ClassReport.Role;
import dev.reknit.weaver.report.StateField;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/**
 * Explains the tracking decisions for the weave report and for error messages: how each field of a class is rolled
 * back, which fields are state, and why a class is not tracked or not saveable.
 */
final class TrackingExplanations {
    private final ClassIndex index;
    private final TrackingDecisions.Scope scope;
    private final Decisions decisions;
    private final Superclasses superclasses;

    TrackingExplanations(ClassIndex index, TrackingDecisions.Scope scope, Decisions decisions) {
        this.index = index;
        this.scope = scope;
        this.decisions = decisions;
        this.superclasses = new Superclasses(index);
    }

    /** Describes the state fields of a class; empty if it is neither tracked nor has a checkpointed method. */
    List<StateField> of(ClassModel type, @Nullable TrackedNest nest, boolean checkpointed) {
        RollbackExplanation account =
                new RollbackExplanation(index, name -> willLogChanges(name, type.name()), checkpointed);
        TrackedClass tracked = nest == null ? null : nest.find(type.name());
        if (tracked != null) {
            return account.ofTracked(
                    type, tracked.copied().stream().map(FieldModel::name).collect(Collectors.toSet()));
        }
        // A class that was tracked earlier lists its copied fields in a constant.
        Optional<FieldModel> copied = type.isWoven() ? type.field(Marks.COPIED) : Optional.empty();
        if (copied.isPresent()) {
            return account.ofTracked(
                    type, Set.of(String.valueOf(copied.get().constant()).split(",")));
        }
        return checkpointed ? account.ofCopied(type, whyNotTracked(type)) : List.of();
    }

    /**
     * Returns the roles of a class's fields that are not state, and of all fields of the unwoven classes in its state.
     *
     * @param stateTypes the internal names of the declared types in its state
     */
    List<Role> roles(ClassModel type, Set<String> stateTypes, LibraryClasses libraries) {
        List<Role> roles = new ArrayList<>();
        type.fields().stream()
                .filter(each -> !State.has(each) && (!each.isStatic() || mayHoldTracked(each, stateTypes)))
                .forEach(each -> roles.add(new Role(each.name(), each.role())));
        for (String name : new TreeSet<>(stateTypes)) {
            // The internals of libraries that the runtime supports by name, such as Guava, are left out.
            if (libraries.contains(name) && !Application.isKnownLibrary(name)) {
                ClassModel part = index.find(name).orElseThrow();
                index.withSuperclasses(part).stream()
                        .flatMap(each -> each.fields().stream())
                        .filter(each -> !each.isStatic())
                        .forEach(each -> roles.add(new Role(
                                part.binaryName() + '.' + each.name(), UnwovenHolder.role(each, part, index))));
            }
        }
        roles.removeIf(each -> each.role() == FieldRole.GENERATED);
        return roles;
    }

    /** Returns whether a static field may hold an array, a collection or an entity, whose changes a rollback leaves. */
    private static boolean mayHoldTracked(FieldModel field, Set<String> stateTypes) {
        String type = Type.getType(field.descriptor()).getInternalName();
        return !field.isGenerated()
                && (field.access() & Opcodes.ACC_SYNTHETIC) == 0
                && !stateTypes.isEmpty()
                && (type.startsWith("[") || RollbackExplanation.isTrackable(type) || stateTypes.contains(type));
    }

    /** Completes "is copied, since". In the last clause, "that" is the fact that the class is checkpointed state. */
    private String whyNotTracked(ClassModel type) {
        if (decisions.failure(type.name()) != null) {
            return "weaving it so that it logs its changes failed";
        }
        if ((type.access() & (Opcodes.ACC_INTERFACE | Opcodes.ACC_ENUM | Opcodes.ACC_RECORD)) != 0) {
            return "interfaces, enums and records do not log their changes";
        }
        return superclasses.of(type) == null
                ? "it extends a class of the JDK, or one that is not found"
                : "it, or a class nested with it, was loaded before that was known, is excluded, or was woven elsewhere";
    }

    /** Completes "objects of the class cannot be saved, because". The last clause lists the remaining causes. */
    String whyNotSaved(ClassModel type) {
        TrackingDecisions.Failure failure = decisions.failure(type.name());
        if (failure != null) {
            return "it " + failure.why();
        }
        for (ClassModel each : index.withSuperclasses(type)) {
            if (each != type
                    && index.origin(each.name()).kind() == Origin.Kind.MODULE
                    && !Names.isSaveable(each)
                    && each.fields().stream().anyMatch(State::has)) {
                return "its superclass " + each.binaryName() + " is excluded or in another module, and is not woven; "
                        + UnwovenClasses.WEAVE_MODULE;
            }
        }
        return "it, or a class nested with it or above it, was loaded before that was known, is excluded, or was woven"
                + " elsewhere; weave it at build time, together with these";
    }

    /**
     * Returns whether instances of a class log their changes, or probably will once it is woven.
     *
     * @param holder the reported class, which has a field of that type
     */
    private boolean willLogChanges(String name, String holder) {
        TrackedNest nest = decisions.nest(name);
        if (nest != null) {
            return nest.find(name) != null;
        }
        ClassModel type = index.find(name).orElse(null);
        if (type != null && scope.isOfNamedLibrary(name)) {
            return type.isInterface() || superclasses.of(type) != null;
        }
        if (type == null || decisions.isLeftUntracked(name) || type.isWoven()) {
            return type != null && Names.isTracked(type);
        }
        // Undecided so far. The class will be tracked if it is woven together with its holder, unless a superclass is
        // missing or is a JDK class with state.
        boolean isWovenWithHolder = scope.covers(name) && scope.isOwn(name, holder);
        return isWovenWithHolder && (type.isInterface() || superclasses.of(type) != null);
    }
}
