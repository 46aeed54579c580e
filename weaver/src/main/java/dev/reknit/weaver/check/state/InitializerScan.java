package dev.reknit.weaver.check.state;

import dev.reknit.weaver.check.state.Initializer.Instruction;
import dev.reknit.weaver.check.state.Initializer.Member;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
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

/**
 * Finds the field initializers in one constructor, for {@link TransientInitializers}. Recovery creates the parts of a
 * state without their constructors, so the weaver copies initializers to places where recovery can run them. The rules
 * depend on the kind of field:
 *
 * <ul>
 *   <li>The initializer of a <i>transient</i> field runs for each recovered object, in a generated constructor. It may
 *       use only constants and {@link #PURE} classes, but may read other fields, as {@code lock.newCondition()} does.
 *   <li>The initializer of a <i>saved</i> field runs only if the stored data cannot supply the value, as for an added
 *       field. It may run any code, but must not use {@code this}, because it is copied into a static method.
 * </ul>
 *
 * <p>An {@code aload_0} begins a <i>candidate</i>, which collects the following instructions in {@code code}. A
 * {@code putfield} that consumes that {@code this} completes the candidate. A label, a branch, or an instruction that
 * is not allowed in an initializer abandons it. For {@code ready = lock.newCondition()}, the depth is 0 after the first
 * {@code aload_0}, and 1 after the second, after the {@code getfield} and after the call.
 */
final class InitializerScan extends MethodVisitor {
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

    /** The value of {@link #depth} outside a candidate. */
    private static final int NO_CANDIDATE = -1;

    /** The operand of an {@link Instruction} that has none. */
    private static final int NO_OPERAND = 0;

    private final ClassModel type;
    private final ClassIndex index;

    /** Whether the rules for saved fields apply, rather than those for transient fields. */
    private final boolean forSavedFields;

    private final Findings findings;

    /** The initializers that this constructor runs, by field. */
    private final Map<String, Initializer> assigned = new LinkedHashMap<>();
    /**
     * The fields that this constructor writes outside an initializer; for transient fields, also those that it reads.
     */
    private final Set<String> usedOtherwise = new HashSet<>();

    private final List<Instruction> code = new ArrayList<>();
    private final Set<Label> jumpTargets = new HashSet<>();
    private final Set<Label> visitedLabels = new HashSet<>();

    /** The number of stack slots above the object whose field the candidate assigns. */
    private int depth = NO_CANDIDATE;

    /** Whether the last instruction loaded {@code this} again inside a candidate. Only a field read may follow. */
    private boolean isThisOnTop;

    /** Whether a {@code return} has been seen, which makes all later code conditional. */
    private boolean mayHaveReturned;
    /** Whether this constructor calls {@code this(…)}, and so runs no initializers itself. */
    private boolean delegates;
    /** The number of objects created by {@code new} whose constructors are yet to be called. */
    private int unconstructed;

    /** The results of scanning the methods of one class. */
    static final class Findings {
        /** The initializers by field, for each constructor that does not call {@code this(…)}. */
        final List<Map<String, Initializer>> constructors = new ArrayList<>();

        /** The fields whose initializers must not run on their own, because some code also uses the field otherwise. */
        final Set<String> excluded = new HashSet<>();

        /**
         * The fields that at least one constructor initializes and does not use otherwise. Such a field may still be
         * {@link #excluded} because of another constructor.
         */
        final Set<String> keptBySomeConstructor = new HashSet<>();
    }

    InitializerScan(ClassModel type, ClassIndex index, boolean forSavedFields, Findings findings) {
        super(OpenedClassReader.ASM_API);
        this.type = type;
        this.index = index;
        this.forSavedFields = forSavedFields;
        this.findings = findings;
    }

    @Override
    public void visitVarInsn(int opcode, int local) {
        boolean loadsThis = opcode == Opcodes.ALOAD && local == 0;
        if (!loadsThis || isThisOnTop) {
            abandonCandidate();
        } else if (depth == NO_CANDIDATE) {
            depth = 0; // A candidate begins.
        } else {
            append(opcode, local, /* popped= */ 0, /* pushed= */ 1);
            isThisOnTop = true;
        }
    }

    @Override
    public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
        Member field = new Member(owner, name, descriptor, false);
        int size = Type.getType(descriptor).getSize();
        boolean isOwnField = owner.equals(type.name());
        if (opcode == Opcodes.GETSTATIC && (isAllowed(owner) || isEnumConstant(field))) {
            append(opcode, field, /* popped= */ 0, /* pushed= */ size);
        } else if (isOwnField && opcode == Opcodes.GETFIELD && isThisOnTop && !forSavedFields) {
            // The initializer reads another field, which is the only use of "this" that it may make.
            isThisOnTop = false;
            append(opcode, field, /* popped= */ 1, /* pushed= */ size);
        } else if (isOwnField && opcode == Opcodes.PUTFIELD && depth == size && isFirstUnconditionalWrite(name)) {
            // Only the value is above the candidate's "this", so this write completes the initializer.
            code.add(new Instruction(opcode, field));
            assigned.put(name, new Initializer(List.copyOf(code)));
            reset();
        } else {
            // A write excludes any field; a read excludes only a transient one.
            if (isOwnField && (!forSavedFields || opcode == Opcodes.PUTFIELD)) {
                usedOtherwise.add(name);
                findings.excluded.add(name);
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

    /** Returns whether an initializer may use the methods and static fields of a class. */
    private boolean isAllowed(String owner) {
        return forSavedFields || PURE.matcher(owner).matches();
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
        } else if (name.equals("<init>")) { // This is the call of this(...) or super(...).
            delegates = owner.equals(type.name());
        }
        if (isAllowed(owner)) {
            int popped = StackEffects.argumentSlots(descriptor) + (opcode == Opcodes.INVOKESTATIC ? 0 : 1);
            append(
                    opcode,
                    new Member(owner, name, descriptor, isInterface),
                    popped,
                    StackEffects.resultSlots(descriptor));
        } else {
            abandonCandidate();
        }
    }

    @Override
    public void visitInsn(int opcode) {
        mayHaveReturned |= opcode == Opcodes.RETURN;
        if (opcode == Opcodes.DUP) {
            append(opcode, NO_OPERAND, /* popped= */ 1, /* pushed= */ 2);
        } else if (isConstantOrArrayAccess(opcode) || (forSavedFields && isArithmeticOrConversion(opcode))) {
            append(opcode, NO_OPERAND, StackEffects.taken(opcode), StackEffects.left(opcode));
        } else {
            abandonCandidate();
        }
    }

    private static boolean isConstantOrArrayAccess(int opcodeWithoutOperands) {
        return opcodeWithoutOperands <= Opcodes.SASTORE;
    }

    private static boolean isArithmeticOrConversion(int opcode) {
        return opcode >= Opcodes.IADD && opcode <= Opcodes.I2S;
    }

    @Override
    public void visitIntInsn(int opcode, int operand) {
        int popped = opcode == Opcodes.NEWARRAY ? 1 : 0;
        append(opcode, operand, popped, /* pushed= */ 1);
    }

    @Override
    public void visitLdcInsn(Object value) {
        int pushed = value instanceof Long || value instanceof Double ? 2 : 1;
        append(Opcodes.LDC, value, /* popped= */ 0, pushed);
    }

    @Override
    public void visitTypeInsn(int opcode, String name) {
        unconstructed += opcode == Opcodes.NEW ? 1 : 0;
        if (opcode == Opcodes.INSTANCEOF) {
            abandonCandidate();
        } else {
            int popped = opcode == Opcodes.NEW ? 0 : 1;
            append(opcode, name, popped, /* pushed= */ 1);
        }
    }

    @Override
    public void visitMultiANewArrayInsn(String descriptor, int dimensions) {
        abandonCandidate();
    }

    @Override
    public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
        if (forSavedFields) {
            append(
                    Opcodes.INVOKEDYNAMIC,
                    new Initializer.CallSite(name, descriptor, bootstrap, List.of(arguments)),
                    StackEffects.argumentSlots(descriptor),
                    StackEffects.resultSlots(descriptor));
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
            findings.constructors.add(assigned);
            for (String each : assigned.keySet()) {
                if (!usedOtherwise.contains(each)) {
                    findings.keptBySomeConstructor.add(each);
                }
            }
        }
    }

    // ---- the candidate

    /** Appends an instruction that pops and pushes the given numbers of slots to the candidate, if there is one. */
    private void append(int opcode, Object operand, int popped, int pushed) {
        // Only the completing putfield may consume the candidate's object, and only a getfield another "this".
        if (depth == NO_CANDIDATE || popped > depth || isThisOnTop) {
            abandonCandidate();
        } else {
            code.add(new Instruction(opcode, operand));
            depth += pushed - popped;
        }
    }

    /**
     * Abandons the candidate initializer. The fields that it reads are used in another way, and so are excluded.
     */
    private void abandonCandidate() {
        findings.excluded.addAll(new Initializer(code).fieldsRead());
        reset();
    }

    private void reset() {
        code.clear();
        depth = NO_CANDIDATE;
        isThisOnTop = false;
    }
}
