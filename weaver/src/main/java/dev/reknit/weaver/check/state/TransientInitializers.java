package dev.reknit.weaver.check.state;

import dev.reknit.weaver.check.state.Initializer.Instruction;
import dev.reknit.weaver.check.state.Initializer.Member;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.CodeUses;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.StackEffects;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import net.bytebuddy.jar.asm.Handle;
import net.bytebuddy.jar.asm.Label;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import net.bytebuddy.utility.OpenedClassReader;
import org.jspecify.annotations.Nullable;

/**
 * Finds the initializers of transient fields that can also run for a recovered object, such as {@code new
 * ReentrantLock()}. Every constructor must run the same initializer unconditionally, and must not use the field in any
 * other way. The initializer may consist of constants, utility classes of the JDK, and other fields that have such an
 * initializer.
 *
 * <p>A field that the class compares with null stays null, and a boolean field that the class assigns stays false,
 * because code relies on these defaults to detect that it has to rebuild something.
 *
 * <p>The {@code ofSaved} methods apply the same search to saved fields. Their initializers may call any code, but must
 * use neither the object nor a constructor argument.
 */
public final class TransientInitializers {
    /** Classes that read no clock, start no thread and open nothing. */
    private static final Pattern PURE = Pattern.compile(String.join(
            "|",
            "java/lang/(Object|String\\w*|ThreadLocal|Boolean|Character|Byte|Short|Integer|Long|Float|Double|ref/\\w*Reference\\w*)",
            "java/util/(concurrent/)?\\w*(List|Set|Map|Queue|Deque)",
            "java/util/(Arrays|Collections|Comparator|Hashtable|Locale|Optional|Random|SplittableRandom|Stack|Vector)",
            "java/util/concurrent/(locks/.*|atomic/.*|Semaphore)",
            "java/(util/regex|text|math|time/format|nio/charset)/.*",
            "java/(nio/\\w+Buffer|time/Duration|security/SecureRandom|util/logging/Logger)",
            "org/slf4j/LoggerFactory"));

    private final ClassModel type;
    private final ClassIndex index;
    /** The initializers by field, for each constructor that does not call {@code this(…)}. */
    private final List<Map<String, Initializer>> constructors = new ArrayList<>();

    /** The fields whose initializers must not run again, because code uses the field in another way too. */
    private final Set<String> excluded = new HashSet<>();

    /** The fields that at least one constructor assigns only once. */
    private final Set<String> assignedOnce = new HashSet<>();

    /**
     * Whether this instance looks for the initializers of saved fields, which may run any code but must not use the
     * object.
     */
    private final boolean ofSaved;

    private TransientInitializers(ClassModel type, ClassIndex index, boolean ofSaved) {
        this.ofSaved = ofSaved;
        this.type = type;
        this.index = index;
    }

    /** Returns the initializers of an unwoven class, by field, in the order in which they run. */
    public static Map<String, Initializer> of(ClassModel type, ClassIndex index) {
        for (FieldModel each : type.fields()) {
            if (each.isTransient()) {
                return new TransientInitializers(type, index, /* ofSaved= */ false).find();
            }
        }
        return Map.of();
    }

    /** Returns the initializers of saved fields that need neither the object nor an argument, by field. */
    public static Map<String, Initializer> ofSaved(ClassModel type, ClassIndex index) {
        return new TransientInitializers(type, index, /* ofSaved= */ true).find();
    }

    /**
     * As {@link #ofSaved(ClassModel, ClassIndex)}.
     *
     * @param defaults receives those initializers, and also the ones whose value some constructors overwrite, but
     *     not all
     */
    public static Map<String, Initializer> ofSaved(
            ClassModel type, ClassIndex index, Map<String, Initializer> defaults) {
        TransientInitializers search = new TransientInitializers(type, index, /* ofSaved= */ true);
        Map<String, Initializer> found = search.find();
        search.excluded.removeAll(search.assignedOnce);
        defaults.putAll(search.commonInitializers());
        return found;
    }

    private boolean isAllowed(String owner) {
        return ofSaved || PURE.matcher(owner).matches();
    }

    private Map<String, Initializer> find() {
        CodeUses.read(
                index,
                type.name(),
                each -> each.startsWith("<init>") ? new ConstructorScan() : ofSaved ? null : new DefaultValueUses());
        return commonInitializers();
    }

    /**
     * Returns the initializers on which all constructors agree, and which read only fields that have an earlier one.
     */
    private Map<String, Initializer> commonInitializers() {
        Map<String, Initializer> found = new LinkedHashMap<>();
        if (!constructors.isEmpty()) {
            constructors.get(0).forEach((field, initializer) -> {
                if (!excluded.contains(field)
                        && type.field(field)
                                .filter(each -> ofSaved ? State.has(each) : each.isTransient())
                                .isPresent()
                        && found.keySet().containsAll(fieldsRead(initializer))
                        && constructors.stream().allMatch(each -> initializer.equals(each.get(field)))) {
                    found.put(field, initializer);
                }
            });
        }
        return found;
    }

    private static List<String> fieldsRead(Initializer initializer) {
        return initializer.code().stream()
                .filter(each -> each.opcode() == Opcodes.GETFIELD)
                .map(each -> ((Member) each.operand()).name())
                .toList();
    }

    /** Excludes the fields whose default value has a meaning. */
    private final class DefaultValueUses extends MethodVisitor {
        /** The field of this class that was read, if no other field access, call or jump has followed; else null. */
        private @Nullable String lastReadField;

        DefaultValueUses() {
            super(OpenedClassReader.ASM_API);
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
            lastReadField = opcode == Opcodes.GETFIELD && owner.equals(type.name()) ? name : null;
            if (opcode == Opcodes.PUTFIELD && owner.equals(type.name()) && descriptor.equals("Z")) {
                excluded.add(name);
            }
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            excludeIfNullTest(owner.equals("java/util/Objects") || name.equals("ofNullable"));
        }

        @Override
        public void visitJumpInsn(int opcode, Label label) {
            excludeIfNullTest(opcode == Opcodes.IFNULL || opcode == Opcodes.IFNONNULL);
        }

        private void excludeIfNullTest(boolean againstNull) {
            // Only a non-final field is excluded, because code cannot rebuild a final field after finding it null.
            if (againstNull
                    && lastReadField != null
                    && type.field(lastReadField).filter(FieldModel::isFinal).isEmpty()) {
                excluded.add(lastReadField);
            }
            lastReadField = null;
        }
    }

    /**
     * Finds the initializers in one constructor. An {@code aload_0} begins a <i>candidate</i>, which collects the
     * following instructions in {@code code}. A {@code putfield} that consumes that {@code this} completes the
     * candidate. A label, a branch, or an instruction that is not allowed in an initializer abandons it.
     */
    private final class ConstructorScan extends MethodVisitor {
        private final Map<String, Initializer> assigned = new LinkedHashMap<>();
        /** The fields that this constructor accesses outside an initializer; for saved fields, only writes count. */
        private final Set<String> overwritten = new HashSet<>();

        private final List<Instruction> code = new ArrayList<>();
        private final Set<Label> jumpTargets = new HashSet<>();
        private final Set<Label> visitedLabels = new HashSet<>();

        /**
         * The number of stack slots above the object whose field is assigned; negative outside a candidate initializer.
         */
        private int depth = -1;

        /** Whether the last instruction loaded {@code this} inside a candidate initializer. */
        private boolean isThisOnTop;

        /** Whether a {@code return} has been seen, which makes all later code conditional. */
        private boolean mayHaveReturned;
        /** Whether this constructor calls {@code this(…)}, and so runs no initializers itself. */
        private boolean delegates;
        /** The number of objects created by {@code new} whose constructors are yet to be called. */
        private int unconstructed;

        ConstructorScan() {
            super(OpenedClassReader.ASM_API);
        }

        /**
         * Appends an instruction that pops {@code popped} and pushes {@code pushed} slots to the candidate.
         */
        private void append(int opcode, Object operand, int popped, int pushed) {
            code.add(new Instruction(opcode, operand));
            // An initializer may use "this" only to read a field, which visitFieldInsn handles.
            if (depth < popped || isThisOnTop) {
                abandonCandidate();
            } else {
                depth += pushed - popped;
            }
        }

        /**
         * Abandons the candidate initializer. The fields that it reads are used in another way, and so are excluded.
         */
        private void abandonCandidate() {
            excluded.addAll(fieldsRead(new Initializer(code)));
            reset();
        }

        private void reset() {
            code.clear();
            depth = -1;
            isThisOnTop = false;
        }

        @Override
        public void visitVarInsn(int opcode, int local) {
            if (opcode != Opcodes.ALOAD || local != 0) {
                abandonCandidate();
            } else if (depth < 0) {
                depth = 0;
            } else {
                append(opcode, local, 0, 1);
                isThisOnTop = depth > 0;
            }
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
            Member field = new Member(owner, name, descriptor, false);
            int size = Type.getType(descriptor).getSize();
            boolean own = owner.equals(type.name());
            if (opcode == Opcodes.GETSTATIC && (isAllowed(owner) || isEnumConstant(field))) {
                append(opcode, field, 0, size);
            } else if (own && opcode == Opcodes.GETFIELD && isThisOnTop && !ofSaved) {
                isThisOnTop = false;
                append(opcode, field, 1, size);
            } else if (own && opcode == Opcodes.PUTFIELD && depth == size && isFirstUnconditionalWrite(name)) {
                code.add(new Instruction(opcode, field));
                assigned.put(name, new Initializer(List.copyOf(code)));
                reset();
            } else {
                if (own && (!ofSaved || opcode == Opcodes.PUTFIELD)) {
                    overwritten.add(name);
                    excluded.add(name);
                }
                abandonCandidate();
            }
        }

        private boolean isFirstUnconditionalWrite(String field) {
            // If a jump target is still ahead, a branch may skip this write.
            return !isThisOnTop
                    && !delegates
                    && !mayHaveReturned
                    && visitedLabels.containsAll(jumpTargets)
                    && !assigned.containsKey(field);
        }

        private boolean isEnumConstant(Member field) {
            return index.find(field.owner())
                    .flatMap(each -> each.field(field.name()))
                    .filter(each -> (each.access() & Opcodes.ACC_ENUM) != 0)
                    .isPresent();
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            if (name.equals("<init>") && unconstructed > 0) {
                unconstructed--;
            } else if (name.equals("<init>")) {
                delegates = owner.equals(type.name());
            }
            if (isAllowed(owner)) {
                // The sizes are packed: the argument slots plus 1 for a receiver, then two bits for the result.
                int sizes = Type.getArgumentsAndReturnSizes(descriptor);
                int popped = (sizes >> 2) - (opcode == Opcodes.INVOKESTATIC ? 1 : 0);
                append(opcode, new Member(owner, name, descriptor, isInterface), popped, sizes & 3);
            } else {
                abandonCandidate();
            }
        }

        @Override
        public void visitInsn(int opcode) {
            mayHaveReturned |= opcode == Opcodes.RETURN;
            if (opcode == Opcodes.DUP) {
                append(opcode, 0, 1, 2);
            } else if (opcode <= Opcodes.SASTORE || (ofSaved && opcode >= Opcodes.IADD && opcode <= Opcodes.I2S)) {
                // Constants, array elements and arithmetic.
                append(opcode, 0, StackEffects.taken(opcode), StackEffects.left(opcode));
            } else {
                abandonCandidate();
            }
        }

        @Override
        public void visitIntInsn(int opcode, int operand) {
            append(opcode, operand, opcode == Opcodes.NEWARRAY ? 1 : 0, 1);
        }

        @Override
        public void visitLdcInsn(Object value) {
            append(Opcodes.LDC, value, 0, value instanceof Long || value instanceof Double ? 2 : 1);
        }

        @Override
        public void visitTypeInsn(int opcode, String name) {
            unconstructed += opcode == Opcodes.NEW ? 1 : 0;
            if (opcode == Opcodes.INSTANCEOF) {
                abandonCandidate();
            } else {
                append(opcode, name, opcode == Opcodes.NEW ? 0 : 1, 1);
            }
        }

        @Override
        public void visitMultiANewArrayInsn(String descriptor, int dimensions) {
            abandonCandidate();
        }

        @Override
        public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
            if (ofSaved) {
                int sizes = Type.getArgumentsAndReturnSizes(descriptor);
                append(
                        Opcodes.INVOKEDYNAMIC,
                        new Initializer.CallSite(name, descriptor, bootstrap, List.of(arguments)),
                        (sizes >> 2) - 1,
                        sizes & 3);
            } else {
                abandonCandidate();
            }
        }

        @Override
        public void visitJumpInsn(int opcode, Label label) {
            branch(label);
        }

        @Override
        public void visitTableSwitchInsn(int min, int max, Label otherwise, Label... labels) {
            branch(otherwise, labels);
        }

        @Override
        public void visitLookupSwitchInsn(Label otherwise, int[] keys, Label[] labels) {
            branch(otherwise, labels);
        }

        private void branch(Label target, Label... others) {
            jumpTargets.add(target);
            jumpTargets.addAll(List.of(others));
            abandonCandidate();
        }

        @Override
        public void visitLabel(Label label) {
            visitedLabels.add(label);
            abandonCandidate();
        }

        @Override
        public void visitEnd() {
            if (!delegates) {
                constructors.add(assigned);
                for (String each : assigned.keySet()) {
                    if (!overwritten.contains(each)) {
                        assignedOnce.add(each);
                    }
                }
            }
        }
    }
}
