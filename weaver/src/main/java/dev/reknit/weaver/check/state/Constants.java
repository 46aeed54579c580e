package dev.reknit.weaver.check.state;

import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.runtime.internal.SourceProbe;
import dev.reknit.runtime.state.fields.EphemeralSetting;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Display;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.model.Application;
import dev.reknit.weaver.model.CallGraph;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.CodeUses;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.NamedConstants;
import dev.reknit.weaver.model.SerialForms;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.utility.OpenedClassReader;
import org.jspecify.annotations.Nullable;

/**
 * Checks the constants that a durable state may refer to. For an enum, or a class whose fields are all final, only the name of
 * the constant is saved. For other classes only the contents are saved, so the constant is recovered as a copy,
 * unless {@link NamedConstants} has it.
 */
final class Constants {
    private static final Pattern MUTABLE_TYPES = Pattern.compile(
            "java/util/(concurrent/)?\\w*(List|Map|Set|Queue|Deque)|java/util/concurrent/atomic/.*|java/lang/StringBu.*");

    private final AnnotationUse durable;
    private final ClassModel type;
    private final Set<String> mutableFields = new TreeSet<>();

    private Constants(AnnotationUse durable, ClassModel type) {
        this.durable = durable;
        this.type = type;
    }

    static void check(AnnotationUse durable, StateTypes types, Problems problems) {
        Map<String, ClassModel> models = byDescriptor(durable, types);
        for (ClassModel each : models.values()) {
            Constants constants = new Constants(durable, each);
            constants.check(problems);
            constants.checkConstantsOfOthers(models, constants::isRecoveredUnequal, problems);
        }
    }

    /** Rejects each constant that is recovered as a copy, and that one of some classes compares by {@code ==}. */
    static void checkCompared(AnnotationUse durable, StateTypes types, Collection<String> classes, Problems problems) {
        Map<String, ClassModel> models = byDescriptor(durable, types);
        ComparedConstants compared = new ComparedConstants(durable.index(), each -> {
            ClassModel value = models.get(each.descriptor());
            return value != null
                    && durable.index()
                            .find(each.owner())
                            .filter(holder -> new Constants(durable, holder).isCopied(each.name(), value))
                            .isPresent();
        });
        for (String each : new TreeSet<>(classes)) {
            compared.find(each, (constant, method) -> {
                String name = Display.dotted(constant.owner()) + "." + constant.name();
                problems.error(
                        durable,
                        "may refer to " + name + ", which is recovered as a copy, and which "
                                + Display.dotted(method.owner()) + "." + method.name()
                                + " compares by ==; compare it by equals; or, "
                                + EphemeralSetting.constantAdvice(name));
            });
        }
    }

    /** Returns whether a static field of {@link #type} is a constant that is not saved by its name. */
    private boolean isCopied(String field, ClassModel value) {
        ClassIndex index = durable.index();
        boolean isOfOwnClass = index.withSuperclasses(value).stream()
                .anyMatch(each -> each.name().equals(type.name()));
        boolean isNamed = isOfOwnClass
                ? (value.access() & Opcodes.ACC_RECORD) == 0
                        && !value.isInterface()
                        && ConstantHolders.isFinal(value, index)
                : Application.of(index, durable.type().name()).weaves(value)
                        && ConstantHolders.keepsIdentity(type, value, index);
        return !isNamed
                && (value.access() & Opcodes.ACC_ENUM) == 0
                && !isDurable(value)
                && undeclaredConstants().stream().anyMatch(each -> each.name().equals(field));
    }

    /**
     * Adds the constants that {@link #check} does not see: those of the module's other classes and interfaces, those of
     * abstract types, and the declared ones.
     */
    static void checkModule(
            AnnotationUse durable, StateTypes types, Function<String, Set<String>> subtypes, Problems problems) {
        Map<String, ClassModel> models = byDescriptor(durable, types);
        Set<String> owners = new TreeSet<>(subtypes.apply(DurableCheck.ANY_TYPE));
        models.values().forEach(each -> owners.add(each.name()));
        for (String name : owners) {
            boolean isChecked = models.containsKey("L" + name + ";");
            durable.index()
                    .find(name)
                    .map(each -> new Constants(durable, each))
                    .ifPresent(constants -> constants.checkConstantsOfOthers(
                            models,
                            value -> isAbstract(value)
                                    ? constants.hasUnequalSubtype(value, subtypes, new HashSet<>())
                                    : !isChecked && constants.isRecoveredUnequal(value),
                            problems));
        }
        NamedConstants declared = durable.index().constants();
        for (ClassModel each : models.values()) {
            Constants constants = new Constants(durable, each);
            constants.checkInterned(problems);
            boolean isNamed = (each.access() & Opcodes.ACC_ENUM) == 0
                    && !constants.isDurable(each)
                    && declared.hasType(each.name());
            if (isNamed && TypeVerdicts.extendsCollection(each, durable.index())) {
                constants.mutableFields.add("its contents");
            }
            if (isNamed && constants.findMutableFields()) {
                problems.warning(
                        WeaveCode.CONSTANT_MAY_CHANGE,
                        durable,
                        "may refer to a " + each.binaryName() + " that " + SourceProbe.CONSTANTS
                                + " declares, of which only the name is saved, so that changes of "
                                + String.join(", ", constants.mutableFields)
                                + " are lost; declare only the constants that never change");
            }
        }
    }

    private static Map<String, ClassModel> byDescriptor(AnnotationUse durable, StateTypes types) {
        Set<String> names = new TreeSet<>(types.declared());
        names.addAll(types.enums());
        names.removeIf(CallGraph.ofLibraries(durable.index(), durable.type()));
        Map<String, ClassModel> models = new LinkedHashMap<>();
        for (String each : names) {
            durable.index()
                    .find(each)
                    .filter(type -> !SerialForms.isOfLibrary(type, durable.type(), durable.index()))
                    .ifPresent(type -> models.put("L" + each + ";", type));
        }
        return models;
    }

    /** Reports the undeclared constants of {@link #type}, once for each of their types that a copy does not equal. */
    private void checkConstantsOfOthers(
            Map<String, ClassModel> byDescriptor, Predicate<ClassModel> isUnequal, Problems problems) {
        Set<String> reported = new TreeSet<>();
        for (FieldModel each : undeclaredConstants()) {
            ClassModel value = byDescriptor.get(each.descriptor());
            if (value != null && reported.add(value.name()) && isUnequal.test(value)) {
                problems.warning(
                        WeaveCode.STATE_CONSTANT_UNEQUAL,
                        durable,
                        "may refer to " + type.binaryName() + "." + each.name()
                                + ", which is recovered as a copy that does not equal it; give " + value.binaryName()
                                + " equals and hashCode" + adviceFor(each));
            }
        }
    }

    /** Reports a class without constants or {@code equals} that keeps its instances in a static array or collection. */
    private void checkInterned(Problems problems) {
        String own = "L" + type.name() + ";";
        boolean isUnequal = hasIdentity(
                        type,
                        each -> each.method("readResolve", "()Ljava/lang/Object;")
                                .isPresent())
                && NamedConstants.of(type).noneMatch(each -> each.descriptor().equals(own));
        type.fields().stream()
                .filter(each -> isUnequal && each.isStatic())
                .filter(each -> each.descriptor().endsWith("[" + own)
                        || (each.descriptor().matches("Ljava/util/.*(List|Map|Set);")
                                && String.valueOf(each.signature()).contains(own)))
                .findFirst()
                .ifPresent(each -> problems.warning(
                        WeaveCode.STATE_CONSTANT_UNEQUAL,
                        durable,
                        "may refer to an element of " + type.binaryName() + "." + each.name()
                                + ", which is recovered as a copy that does not equal it; give " + type.binaryName()
                                + " equals and hashCode, and do not compare it by ==; or exclude that class from"
                                + " weaving, and save it by a StateCodec that looks it up"));
    }

    private List<FieldModel> undeclaredConstants() {
        return NamedConstants.of(type)
                .filter(each -> !durable.index().constants().includes(type, each))
                .toList();
    }

    /** The line names the field, or its class if that has further constants of the same type. */
    private String adviceFor(FieldModel field) {
        boolean isSingle = undeclaredConstants().stream()
                .noneMatch(each -> each != field && each.descriptor().equals(field.descriptor()));
        return "; or, " + EphemeralSetting.constantAdvice(type.binaryName() + (isSingle ? "." + field.name() : ""));
    }

    private static boolean isAbstract(ClassModel value) {
        return (value.access() & (Opcodes.ACC_ABSTRACT | Opcodes.ACC_ENUM)) == Opcodes.ACC_ABSTRACT;
    }

    /** A type without a known subtype counts too, since its constants are lambdas or of a library. */
    private boolean hasUnequalSubtype(ClassModel value, Function<String, Set<String>> subtypes, Set<String> seen) {
        Set<String> direct = subtypes.apply(value.name());
        return direct.isEmpty()
                || direct.stream()
                        .filter(seen::add)
                        .flatMap(each -> durable.index().find(each).stream())
                        .anyMatch(each ->
                                isAbstract(each) ? hasUnequalSubtype(each, subtypes, seen) : isRecoveredUnequal(each));
    }

    /** The constants in a value's own class or its superclasses are saved by name without a declaration. */
    private boolean isRecoveredUnequal(ClassModel value) {
        return hasIdentity(value, each -> each.name().equals(type.name()))
                && !(Application.of(durable.index(), durable.type().name()).weaves(value)
                        && ConstantHolders.keepsIdentity(type, value, durable.index()));
    }

    /** Returns whether a class is saved as data without {@code equals}, and no class of its hierarchy is exempt. */
    private boolean hasIdentity(ClassModel value, Predicate<ClassModel> isExempt) {
        return (value.access() & (Opcodes.ACC_ENUM | Opcodes.ACC_RECORD | Opcodes.ACC_ABSTRACT)) == 0
                && !isDurable(value)
                && !TypeVerdicts.extendsCollection(value, durable.index())
                && durable.index().withSuperclasses(value).stream()
                        .filter(each -> !each.name().equals("java/lang/Object"))
                        .noneMatch(each -> isExempt.test(each)
                                || each.method("equals", "(Ljava/lang/Object;)Z")
                                        .isPresent());
    }

    private boolean isDurable(ClassModel value) {
        return DurableCheck.isDurable(new AnnotationUse(value, null, null, durable.annotation(), durable.index()));
    }

    private void check(Problems problems) {
        boolean isEnum = (type.access() & Opcodes.ACC_ENUM) != 0;
        FieldModel field = undeclaredConstants().stream()
                .filter(each -> each.descriptor().equals("L" + type.name() + ";"))
                .findFirst()
                .orElse(null);
        if (field == null
                || (type.access() & Opcodes.ACC_RECORD) != 0
                || type.isInterface()
                || isDurable(type)
                || TypeVerdicts.extendsCollection(type, durable.index())) {
            return;
        }
        String constant = type.binaryName() + "." + field.name();
        if (!isEnum && !type.fields().stream().filter(State::has).allMatch(FieldModel::isFinal)) {
            if (hasIdentity(type, _ -> false)) {
                problems.warning(
                        WeaveCode.STATE_CONSTANT_UNEQUAL,
                        durable,
                        "may refer to " + constant + ", which is recovered as a copy that does not equal it, since its"
                                + " class has fields that are not final; use null or a field of the durable object in"
                                + " its place" + adviceFor(field));
            }
        } else if (findMutableFields()) {
            problems.warning(
                    WeaveCode.STATE_CONSTANT_MUTABLE,
                    durable,
                    "may refer to " + constant + ", of which only the name is saved, so that changes of "
                            + String.join(", ", mutableFields)
                            + " are neither saved nor rolled back; keep that in the durable object, or mark it"
                            + " @Ephemeral");
        }
    }

    private boolean findMutableFields() {
        String host = type.nest().host() == null ? type.name() : type.nest().host();
        List<String> writers = new ArrayList<>(List.of(durable.type().name(), host));
        durable.index().find(host).ifPresent(each -> writers.addAll(each.nest().members()));
        for (String each : Set.copyOf(writers)) {
            CodeUses.read(
                    durable.index(), each, method -> new Writes(each.equals(type.name()) && method.startsWith("<")));
        }
        return !mutableFields.isEmpty();
    }

    /**
     * Finds the fields that are written after construction, or initialized with a mutable collection or similar object.
     */
    private final class Writes extends MethodVisitor {
        private final boolean initializes;
        private @Nullable String justConstructed;

        Writes(boolean initializes) {
            super(OpenedClassReader.ASM_API);
            this.initializes = initializes;
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String method, String descriptor, boolean isInterface) {
            justConstructed = method.equals("<init>") ? owner : null;
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String field, String descriptor) {
            if (opcode == Opcodes.PUTFIELD
                    && owner.equals(type.name())
                    && type.field(field).filter(State::has).isPresent()
                    && (!initializes
                            || (justConstructed != null
                                    && MUTABLE_TYPES.matcher(justConstructed).matches()))) {
                mutableFields.add(field);
            }
            justConstructed = null;
        }
    }
}
