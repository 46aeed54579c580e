package dev.reknit.weaver.track;

import dev.reknit.runtime.state.CapturableTypes.Kind;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.track.NestMembers.Member;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import net.bytebuddy.jar.asm.Opcodes;
import org.jspecify.annotations.Nullable;

/** Selects the classes of a tracked nest whose instances log their changes, and which of their fields are logged. */
final class NestChoice {
    private static final int NO_FIELDS_OF_ITS_OWN =
            Opcodes.ACC_INTERFACE | Opcodes.ACC_ENUM | Opcodes.ACC_RECORD | Opcodes.ACC_MODULE;

    private final NestMembers nest;
    private final FieldChoice fields;
    private final Superclasses superclasses;
    private final Superclasses.Known isSuperclassTracked;
    private final Predicate<String> isExtended;
    private final Map<String, Optional<TrackedClass>> chosen = new LinkedHashMap<>();

    /**
     * Prepares a choice.
     *
     * @param fields decides whether each field of the nest is logged or copied
     * @param isSuperclassTracked tests a superclass in another nest; yields null if its tracking cannot be known
     * @param isExtended tests whether a class is known to be a superclass of a tracked class
     */
    NestChoice(
            NestMembers nest,
            FieldChoice fields,
            Superclasses superclasses,
            Superclasses.Known isSuperclassTracked,
            Predicate<String> isExtended) {
        this.nest = nest;
        this.fields = fields;
        this.superclasses = superclasses;
        this.isSuperclassTracked = isSuperclassTracked;
        this.isExtended = isExtended;
    }

    TrackedNest choose() {
        Map<String, TrackedClass> members = new LinkedHashMap<>();
        for (Member each : nest.members().values()) {
            TrackedClass tracked = chooseOnce(each.type(), new HashSet<>());
            if (tracked != null) {
                members.put(tracked.name(), tracked);
            }
        }
        return new TrackedNest(
                members, /* saved= */ Map.of(), /* inheritingMark= */ Set.of(), /* foreignFields= */ Map.of());
    }

    /**
     * Returns how a class is tracked; null if it is not. Superclasses of the same nest are chosen first.
     *
     * @param inProgress ends the recursion if damaged class files extend each other
     */
    private @Nullable TrackedClass chooseOnce(ClassModel type, Set<String> inProgress) {
        Optional<TrackedClass> known = chosen.get(type.name());
        if (known == null && inProgress.add(type.name())) {
            known = Optional.ofNullable(examine(type, inProgress));
            chosen.put(type.name(), known);
        }
        return known == null ? null : known.orElse(null);
    }

    private @Nullable TrackedClass examine(ClassModel type, Set<String> inProgress) {
        List<String> superclassNames = (type.access() & NO_FIELDS_OF_ITS_OWN) == 0 ? superclasses.of(type) : null;
        // A subclass of a lock is kept by reference, and one of a thread is rejected, so neither is tracked.
        if (superclassNames == null || isValue(type) || superclasses.inherited(type) != Kind.UNKNOWN) {
            return null;
        }
        String nearestTracked = null;
        for (String each : superclassNames) {
            Member nestmate = nest.members().get(each);
            Boolean isTracked = nestmate != null
                    ? Boolean.valueOf(chooseOnce(nestmate.type(), inProgress) != null)
                    : isSuperclassTracked.is(each, type.name());
            if (isTracked == null) {
                return null; // The generated methods must know whether to call those of the superclass.
            }
            if (nearestTracked == null && isTracked) {
                nearestTracked = each;
            }
        }
        return describe(fields, type, nearestTracked, superclassNames.size() + 1);
    }

    /** Describes a tracked class for the barriers in other classes, which do not depend on its superclasses. */
    static TrackedClass describeFields(FieldChoice fields, ClassModel type) {
        return describe(fields, type, /* superclass= */ null, /* level= */ 1);
    }

    private static TrackedClass describe(FieldChoice fields, ClassModel type, @Nullable String superclass, int level) {
        List<FieldModel> logged = fields.logged(type);
        Set<String> uncertain = logged.stream()
                .filter(fields::isTrackingUncertain)
                .map(FieldModel::name)
                .collect(Collectors.toSet());
        List<FieldModel> copied = fields.copied(type);
        Set<String> reachingUntracked = Stream.concat(logged.stream(), copied.stream())
                .filter(each -> fields.mayReachUntracked(type, each))
                .map(FieldModel::name)
                .collect(Collectors.toSet());
        return new TrackedClass(
                type.name(),
                superclass,
                level,
                logged,
                copied,
                uncertain,
                reachingUntracked,
                fields.copiedTransients(type));
    }

    /**
     * Returns whether a class is immutable, so that the runtime shares its instances. A class with subclasses does not
     * qualify, because it must be tracked for the subclasses to be tracked. Nor does a durable class, whose objects
     * need their lock.
     */
    private boolean isValue(ClassModel type) {
        boolean extended = (type.access() & Opcodes.ACC_ABSTRACT) != 0
                || isExtended.test(type.name())
                || nest.members().values().stream()
                        .anyMatch(each -> type.name().equals(each.type().superName()));
        return !extended && type.annotation("Ldev/reknit/Checkpointed;").isEmpty() && fields.hasValuesOnly(type);
    }
}
