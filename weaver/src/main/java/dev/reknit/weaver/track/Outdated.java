package dev.reknit.weaver.track;

import dev.reknit.runtime.encoding.StateCodec;
import dev.reknit.weaver.check.Problem.Severity;
import dev.reknit.weaver.check.state.LibraryTransients;
import dev.reknit.weaver.model.Application;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.Marks;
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
 * not made saveable.
 *
 * @param passed tests, by internal name, whether a weavable class was left unwoven
 * @param unreachable tests whether a class belongs to no library, yet is out of this weaver's reach
 * @param library tests whether a class belongs to a library, and redo records have to restore it
 */
record Outdated(
        ClassIndex index,
        ClassModel type,
        Predicate<String> passed,
        Predicate<String> unreachable,
        Predicate<String> library) {
    private static final int NOT_MADE_SO =
            Opcodes.ACC_INTERFACE | Opcodes.ACC_ABSTRACT | Opcodes.ACC_ENUM | Opcodes.ACC_RECORD;

    /**
     * Returns the problems of the durable class.
     *
     * @param stored the binary names of the classes whose instances may be stored, separated by commas
     */
    List<Failure> find(boolean isWovenNow, String stored) {
        List<Failure> found = new ArrayList<>();
        if (isWovenNow) {
            for (String each : stored.split(",")) {
                ClassModel part = index.find(each.replace('.', '/')).orElse(null);
                if (part != null && isUnsaved(part)) {
                    found.add(failure("has state of type " + each + ", which was " + whatWasDone(part)));
                } else if (part != null && isOutOfReach(part)) {
                    // Only a warning: saving works if the field holds null or a woven subclass, or if a later module
                    // provides a codec.
                    found.add(
                            new Failure(
                                    Severity.WARNING,
                                    "has state of type " + each
                                            + ", which is in the application's packages, but excluded from weaving or in another module, so a call that stores one throws; weave it together with this class, make it a record, provide a StateCodec for it, or mark the field @Ephemeral"));
                } else if (part != null && losesTransients(part)) {
                    found.add(
                            failure(
                                    "has state of type " + each
                                            + ", whose transient fields recovery would neither restore nor initialize; provide a StateCodec for it, or mark the field @Ephemeral"));
                }
            }
            return found;
        }
        Object known = type.field(Marks.CLASSES).map(FieldModel::constant).orElse(null);
        if (known instanceof String names) {
            Set<String> missing = new TreeSet<>(List.of(stored.split(",")));
            missing.removeAll(Set.of(names.split(",")));
            for (String each : missing) {
                found.add(failure("was woven before " + each
                        + " existed, which its state may contain now; compile it again, as mvn clean does"));
            }
        }
        return found;
    }

    private boolean isUnsaved(ClassModel part) {
        return (part.access() & NOT_MADE_SO) == 0
                && (part.isWoven() ? !Names.isSaveable(part) : passed.test(part.name()));
    }

    private boolean isOutOfReach(ClassModel part) {
        return (part.access() & NOT_MADE_SO) == 0
                && !part.isWoven()
                && Application.of(type.name()).has(part.name())
                && unreachable.test(part.name())
                && index.annotation(part, "Ldev/reknit/Checkpointed;").isEmpty()
                && index.services(StateCodec.class.getName()).isEmpty()
                && !mayHoldBeans();
    }

    private boolean losesTransients(ClassModel part) {
        return library.test(part.name())
                && LibraryTransients.needInitializers(part, index)
                && index.services(StateCodec.class.getName()).isEmpty()
                && !mayHoldBeans();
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

    private static String whatWasDone(ClassModel part) {
        return part.isWoven()
                ? "woven before that was known; compile that again, as mvn clean does"
                : "loaded before that was known, so that its objects can be saved by a StateCodec only; have this class"
                        + " loaded first, or weave both at build time";
    }

    private static Failure failure(String why) {
        return new Failure(Severity.ERROR, why);
    }
}
