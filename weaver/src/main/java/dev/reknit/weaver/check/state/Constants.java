package dev.reknit.weaver.check.state;

import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Subject;
import dev.reknit.weaver.model.CallGraph;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.CodeUses;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.SerialForms;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.utility.OpenedClassReader;
import org.jspecify.annotations.Nullable;

/**
 * Warns of mutable constants in a durable state. For an enum, or a class whose fields are all final, only the name of
 * the constant is saved. For other classes only the contents are saved, so the constant is recovered as a copy.
 */
final class Constants {
    private static final Pattern MUTABLE_TYPES = Pattern.compile(
            "java/util/(concurrent/)?\\w*(List|Map|Set|Queue|Deque)|java/util/concurrent/atomic/.*|java/lang/StringBu.*");

    private final Subject durable;
    private final ClassModel type;
    private final Set<String> mutableFields = new TreeSet<>();

    private Constants(Subject durable, ClassModel type) {
        this.durable = durable;
        this.type = type;
    }

    static void check(Subject durable, StateTypes types, Problems problems) {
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
        for (ClassModel each : models.values()) {
            Constants constants = new Constants(durable, each);
            constants.check(problems);
            constants.checkConstantsOfOthers(models, problems);
        }
    }

    /** Only the constants in a value's own class or its superclasses are saved by name. */
    private void checkConstantsOfOthers(Map<String, ClassModel> byDescriptor, Problems problems) {
        Set<String> reported = new TreeSet<>();
        for (FieldModel each : type.fields()) {
            ClassModel value = each.isStatic() && each.isFinal() ? byDescriptor.get(each.descriptor()) : null;
            if (value != null && isRecoveredUnequal(value) && reported.add(value.name())) {
                problems.warning(
                        WeaveCode.STATE_CONSTANT_UNEQUAL,
                        durable,
                        "may refer to " + type.binaryName() + "." + each.name()
                                + ", which is recovered as a copy that does not equal it; give " + value.binaryName()
                                + " equals and hashCode, and do not compare it by ==");
            }
        }
    }

    private boolean isRecoveredUnequal(ClassModel value) {
        return (value.access() & (Opcodes.ACC_ENUM | Opcodes.ACC_RECORD | Opcodes.ACC_ABSTRACT)) == 0
                && !DurableCheck.isDurable(new Subject(value, null, null, durable.annotation(), durable.index()))
                && durable.index().withSuperclasses(value).stream()
                        .filter(each -> !each.name().equals("java/lang/Object"))
                        .noneMatch(each -> each.name().equals(type.name())
                                || each.method("equals", "(Ljava/lang/Object;)Z")
                                        .isPresent());
    }

    private void check(Problems problems) {
        boolean isEnum = (type.access() & Opcodes.ACC_ENUM) != 0;
        String constant = type.fields().stream()
                .filter(each ->
                        each.isStatic() && each.isFinal() && each.descriptor().equals("L" + type.name() + ";"))
                .map(each -> type.binaryName() + "." + each.name())
                .findFirst()
                .orElse(null);
        if (constant == null
                || (type.access() & Opcodes.ACC_RECORD) != 0
                || type.isInterface()
                || DurableCheck.isDurable(new Subject(type, null, null, durable.annotation(), durable.index()))) {
            return;
        }
        if (!isEnum && !type.fields().stream().filter(State::has).allMatch(FieldModel::isFinal)) {
            problems.warning(
                    WeaveCode.STATE_CONSTANT_COPIED,
                    durable,
                    "may refer to " + constant
                            + ", which is recovered as a copy, since its class has fields that are not final; do"
                            + " not compare it by ==, and use null or a field of the durable object in its place");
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
