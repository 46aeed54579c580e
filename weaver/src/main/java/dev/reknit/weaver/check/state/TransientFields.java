package dev.reknit.weaver.check.state;

import dev.reknit.runtime.encoding.types.StateReader;
import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.runtime.state.fields.FieldRole;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.model.Application;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.CodeUses;
import dev.reknit.weaver.model.CodeUses.Use;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.RawClassFile;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import net.bytebuddy.jar.asm.Type;

/**
 * Warns of the transient fields of parts that are empty after recovery. Either the class writes them to its serialized
 * form, which is not used for a woven class, or a constructor sets them, which recovery does not run.
 */
public final class TransientFields {
    public static final String AFTER_RECOVERY = "Ldev/reknit/AfterRecovery;";
    /** The descriptor of the constructor that weaving adds, with copies of the initializers that recovery can run. */
    private static final String RECOVERY_CONSTRUCTOR = "(" + Type.getDescriptor(StateReader.class) + ")V";

    private TransientFields() {}

    /** Checks the types of {@code state}. Those that {@code declared} lacks may be held as one of their supertypes. */
    static void check(AnnotationUse durable, StateTypes state, StateTypes declared, Problems problems) {
        Application application = Application.of(durable.index(), durable.type().name());
        List<ClassModel> types = new TreeSet<>(state.declared())
                .stream()
                        .filter(application::has)
                        .flatMap(each -> durable.index().find(each).stream())
                        .toList();
        for (ClassModel each : types) {
            AnnotationUse part = new AnnotationUse(
                    each, /* method= */ null, /* field= */ null, durable.annotation(), durable.index());
            Set<String> serialized = application.weaves(each) && !DurableCheck.isDurable(part)
                    ? serialized(each, durable.index())
                    : Set.of();
            if (!serialized.isEmpty()) {
                problems.warning(
                        WeaveCode.STATE_TRANSIENT_UNSET,
                        durable,
                        "may refer to a " + each.binaryName()
                                + ", which is woven, so its serialized form is not used, and the transient fields of that form are lost ("
                                + String.join(", ", serialized)
                                + "); remove transient, or exclude the class from weaving");
            }
            Set<String> unset = unset(part, application);
            unset.removeAll(serialized);
            List<String> heldAs = declared.declared().contains(each.name())
                    ? List.of(each.name())
                    : state.declared().stream()
                            .filter(name -> durable.types().is(each.name(), name))
                            .toList();
            if (!unset.isEmpty() && !DurableCheck.isDurable(part) && isRecreated(heldAs, durable.type(), types)) {
                problems.warning(
                        WeaveCode.STATE_TRANSIENT_UNSET,
                        durable,
                        "may refer to a " + each.binaryName()
                                + ", which is recovered without its constructor, and so without "
                                + String.join(", ", unset)
                                + "; set transient fields in a method with @AfterRecovery, or make them @Ephemeral"
                                + " if null or 0 will do");
            }
        }
    }

    /**
     * Returns the transient fields that a class writes to its serialized form, unless it can rebuild them after
     * recovery.
     */
    private static Set<String> serialized(ClassModel type, ClassIndex index) {
        Set<String> fields = new TreeSet<>();
        for (MethodModel each : type.methods()) {
            if (each.annotation(AFTER_RECOVERY).isPresent()) {
                return Set.of();
            }
            if (each.name().equals("writeObject") || each.name().equals("writeExternal")) {
                addTransientsUsedBy(each, type, new CodeUses(index), fields);
            }
        }
        return fields;
    }

    /**
     * Returns the transient fields that constructors set, unless recovery runs their initializers or a method that may
     * set them.
     */
    private static Set<String> unset(AnnotationUse part, Application application) {
        CodeUses code = new CodeUses(part.index());

        Set<String> unset = new TreeSet<>();
        for (ClassModel type : part.hierarchy().classes()) {
            if (RawClassFile.isPlatform(type.name())
                    || !UnwovenClasses.dropsTransients(type, part.type(), application)) {
                break;
            }
            Set<String> setByConstructors = new TreeSet<>();
            // A woven class already has its recovery constructor, which the loop reads instead. A subclass of a
            // collection gets none.
            Set<String> setByRecovery = new TreeSet<>(
                    type.isWoven() || TypeVerdicts.extendsCollection(type, part.index())
                            ? Set.of()
                            : TransientInitializers.of(type, part.index()).keySet());
            for (MethodModel method : type.methods()) {
                if (method.annotation(AFTER_RECOVERY).isPresent()) {
                    return new TreeSet<>();
                }
                if (method.name().equals("<init>")
                        && type.fields().stream().anyMatch(each -> each.role() == FieldRole.TRANSIENT)) {
                    Set<String> into =
                            method.descriptor().equals(RECOVERY_CONSTRUCTOR) ? setByRecovery : setByConstructors;
                    addTransientsUsedBy(method, type, code, into);
                }
            }
            setByConstructors.removeAll(setByRecovery);
            unset.addAll(setByConstructors);
        }
        return unset;
    }

    private static void addTransientsUsedBy(MethodModel method, ClassModel type, CodeUses code, Set<String> into) {
        code.of(new Use(/* isField= */ false, type.name(), method.name(), method.descriptor())).stream()
                .filter(use -> use.isField() && use.owner().equals(type.name()))
                .flatMap(use -> type.field(use.name()).stream())
                .filter(field -> field.role() == FieldRole.TRANSIENT)
                .forEach(field -> into.add(field.name()));
    }

    /**
     * Returns whether recovery creates new instances of a class. If only final fields of the durable object refer to an
     * object, recovery restores that object in place instead, so its transient fields keep their values.
     */
    private static boolean isRecreated(List<String> heldAs, ClassModel durable, List<ClassModel> types) {
        List<String> descriptors = heldAs.stream().map(each -> "L" + each + ";").toList();
        Predicate<FieldModel> isRestoredInPlace = each -> each.isFinal() && descriptors.contains(each.descriptor());
        Stream<FieldModel> otherStateFields = types.stream()
                .flatMap(type -> type.fields().stream()
                        .filter(each -> State.has(each)
                                && !(type.name().equals(durable.name()) && isRestoredInPlace.test(each))));
        // The generic signature is searched too, so that a List<Part> counts as a reference to the part.
        return durable.fields().stream().noneMatch(isRestoredInPlace)
                || otherStateFields.anyMatch(
                        each -> descriptors.stream().anyMatch((each.descriptor() + each.signature())::contains));
    }
}
