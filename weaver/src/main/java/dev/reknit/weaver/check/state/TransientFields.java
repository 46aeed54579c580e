package dev.reknit.weaver.check.state;

import dev.reknit.runtime.encoding.StateReader;
import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.runtime.state.fields.FieldRole;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Subject;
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
 * Warns of transient fields in a durable state that a constructor sets, because objects are recovered from a checkpoint
 * without running a constructor.
 */
public final class TransientFields {
    public static final String AFTER_RECOVERY = "Ldev/reknit/AfterRecovery;";
    private static final String RECOVERY_CONSTRUCTOR = "(" + Type.getDescriptor(StateReader.class) + ")V";

    private TransientFields() {}

    static void check(Subject durable, StateTypes state, Problems problems) {
        Application application = Application.of(durable.index(), durable.type().name());
        List<ClassModel> types = new TreeSet<>(state.declared())
                .stream()
                        .filter(application::has)
                        .flatMap(each -> durable.index().find(each).stream())
                        .toList();
        for (ClassModel each : types) {
            Subject part = new Subject(each, null, null, durable.annotation(), durable.index());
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
            if (!unset.isEmpty() && !DurableCheck.isDurable(part) && isRecreated(each, durable.type(), types)) {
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
                new CodeUses(index)
                        .of(new Use(false, type.name(), each.name(), each.descriptor())).stream()
                                .filter(use -> use.isField() && use.owner().equals(type.name()))
                                .flatMap(use -> type.field(use.name()).stream())
                                .filter(field -> field.role() == FieldRole.TRANSIENT)
                                .forEach(field -> fields.add(field.name()));
            }
        }
        return fields;
    }

    /**
     * Returns the transient fields that constructors set, unless recovery runs their initializers or a method that may
     * set them.
     */
    private static Set<String> unset(Subject part, Application application) {
        CodeUses code = new CodeUses(part.index());

        Set<String> unset = new TreeSet<>();
        for (ClassModel type : part.hierarchy().classes()) {
            if (RawClassFile.isPlatform(type.name())
                    || !UnwovenClasses.dropsTransients(type, part.type(), application)) {
                break;
            }
            Set<String> written = new TreeSet<>();
            Set<String> initialized = new TreeSet<>(
                    type.isWoven()
                            ? Set.of()
                            : TransientInitializers.of(type, part.index()).keySet());
            for (MethodModel method : type.methods()) {
                if (method.annotation(AFTER_RECOVERY).isPresent()) {
                    return new TreeSet<>();
                }
                if (method.name().equals("<init>")
                        && type.fields().stream().anyMatch(each -> each.role() == FieldRole.TRANSIENT)) {
                    Set<String> into = method.descriptor().equals(RECOVERY_CONSTRUCTOR) ? initialized : written;
                    code.of(new Use(false, type.name(), method.name(), method.descriptor())).stream()
                            .filter(each -> each.isField() && each.owner().equals(type.name()))
                            .flatMap(each -> type.field(each.name()).stream())
                            .filter(each -> each.role() == FieldRole.TRANSIENT)
                            .forEach(each -> into.add(each.name()));
                }
            }
            written.removeAll(initialized);
            unset.addAll(written);
        }
        return unset;
    }

    /**
     * Returns whether recovery creates new instances of a class. If only final fields of the durable object refer to an
     * object, recovery restores that object in place instead, so its transient fields keep their values.
     */
    private static boolean isRecreated(ClassModel part, ClassModel durable, List<ClassModel> types) {
        String descriptor = "L" + part.name() + ";";
        Predicate<FieldModel> isRestoredInPlace =
                each -> each.isFinal() && each.descriptor().equals(descriptor);
        Stream<FieldModel> others = types.stream()
                .flatMap(type -> type.fields().stream()
                        .filter(each -> State.has(each)
                                && !(type.name().equals(durable.name()) && isRestoredInPlace.test(each))));
        return durable.fields().stream().noneMatch(isRestoredInPlace)
                || others.anyMatch(each -> (each.descriptor() + each.signature()).contains(descriptor));
    }
}
