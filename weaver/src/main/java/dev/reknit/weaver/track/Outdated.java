package dev.reknit.weaver.track;

import dev.reknit.runtime.encoding.StateCodec;
import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.runtime.state.fields.EphemeralSetting;
import dev.reknit.weaver.check.Problem.Severity;
import dev.reknit.weaver.check.state.UnwovenClasses;
import dev.reknit.weaver.model.Application;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.Marks;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.Origin;
import dev.reknit.weaver.track.TrackingDecisions.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import net.bytebuddy.jar.asm.Opcodes;

/**
 * Reports the <i>parts</i> of a checkpointed class, the classes in its state, that are not woven as that state needs.
 * There are two causes:
 *
 * <ul>
 *   <li>A class is <i>outdated</i>: it was woven, or left unwoven, before the weaver knew of all related classes. That
 *       happens in incremental builds, and under the agent when a class is loaded before the durable class that
 *       contains it. A woven class cannot be woven again, so a part may not be saveable, or be missing from the
 *       <i>allowlist</i>, which names the classes that recovery may instantiate.
 *   <li>A class belongs to a library or to another module, and so stays unwoven, although that changes how it is saved
 *       or rolled back.
 * </ul>
 *
 * <p>Each kind of checkpointed class has one entry point: {@link #ofWovenDurableClass}, {@link #ofNewDurableClass} and
 * {@link #ofRolledBackClass}.
 *
 * @param type the checkpointed class whose state is examined
 * @param wasSkipped tests, by internal name, whether a weavable class was left unwoven
 * @param isLibrary tests whether a class belongs to a library or to another module, and is not woven
 */
record Outdated(ClassIndex index, ClassModel type, Predicate<String> wasSkipped, Predicate<String> isLibrary) {

    private static final int NOT_SAVED_BY_WEAVING =
            Opcodes.ACC_INTERFACE | Opcodes.ACC_ABSTRACT | Opcodes.ACC_ENUM | Opcodes.ACC_RECORD;

    /**
     * Checks a durable class that was woven earlier, and returns an error for each class that its allowlist lacks.
     *
     * @param methods the methods whose arguments are stored too
     */
    List<Failure> ofWovenDurableClass(List<MethodModel> methods, Subtypes subtypes) {
        Set<String> missing = new TreeSet<>(storableClasses(methods, subtypes));
        List<Failure> found = new ArrayList<>();
        Object allowlist = type.field(Marks.CLASSES).map(FieldModel::constant).orElse(null);
        if (allowlist instanceof String names) {
            missing.removeAll(Set.of(names.split(",")));
            missing.removeIf(each -> isLibrary.test(each.replace('.', '/')));
            for (String each : missing) {
                found.add(error("was woven before " + each
                        + " existed, which its state may contain now; compile it again, as mvn clean does"));
            }
        }
        return found;
    }

    /**
     * Checks a durable class that is being woven. The checks of unwoven parts look only at the <i>exposed</i> ones,
     * which are not internal to the serialized form of a library.
     *
     * @param methods the methods whose arguments are stored too
     * @param logsEffects whether redo records have to restore the state, since no call is replayed
     */
    List<Failure> ofNewDurableClass(List<MethodModel> methods, Subtypes subtypes, boolean logsEffects) {
        List<Failure> found = outdatedParts(storableClasses(methods, subtypes));
        Set<String> exposed = AllowedClasses.exposed(type, methods, index, subtypes);
        List<Failure> undeclared = undeclaredParts(exposed);
        if (!undeclared.isEmpty()) {
            return undeclared;
        }
        List<Failure> unwoven = logsEffects ? wronglySavedLibraryParts(exposed) : List.of();
        found.addAll(unwoven);
        if (unwoven.stream().noneMatch(each -> each.severity() == Severity.ERROR)) {
            found.addAll(ownPartsWithStoredTransients(exposed, subtypes));
        }
        if (found.isEmpty()) { // The general warning is omitted if there is a specific finding.
            found.addAll(mutablePartsOfOtherModules(exposed));
        }
        return found;
    }

    /** The transient fields of a dependency get no warning, since the user can neither edit nor weave its classes. */
    private boolean isDependency(ClassModel part) {
        return index.origin(part.name()).kind() == Origin.Kind.DEPENDENCY;
    }

    /**
     * Returns whether a class is known to be the user's own. The agent cannot tell that of another jar or folder, and an
     * exclusion is the way to declare a library that keeps its data in transient fields.
     */
    private boolean isOfProject(ClassModel part) {
        Origin origin = index.origin(part.name());
        return origin.equals(Origin.MODULE) || origin.equals(Origin.OWN);
    }

    // ---- outdated parts

    /** Returns the binary names of the classes whose instances may be stored, as they are known now. */
    private List<String> storableClasses(List<MethodModel> methods, Subtypes subtypes) {
        return List.of(AllowedClasses.of(type, methods, index, subtypes).split(","));
    }

    /** Returns a problem for each part that should have been made saveable, and was not. */
    private List<Failure> outdatedParts(List<String> stored) {
        List<Failure> found = new ArrayList<>();
        for (String each : stored) {
            ClassModel part = index.find(each.replace('.', '/')).orElse(null);
            if (part != null && isUnsaved(part)) {
                // An unwoven part is still saved as a library class. That is no error if the result is the same.
                boolean isSavedAlike = !part.isWoven() && !UnwovenClasses.differsFromWoven(part, index);
                Severity severity = isSavedAlike ? Severity.WARNING : Severity.ERROR;
                found.add(new Failure(severity, "has state of type " + each + ", which was " + whatWasDone(part)));
            }
        }
        return found;
    }

    /** Returns whether a part should have been made saveable, but was woven without that, or was skipped. */
    private boolean isUnsaved(ClassModel part) {
        if ((part.access() & NOT_SAVED_BY_WEAVING) != 0) {
            return false;
        }
        return part.isWoven() ? !Names.isSaveable(part) && !isLibrary.test(part.name()) : wasSkipped.test(part.name());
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

    // ---- parts that stay unwoven

    /** Returns an error if an unwoven part may be the application's, since a library's class is saved otherwise. */
    private List<Failure> undeclaredParts(Set<String> stored) {
        Application application = Application.of(index, type.name());
        for (String each : stored) {
            ClassModel part = index.find(each.replace('.', '/')).orElse(null);
            if (part != null
                    && (part.access() & (Opcodes.ACC_ENUM | Opcodes.ACC_RECORD)) == 0
                    && application.mayHave(part.name())
                    && !index.origin(part.name()).equals(application.home())
                    && isLibrary.test(part.name())) {
                String pattern = "".equals(application.prefix()) ? each : application.prefix() + "*";
                return List.of(new Failure(
                        Severity.ERROR,
                        "has state of type " + each + " from another jar or folder; add the agent option" + " state="
                                + pattern + " if those classes are yours, or else state=none",
                        WeaveCode.STATE_MODULE_UNWOVEN));
            }
        }
        return List.of();
    }

    /**
     * Returns an error for each unwoven part that cannot be saved, and a warning for each that may be a library's,
     * and whose transient fields are saved. Returns nothing if the runtime may treat the parts otherwise, as beans or through a codec.
     */
    private List<Failure> wronglySavedLibraryParts(Set<String> stored) {
        List<Failure> found = new ArrayList<>();
        for (String each : stored) {
            ClassModel part = index.find(each.replace('.', '/')).orElse(null);
            if (part == null
                    || (part.access() & (Opcodes.ACC_ENUM | Opcodes.ACC_RECORD)) != 0
                    || !isLibrary.test(part.name())) {
                continue;
            }
            String whyUnsaveable = UnwovenClasses.whyUnsaveable(part, index);
            List<String> transients =
                    isDependency(part) || isOfProject(part) ? List.of() : UnwovenClasses.savedTransients(part, index);
            if (whyUnsaveable != null) {
                if (isDependency(part) && UnwovenClasses.isRejectedAtRunTime(part, index)) {
                    continue; // The state may have no such object.
                }

                found.add(error("has state of type " + each + ", which is not woven, and " + whyUnsaveable
                        + "; provide a StateCodec for it" + (isDependency(part) ? orDeclare(part) : orWeave(part))));
            } else if (!transients.isEmpty()) {
                found.add(transientsAreState(Severity.WARNING, part, transients));
            }
        }
        return found.isEmpty() || !possibleBeans().isEmpty() || hasCodecs() ? List.of() : found;
    }

    /** Returns an error for each unwoven class of the project whose transient fields would be stored. */
    private List<Failure> ownPartsWithStoredTransients(Set<String> stored, Subtypes subtypes) {
        Set<String> saved = new TreeSet<>(stored);
        for (ClassModel bean : possibleBeans()) {
            saved.removeAll(AllowedClasses.exposed(bean, List.of(), index, subtypes));
        }
        List<Failure> found = new ArrayList<>();
        for (String each : saved) {
            ClassModel part = index.find(each.replace('.', '/')).orElse(null);
            if (part != null
                    && (part.access() & (Opcodes.ACC_ENUM | Opcodes.ACC_RECORD)) == 0
                    && isLibrary.test(part.name())
                    && isOfProject(part)) {
                List<String> transients = UnwovenClasses.savedTransients(part, index);
                if (!transients.isEmpty() && !UnwovenClasses.hasCodec(part, index)) {
                    found.add(transientsAreState(Severity.ERROR, part, transients));
                }
            }
        }
        return found;
    }

    /** Returns whether the application has any codec, which may save the classes that weaving has not made saveable. */
    private boolean hasCodecs() {
        return !index.services(StateCodec.class.getName()).isEmpty();
    }

    /**
     * Returns the types of the final fields that hold a constructor argument, if Spring is present. Only the runtime
     * knows whether such an argument is a bean, and therefore is not saved.
     */
    private List<ClassModel> possibleBeans() {
        if (index.find("org/springframework/beans/factory/BeanFactory").isEmpty()) {
            return List.of();
        }
        return type.methods().stream()
                .flatMap(each -> each.writes().stream())
                .filter(write -> write.isGiven())
                .flatMap(write -> type.field(write.field()).filter(FieldModel::isFinal).stream())
                .map(FieldModel::descriptor)
                .filter(each -> each.startsWith("L") && !each.startsWith("Ljava/"))
                .flatMap(each -> index.find(each.substring(1, each.length() - 1)).stream())
                .toList();
    }

    /** Returns one warning if the state has mutable classes of modules that are not woven as state. */
    private List<Failure> mutablePartsOfOtherModules(Set<String> stored) {
        List<String> names = stored.stream()
                .flatMap(each -> index.find(each.replace('.', '/')).stream())
                .filter(each -> index.origin(each.name()).equals(Origin.MODULE)
                        && isLibrary.test(each.name())
                        && isMutable(each))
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
        return (part.access() & (Opcodes.ACC_ENUM | Opcodes.ACC_RECORD)) == 0
                && index.withSuperclasses(part).stream()
                        .flatMap(each -> each.fields().stream())
                        .filter(each -> each.role().isSaved())
                        .anyMatch(each -> !each.isFinal() || isArrayOrMutableJdkType(each.descriptor()));
    }

    /** A value of any other class is a part itself, and is judged on its own. */
    private boolean isArrayOrMutableJdkType(String descriptor) {
        return descriptor.matches("(\\[|Ljava/).*")
                && !FieldChoice.forTypeQueries(index).needsNoCopy(descriptor);
    }

    private Failure transientsAreState(Severity severity, ClassModel part, List<String> transients) {
        return new Failure(
                severity,
                "has state of type " + part.binaryName() + ", which is not woven, so its transient fields are state ("
                        + String.join(", ", transients)
                        + "); remove transient if they hold data, or else mark them @Ephemeral" + orWeave(part)
                        + (index.origin(part.name()).isJar()
                                ? ". For a library's class, add exclude=" + part.binaryName()
                                : ""));
    }

    /** Returns the further remedy of declaring a final transient field ephemeral; empty if the class has none. */
    private String orDeclare(ClassModel part) {
        return UnwovenClasses.needingInitializers(part, index).stream()
                .filter(each -> each.isFinal() && part.fields().contains(each))
                .findFirst()
                .map(each -> ", or, " + EphemeralSetting.advice(part.binaryName(), each.name()))
                .orElse("");
    }

    /** Returns the further remedy of weaving a class, or the superclass that keeps it unwoven. */
    private String orWeave(ClassModel part) {
        return switch (index.origin(part.name()).kind()) {
            case DEPENDENCY -> "";
            case MODULE -> ", or " + UnwovenClasses.WEAVE_MODULE;
            case OWN -> ", or weave its superclass; set state = true for the plugin in its module";
            case FOLDER, JAR, BUNDLE -> ", or weave it if it is yours; add the agent option state=" + part.binaryName();
        };
    }

    private static Failure error(String why) {
        return new Failure(Severity.ERROR, why);
    }
}
