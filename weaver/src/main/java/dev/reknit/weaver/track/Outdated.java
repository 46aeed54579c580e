package dev.reknit.weaver.track;

import dev.reknit.runtime.encoding.StateCodec;
import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.runtime.state.fields.PackageRule;
import dev.reknit.weaver.check.Problem.Severity;
import dev.reknit.weaver.check.state.StateTypes;
import dev.reknit.weaver.check.state.UnwovenClasses;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.Marks;
import dev.reknit.weaver.model.Origin;
import dev.reknit.weaver.track.TrackingDecisions.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import net.bytebuddy.jar.asm.Opcodes;

/**
 * Finds classes that were woven, or left unwoven, before the weaver knew of all related classes. That happens in
 * incremental builds, and under the agent when a class is loaded before the durable class that contains it. A woven
 * class cannot be woven again, so a durable class may lack newer classes on its allowlist, or contain classes that were
 * not made saveable. The <i>allowlist</i> names the classes that recovery may instantiate, and a <i>part</i> is a
 * class of the state.
 *
 * @param type the checkpointed class whose state is examined
 * @param passed tests, by internal name, whether a weavable class was left unwoven
 * @param library tests whether a class belongs to a library or to another module, and is not woven
 */
record Outdated(ClassIndex index, ClassModel type, Predicate<String> passed, Predicate<String> library) {

    private static final int NOT_SAVED_BY_WEAVING =
            Opcodes.ACC_INTERFACE | Opcodes.ACC_ABSTRACT | Opcodes.ACC_ENUM | Opcodes.ACC_RECORD;

    /**
     * Returns the problems of a durable class that is being woven: the classes of its state that cannot be saved.
     *
     * @param stored the binary names of the classes whose instances may be stored, separated by commas
     */
    List<Failure> unsaveableParts(String stored) {
        List<Failure> found = new ArrayList<>();
        for (String each : stored.split(",")) {
            ClassModel part = index.find(each.replace('.', '/')).orElse(null);
            if (part != null && isUnsaved(part)) {
                Severity severity = part.isWoven() || UnwovenClasses.differsFromWoven(part, index)
                        ? Severity.ERROR
                        : Severity.WARNING;
                found.add(new Failure(severity, "has state of type " + each + ", which was " + whatWasDone(part)));
            }
        }
        return found;
    }

    private boolean isUnsaved(ClassModel part) {
        if ((part.access() & NOT_SAVED_BY_WEAVING) != 0) {
            return false;
        }
        return part.isWoven() ? !Names.isSaveable(part) && !library.test(part.name()) : passed.test(part.name());
    }

    private String whatWasDone(ClassModel part) {
        if (part.isWoven() && index.origin(part.name()).isOutOfReach()) {
            return "woven for rollback only; set state = true for the plugin in its module";
        }
        return part.isWoven()
                ? "woven before that was known; compile that again, as mvn clean does"
                : "loaded before that was known, so that it is not woven; have this class"
                        + " loaded first, or weave both at build time";
    }

    /**
     * Returns the problems of a durable class that was woven earlier: the classes that its allowlist lacks.
     *
     * @param stored as in {@link #unsaveableParts}
     */
    List<Failure> missingFromAllowlist(String stored) {
        List<Failure> found = new ArrayList<>();
        Object allowlist = type.field(Marks.CLASSES).map(FieldModel::constant).orElse(null);
        if (allowlist instanceof String names) {
            Set<String> missing = new TreeSet<>(List.of(stored.split(",")));
            missing.removeAll(Set.of(names.split(",")));
            missing.removeIf(each -> library.test(each.replace('.', '/')));
            for (String each : missing) {
                found.add(failure("was woven before " + each
                        + " existed, which its state may contain now; compile it again, as mvn clean does"));
            }
        }
        return found;
    }

    /**
     * Returns the problems of the unwoven classes in a state that redo records have to restore.
     *
     * @param stored binary names
     */
    List<Failure> unwoven(Set<String> stored) {
        List<Failure> found = new ArrayList<>();
        for (String each : stored) {
            ClassModel part = index.find(each.replace('.', '/')).orElse(null);
            if (part == null
                    || (part.access() & (Opcodes.ACC_ENUM | Opcodes.ACC_RECORD)) != 0
                    || !library.test(part.name())) {
                continue;
            }
            String failure = UnwovenClasses.failure(part, index);
            Origin origin = index.origin(part.name());
            List<String> transients =
                    origin.kind() == Origin.Kind.DEPENDENCY ? List.of() : UnwovenClasses.savedTransients(part, index);
            if (failure != null) {
                found.add(failure("has state of type " + each + ", which is not woven, and " + failure
                        + "; provide a StateCodec for it" + orWeave(part)));
            } else if (!transients.isEmpty()) {
                found.add(transientsAreState(part, transients));
            }
        }
        return found.isEmpty() || mayHoldBeans() || hasCodecs() ? List.of() : found;
    }

    /** Returns whether the application has any codec, which may save the classes that weaving has not made saveable. */
    private boolean hasCodecs() {
        return !index.services(StateCodec.class.getName()).isEmpty();
    }

    /**
     * Returns whether a final field that holds a constructor argument may hold a Spring bean. Only the runtime knows
     * whether the argument is a bean, and therefore is not saved.
     */
    private boolean mayHoldBeans() {
        return index.find("org/springframework/beans/factory/BeanFactory").isPresent()
                && type.methods().stream()
                        .flatMap(each -> each.writes().stream())
                        .anyMatch(write -> write.isGiven()
                                && type.field(write.field())
                                        .filter(each -> each.isFinal()
                                                && each.descriptor().startsWith("L")
                                                && !each.descriptor().startsWith("Ljava/"))
                                        .isPresent());
    }

    /** Returns one warning if the state has mutable classes of modules that are not woven as state. */
    List<Failure> mutablePartsOfOtherModules(Set<String> stored) {
        List<String> names = stored.stream()
                .flatMap(each -> index.find(each.replace('.', '/')).stream())
                .filter(each ->
                        index.origin(each.name()).equals(Origin.MODULE) && library.test(each.name()) && isMutable(each))
                .map(ClassModel::binaryName)
                .toList();
        if (names.isEmpty()) {
            return List.of();
        }
        return List.of(new Failure(
                Severity.WARNING,
                "has mutable state of another module, which is not woven (" + names.get(0)
                        + (names.size() > 1 ? " and " + (names.size() - 1) + " more" : "")
                        + "), so only comparisons find its changes, and a failed call may keep them if other calls run meanwhile; set state = true for Reknit's plugin in each such module",
                WeaveCode.STATE_MODULE_UNWOVEN));
    }

    private boolean isMutable(ClassModel part) {
        FieldChoice fields = FieldChoice.ofPrivate(index, false);
        return (part.access() & (Opcodes.ACC_ENUM | Opcodes.ACC_RECORD)) == 0
                && index.withSuperclasses(part).stream()
                        .flatMap(each -> each.fields().stream())
                        .filter(each -> each.role().isSaved())
                        .anyMatch(each -> !each.isFinal()
                                || (each.descriptor().matches("(\\[|Ljava/).*")
                                        && !fields.isShared(each.descriptor())));
    }

    /** Returns the warnings about the unwoven classes in a state that is only rolled back. */
    List<Failure> rolledBack(boolean isAtomic) {
        List<Failure> found = new ArrayList<>();
        for (String each : StateTypes.of(type, index).exposed()) {
            ClassModel part = index.find(each).orElse(null);
            if (part == null) {
                continue;
            }
            List<String> transients = UnwovenClasses.savedTransients(part, index);
            if (!transients.isEmpty()
                    && index.origin(each).kind() != Origin.Kind.DEPENDENCY
                    && (isAtomic || !isSelectedByPackageRule(part))
                    && library.test(each)) {
                found.add(transientsAreState(part, transients));
            }
        }
        return found;
    }

    private boolean isSelectedByPackageRule(ClassModel part) {
        return PackageRule.selects(PackageRule.prefixOf(type.binaryName()), part.binaryName());
    }

    private Failure transientsAreState(ClassModel part, List<String> transients) {
        return new Failure(
                Severity.WARNING,
                "has state of type " + part.binaryName() + ", which is not woven, so its transient fields are state ("
                        + String.join(", ", transients)
                        + "); remove transient if they hold data, or else mark them @Ephemeral" + orWeave(part)
                        + (index.origin(part.name()).isJar()
                                ? ". For a library's class, add exclude=" + part.binaryName()
                                : ""));
    }

    /** Returns the further remedy of weaving a class, or the superclass that keeps it unwoven. */
    private String orWeave(ClassModel part) {
        return switch (index.origin(part.name()).kind()) {
            case DEPENDENCY -> "";
            case MODULE -> ", or " + UnwovenClasses.WEAVE_MODULE;
            case OWN -> ", or weave its superclass; set state = true for the plugin in its module";
            case FOLDER, JAR, BUNDLE -> ", or weave it; add the agent option state=" + part.binaryName();
        };
    }

    private static Failure failure(String why) {
        return new Failure(Severity.ERROR, why);
    }
}
