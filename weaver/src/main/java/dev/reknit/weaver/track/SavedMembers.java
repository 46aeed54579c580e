package dev.reknit.weaver.track;

import dev.reknit.runtime.WeavingFormat;
import dev.reknit.weaver.check.state.Initializer;
import dev.reknit.weaver.check.state.InputDerivedFields;
import dev.reknit.weaver.check.state.TransientInitializers;
import dev.reknit.weaver.check.state.TransientInitializers.SavedInitializers;
import dev.reknit.weaver.check.state.UnwovenClasses;
import dev.reknit.weaver.model.AnnotationModel;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.CodeUses;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.Marks;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.rewrite.EncodingCalls;
import dev.reknit.weaver.rewrite.Limits;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.FieldVisitor;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;

/**
 * Generates the members that implement {@link dev.reknit.runtime.encoding.types.Saveable}, for a durable class or a
 * class of its state.
 *
 * <p>Final and other fields are written separately, because only a constructor can assign the final ones. Recovery
 * reads the final fields by the generated constructor, or by {@code refill} if the object exists already, and the other
 * fields by {@code load}. If the superclass is saveable too ({@link SavedClass#chained}), each method first calls that
 * of the superclass.
 */
final class SavedMembers {
    private static final int CALLED_BY_RUNTIME = Opcodes.ACC_PUBLIC | Opcodes.ACC_SYNTHETIC;
    private static final int CALLED_BY_SUBCLASSES = Opcodes.ACC_PROTECTED | Opcodes.ACC_SYNTHETIC;
    private static final int CONSTANT =
            Opcodes.ACC_PRIVATE | Opcodes.ACC_STATIC | Opcodes.ACC_FINAL | Opcodes.ACC_SYNTHETIC;
    private static final String TAKES_WRITER = "(L" + Names.WRITER + ";)V";
    private static final String TAKES_READER = "(L" + Names.READER + ";)V";

    /** The stack slots for the object, a writer, and a two-slot number. */
    private static final int STACK = 4;

    private final ClassVisitor into;
    private final ClassModel type;
    private final SavedClass saved;
    private final ClassIndex index;

    SavedMembers(ClassVisitor into, ClassModel type, SavedClass saved, ClassIndex index) {
        this.into = into;
        this.type = type;
        this.saved = saved;
        this.index = index;
    }

    /**
     * Writes the members.
     *
     * @param namedFields the fields that hold a comparator or clock, such as a lambda, which is saved by the name of
     *     its field instead of by value
     * @param creations makes code create tracked collections
     */
    void write(Set<String> namedFields, Function<MethodVisitor, Creations> creations) {
        writeShape();
        writeInitializers(namedFields, creations);
        writeFlags();
        if (saved.hasRecoveryConstructor()) {
            writeConstructor(creations);
        }
        writeSave(Names.SAVE_FINAL, /* finals= */ true);
        writeSave(Names.SAVE, /* finals= */ false);
        writeLoad();
        writeRefill();
    }

    /** Adds the constants that tell the runtime facts about the class. */
    private void writeFlags() {
        if (saved.reflects()) { // Methods may write by reflection, so each commit compares the whole state.
            addConstant(Names.REFLECTS, "Z", 1);
        }
        if (saved.library()) { // Verification does not treat the class as the application's own.
            addConstant(Marks.LIBRARY, "Z", 1);
        }
    }

    /**
     * Generates the constant that {@code Shape} parses: one line for the class and one per field, each with its former
     * names.
     */
    private void writeShape() {
        StringBuilder lines = new StringBuilder(type.binaryName());
        appendFormerNames(lines, type.annotations());
        for (FieldModel each : saved.fields()) {
            lines.append('\n')
                    .append(each.isFinal() ? '=' : '~') // final or not
                    .append(each.name())
                    .append(' ')
                    .append(each.descriptor());
            appendFormerNames(lines, each.annotations());
        }
        Limits.checkText(lines);
        addConstant(Marks.STATE, "Ljava/lang/String;", lines.toString());
        addConstant(Marks.FORMAT, "I", WeavingFormat.NUMBER);
    }

    private static void appendFormerNames(StringBuilder line, List<AnnotationModel> annotations) {
        Object names = AnnotationModel.find(annotations, Names.FORMER_NAMES)
                .map(each -> each.values().get("value"))
                .orElse(null);
        if (names instanceof List<?> several) {
            several.forEach(each -> line.append(' ').append(each));
        }
    }

    /** Generates the constructor for recovery, which reads the final fields and initializes the transient ones. */
    private void writeConstructor(Function<MethodVisitor, Creations> creations) {
        MethodVisitor code = beginMethod(CALLED_BY_SUBCLASSES, "<init>", TAKES_READER);
        if (saved.chained()) {
            callSuper(code, "<init>", TAKES_READER);
        } else {
            code.visitVarInsn(Opcodes.ALOAD, 0);
            code.visitMethodInsn(Opcodes.INVOKESPECIAL, type.superName(), "<init>", "()V", false);
        }
        readFields(code, /* finals= */ true);
        int stack = STACK;
        for (Initializer each : TransientInitializers.of(type, index).values()) {
            each.write(creations.apply(code).markedBy(Names.TRANSIENT_LOG));
            stack = Math.max(stack, each.stack());
        }
        endMethod(code, stack);
    }

    /**
     * Copies field initializers into static methods, which recovery can run without a constructor:
     *
     * <ul>
     *   <li>An {@code initial$} method yields the value that every constructor leaves in a field. It recreates a named
     *       comparator or clock, or fills a final field that was added after the object was saved.
     *   <li>A {@code default$} method fills an added field that is not final. Some constructors may overwrite its
     *       value.
     * </ul>
     *
     * <p>A durable class needs no methods for added fields, because its own constructor runs before recovery.
     */
    private void writeInitializers(Set<String> namedFields, Function<MethodVisitor, Creations> creations) {
        SavedInitializers initializers = TransientInitializers.ofSavedWithDefaults(type, index);
        listVarying(initializers.defaults());
        // The code reads the constant instead of such a field, so recovery need not ask about its saved value.
        addNames(
                "inlined",
                saved.fields().stream()
                        .filter(each -> each.constant() != null)
                        .map(FieldModel::name)
                        .collect(Collectors.toCollection(TreeSet::new)));
        boolean fillsAddedFields = !isDurable();
        if (fillsAddedFields) {
            listInitialized(initializers.definite());
        } else {
            // Recovery asks about any other final field whose constructed value is not the saved one.
            addNames("generated", InputDerivedFields.generated(type, index));
        }
        for (FieldModel each : saved.fields()) {
            Initializer definite = initializers.definite().get(each.name());
            if (definite != null && (namedFields.contains(each.name()) || (fillsAddedFields && each.isFinal()))) {
                writeInitializer("initial$", each, definite, creations);
            }
            Initializer byDefault = initializers.defaults().get(each.name());
            if (byDefault != null && fillsAddedFields && !each.isFinal()) {
                // A field that starts as null, 0 or false in every constructor needs no method.
                boolean alwaysStartsEmpty = definite != null && UnwovenClasses.isReset(byDefault);
                if (!alwaysStartsEmpty) {
                    writeInitializer("default$", each, byDefault, creations);
                }
            }
        }
    }

    /** Returns whether the class is durable itself, as opposed to a part of a durable object's state. */
    private boolean isDurable() {
        return saved.allowlist() != null;
    }

    private void writeInitializer(
            String prefix, FieldModel field, Initializer initializer, Function<MethodVisitor, Creations> creations) {
        int access = Opcodes.ACC_PRIVATE | Opcodes.ACC_STATIC | Opcodes.ACC_SYNTHETIC;
        MethodVisitor code =
                creations.apply(beginMethod(access, Marks.PREFIX + prefix + field.name(), "()" + field.descriptor()));
        initializer.writeValue(code);
        code.visitInsn(Type.getType(field.descriptor()).getOpcode(Opcodes.IRETURN));
        code.visitMaxs(initializer.stack(), 0);
        code.visitEnd();
    }

    /**
     * Lists the fields to which a constructor gives a value of its own, other than null, 0 or false. Recovery can then
     * report such a field if the stored data lacks it. A second list omits those that depend on an argument; recovery
     * must not leave the remaining ones unset.
     */
    private void listInitialized(Map<String, Initializer> initializers) {
        Set<String> names = new TreeSet<>();
        for (MethodModel method : type.methods()) {
            for (MethodModel.FieldWrite each : method.writes()) {
                Initializer known = initializers.get(each.field());
                // A primitive is listed even so, since its 0 or false looks like a value, and a null does not.
                boolean storesArgument = each.isGiven()
                        && type.field(each.field())
                                .filter(field -> field.descriptor().length() > 1)
                                .isPresent();
                if (method.name().equals("<init>")
                        && !each.isStatic()
                        && !storesArgument
                        && (known == null || !UnwovenClasses.isReset(known))) {
                    names.add(each.field());
                }
            }
        }
        addNames("initialized", names);
        if (!names.isEmpty()) {
            names.removeAll(InputDerivedFields.of(type, index).all());
            addNames("computed", names);
        }
    }

    /** Lists the fields whose initializers may yield another value in each process. A cluster cannot add them. */
    private void listVarying(Map<String, Initializer> initializers) {
        CodeUses uses = new CodeUses(index);
        Set<String> names = new TreeSet<>(initializers.keySet());
        names.removeIf(each -> !Objects.requireNonNull(initializers.get(each)).mayVary(type, index, uses));
        addNames("varying", names);
    }

    private void addNames(String constant, Set<String> names) {
        if (!names.isEmpty()) {
            addConstant(Marks.PREFIX + constant, "Ljava/lang/String;", String.join(",", names));
        }
    }

    private void writeSave(String name, boolean finals) {
        MethodVisitor code = beginMethod(CALLED_BY_RUNTIME, name, TAKES_WRITER);
        if (saved.chained()) {
            callSuper(code, name, TAKES_WRITER);
        }
        for (FieldModel each : saved.fields()) {
            if (each.isFinal() == finals) {
                code.visitVarInsn(Opcodes.ALOAD, 1);
                loadField(code, each);
                EncodingCalls.of(each.descriptor()).put(code);
            }
        }
        endMethod(code);
    }

    private void writeLoad() {
        MethodVisitor code = beginMethod(CALLED_BY_RUNTIME, Names.LOAD, TAKES_READER);
        if (saved.chained()) {
            callSuper(code, Names.LOAD, TAKES_READER);
        }
        readFields(code, /* finals= */ false);
        endMethod(code);
    }

    private void readFields(MethodVisitor code, boolean finals) {
        for (FieldModel each : saved.fields()) {
            if (each.isFinal() == finals) {
                code.visitVarInsn(Opcodes.ALOAD, 0);
                code.visitVarInsn(Opcodes.ALOAD, 1);
                EncodingCalls.of(each.descriptor()).take(code);
                code.visitFieldInsn(Opcodes.PUTFIELD, type.name(), each.name(), each.descriptor());
            }
        }
    }

    /**
     * Generates the method that reads the final fields of an existing object. It refills the objects that they refer
     * to, and skips primitive values.
     */
    private void writeRefill() {
        MethodVisitor code = beginMethod(CALLED_BY_RUNTIME, Names.REFILL, TAKES_READER);
        if (saved.chained()) {
            callSuper(code, Names.REFILL, TAKES_READER);
        }
        for (FieldModel each : saved.fields()) {
            if (each.isFinal()) {
                refillField(code, each);
            }
        }
        endMethod(code);
    }

    private void refillField(MethodVisitor code, FieldModel field) {
        Type of = Type.getType(field.descriptor());
        code.visitVarInsn(Opcodes.ALOAD, 1);
        if (of.getSort() >= Type.ARRAY) {
            loadField(code, field);
            code.visitMethodInsn(Opcodes.INVOKEVIRTUAL, Names.READER, "refill", "(Ljava/lang/Object;)V", false);
        } else {
            EncodingCalls.of(field.descriptor()).take(code);
            code.visitInsn(of.getSize() == 2 ? Opcodes.POP2 : Opcodes.POP);
        }
    }

    private void loadField(MethodVisitor code, FieldModel field) {
        code.visitVarInsn(Opcodes.ALOAD, 0);
        code.visitFieldInsn(Opcodes.GETFIELD, type.name(), field.name(), field.descriptor());
    }

    // ---- shared by all members

    private void addConstant(String name, String descriptor, Object value) {
        FieldVisitor field = into.visitField(CONSTANT, name, descriptor, null, value);
        if (field != null) {
            field.visitEnd();
        }
    }

    private MethodVisitor beginMethod(int access, String name, String descriptor) {
        MethodVisitor code = new Limits(into.visitMethod(access, name, descriptor, null, null));
        code.visitCode();
        return code;
    }

    private static void endMethod(MethodVisitor code) {
        endMethod(code, STACK);
    }

    private static void endMethod(MethodVisitor code, int stack) {
        code.visitInsn(Opcodes.RETURN);
        code.visitMaxs(stack, 2);
        code.visitEnd();
    }

    private void callSuper(MethodVisitor code, String name, String descriptor) {
        code.visitVarInsn(Opcodes.ALOAD, 0);
        code.visitVarInsn(Opcodes.ALOAD, 1);
        code.visitMethodInsn(Opcodes.INVOKESPECIAL, type.superName(), name, descriptor, false);
    }
}
