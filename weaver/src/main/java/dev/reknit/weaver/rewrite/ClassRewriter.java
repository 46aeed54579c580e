package dev.reknit.weaver.rewrite;

import dev.reknit.runtime.WeavingFormat;
import dev.reknit.runtime.internal.MissingWeaving;
import dev.reknit.weaver.check.replay.JournalChoice;
import dev.reknit.weaver.model.ClassFileException;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.HandledCalls;
import dev.reknit.weaver.model.Marks;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.select.ClassPlan;
import dev.reknit.weaver.select.MethodPlan;
import dev.reknit.weaver.select.PlainReads;
import dev.reknit.weaver.select.RuleMarks;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.ClassWriter;
import net.bytebuddy.jar.asm.FieldVisitor;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.utility.OpenedClassReader;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites a class according to its plan. Each guarded method's body moves to a private method, and is replaced by a
 * wrapper that calls that method through the runtime ({@link MethodTiers}). The runtime object that a wrapper calls is
 * a <i>gate</i>. Gates are static constants, created at the start of the class initializer.
 *
 * <p>The constructor names the constants. {@link #findExclusiveMethods}, {@link #callLoggingBodies} and
 * {@link #makeDurable} then configure the visitor. {@link #visitMethod} splits each guarded method, and
 * {@link #visitEnd} adds the fields and the {@link ValuesMethod}s.
 *
 * <p>The constants are in the class itself rather than in a holder class, because the agent would have to define a
 * holder in class loaders that it does not own, and the first call would load one more class. The new methods are
 * private, so that a subclass which guards the same method does not override them.
 */
public final class ClassRewriter extends ClassVisitor {
    private final ClassPlan plan;
    private final ClassModel type;
    private final ClassIndex index;
    /** The {@code serialVersionUID} to add, so that weaving does not change it; null if none is needed. */
    private final @Nullable Long serialVersion;

    // The gates of the attempts tier and of the state tier, by method name and descriptor. The plan is not used as the
    // key, because hashing it would traverse the whole plan, and would link the record's hashCode at start-up.
    private final Map<String, Constant> attemptGates = new LinkedHashMap<>();
    private final Map<String, Constant> stateGates = new LinkedHashMap<>();
    private final Map<FieldModel, Constant> redundantFields = new LinkedHashMap<>();
    /** The methods that get a {@link ReadPrologue}, by name and descriptor. */
    private final Set<String> plainReads;

    /**
     * For each workflow, the methods that it calls inside a {@code finally}-protected block or one that catches errors.
     * {@link #split} fills the sets, and {@link #addConstantFields} lists them for the workflow engine.
     */
    private final Map<String, Set<String>> handledCalls = new LinkedHashMap<>();

    /** Set by {@link #callLoggingBodies}; until then, no method has such a body. */
    private Function<MethodModel, @Nullable LoggingBody> loggingBodies = method -> null;
    /** The gate through which constructors register their objects; null if the class is not durable. */
    private @Nullable Constant durable;

    /** The methods that do all their work under their object's monitor, by name and descriptor. */
    private Set<String> exclusive = Set.of();

    // Set while the members are visited, so that visitEnd adds only what is missing.
    private boolean hasClassInitializer;
    private boolean hasSerialVersion;

    /**
     * Creates the visitor.
     *
     * @param next takes the woven class
     * @param index finds superclasses and the types of annotations
     */
    public ClassRewriter(ClassVisitor next, ClassPlan plan, ClassIndex index) {
        super(OpenedClassReader.ASM_API, next);
        this.plan = plan;
        this.type = plan.type();
        this.index = index;
        this.serialVersion = SerialVersion.toKeep(plan, index);
        this.plainReads = PlainReads.of(plan);
        for (MethodPlan each : plan.methods()) {
            declareGates(each);
        }
        for (ClassPlan.FieldPlan each : plan.fields()) {
            String name = Names.redundantField(redundantFields.size());
            redundantFields.put(
                    each.field(),
                    new Constant(
                            name,
                            Names.REDUNDANT_FIELD,
                            each.field().name(),
                            /* descriptor= */ null,
                            /* number= */ null));
        }
    }

    /**
     * Weaves a class file in one go.
     *
     * @throws ClassFileException if its frames or debug information cannot be read, or it becomes too large
     */
    public static byte[] rewrite(byte[] classFile, ClassPlan plan, ClassIndex index) {
        return rewrite(classFile, plan, index, (reader, next) -> next);
    }

    /**
     * Weaves a class file, with another visitor ahead of the rewriter.
     *
     * @param before creates that visitor from the class reader and the rewriter to which it must delegate
     */
    public static byte[] rewrite(
            byte[] classFile,
            ClassPlan plan,
            ClassIndex index,
            BiFunction<ClassReader, ClassRewriter, ClassVisitor> before) {
        try {
            ClassReader reader = OpenedClassReader.of(classFile);
            ClassWriter writer = new ClassWriter(reader, 0);
            ClassRewriter rewriter = new ClassRewriter(writer, plan, index);
            rewriter.findExclusiveMethods(reader);
            reader.accept(before.apply(reader, rewriter), 0);
            return writer.toByteArray();
        } catch (RuntimeException | Error failure) {
            throw ClassFileException.of(failure);
        }
    }

    /**
     * Finds the methods with a state tier that do all their work under their object's monitor. Their wrappers acquire
     * the monitor before opening a scope. {@code original} is the unwoven class.
     */
    public void findExclusiveMethods(ClassReader original) {
        if (!stateGates.isEmpty() && !type.isInterface()) {
            Set<String> candidates = new HashSet<>(stateGates.keySet());
            for (MethodPlan each : plan.methods()) {
                if (each.isAtomic()) {
                    // Exclude an atomic method, because it also locks objects other than its receiver.
                    candidates.remove(key(each.method()));
                }
            }
            exclusive = ExclusiveMethods.of(original, candidates);
        }
    }

    /**
     * Makes checkpointed methods call the variants of their bodies that write an undo log.
     *
     * @param bodies returns that variant for a method, or null if it has none
     */
    public void callLoggingBodies(Function<MethodModel, @Nullable LoggingBody> bodies) {
        loggingBodies = bodies;
    }

    /** Whether the class is durable and its journaled calls are replayed. */
    public boolean logsCalls() {
        return plan.durable() != null && !plan.logsEffects();
    }

    /** Returns whether a method has a state tier, and therefore opens a scope for each call. */
    public boolean opensScopes(String name, String descriptor) {
        return plan.method(name, descriptor).filter(MethodPlan::hasState).isPresent();
    }

    /**
     * Makes constructors register each new object with the runtime, if the plan declares the class durable.
     *
     * @param classes the names of the classes that may occur in its state, separated by commas
     */
    public void makeDurable(String classes) {
        if (plan.durable() != null) {
            Limits.checkText(classes);
            durable = new Constant(
                    Names.DURABLE, Names.DURABLE_GATE, classes, /* descriptor= */ null, /* number= */ null);
        }
    }

    private void declareGates(MethodPlan method) {
        MethodModel model = method.method();
        // Weaving derives method names from this one, such as that of the locked tier. Fail early if it is too long.
        Limits.checkName(Names.locked(model.name()));
        if (method.hasAttempts()) {
            String name = Names.gate(attemptGates.size());
            attemptGates.put(
                    key(model), new Constant(name, Names.GATE, model.name(), model.descriptor(), method.slots()));
        }
        if (method.hasState()) {
            stateGates.put(key(model), stateGate(method, stateGates.size()));
        }
    }

    private static Constant stateGate(MethodPlan method, int number) {
        String name = method.method().name();
        String descriptor = method.method().descriptor();
        if (method.isAtomic()) {
            return new Constant(Names.atomicGate(number), Names.ATOMIC_GATE, name, descriptor, /* number= */ null);
        }
        if (method.isJournaled()) {
            return new Constant(Names.journalGate(number), Names.JOURNAL_GATE, name, descriptor, /* number= */ null);
        }
        return new Constant(Names.checkpointGate(number), Names.CHECKPOINT_GATE, name, descriptor, /* number= */ null);
    }

    private static String key(MethodModel method) {
        return method.name() + method.descriptor();
    }

    // ---- existing members

    /** Notes whether an earlier visitor has already added {@code serialVersionUID}. */
    @Override
    public @Nullable FieldVisitor visitField(
            int access, String name, String descriptor, @Nullable String signature, @Nullable Object value) {
        hasSerialVersion |= name.equals("serialVersionUID");
        return super.visitField(access, name, descriptor, signature, value);
    }

    @Override
    public @Nullable MethodVisitor visitMethod(
            int access, String name, String descriptor, @Nullable String signature, String @Nullable [] exceptions) {
        MethodPlan method = plan.method(name, descriptor).orElse(null);
        if (method != null) {
            return split(method, access, signature, exceptions);
        }
        MethodVisitor next = super.visitMethod(access, name, descriptor, signature, exceptions);
        if (plan.refusal(name, descriptor) != null) {
            return throwingIfRefused(name, descriptor, new Limits(next));
        }
        if (name.equals("<clinit>")) {
            hasClassInitializer = true;
            return new Initializer(new Limits(next));
        }
        MethodVisitor code = withPrologue(next, name, descriptor, name);
        return name.equals("<init>") ? withConstructorHooks(new Limits(code)) : code;
    }

    /** Declares the methods into which a guarded method is split, and returns the visitor of its original code. */
    private MethodVisitor split(
            MethodPlan method, int access, @Nullable String signature, String @Nullable [] exceptions) {
        String name = method.method().name();
        String descriptor = method.method().descriptor();
        String key = key(method.method());
        MethodTiers tiers = new MethodTiers(
                plan,
                method,
                access,
                attemptGates.get(key),
                stateGates.get(key),
                exclusive.contains(key),
                loggingBodies);

        // The code of the outermost tier and of the body follows when the original method is visited.
        MethodVisitor outermost = RuleAnnotations.of(
                method, super.visitMethod(tiers.outermostAccess(), name, descriptor, signature, exceptions));
        MethodVisitor body = super.visitMethod(tiers.bodyAccess(), tiers.bodyName(), descriptor, null, exceptions);
        body = throwingIfRefused(name, descriptor, new Limits(withPrologue(body, name, descriptor, tiers.bodyName())));
        tiers.writeInnerTiers(cv, exceptions, body);
        if (method.isWorkflow()) {
            handledCalls.putIfAbsent(name, new TreeSet<>());
            body = new HandledCalls(body, Objects.requireNonNull(handledCalls.get(name)));
        }
        return tiers.splitOriginal(outermost, body);
    }

    /**
     * Adds the prologue that a method needs, if any.
     *
     * @param body the name of the method that holds the original code
     */
    private MethodVisitor withPrologue(MethodVisitor code, String name, String descriptor, String body) {
        return plainReads.contains(name + descriptor)
                ? new ReadPrologue(code, type, type.method(name, descriptor).orElseThrow(), body)
                : withProxyPrologue(code, name, descriptor, body);
    }

    /**
     * Adds the prologue by which the proxy of a replicated object forwards calls. Lambda bodies get no prologue,
     * because they run on the replica that created them.
     */
    private MethodVisitor withProxyPrologue(MethodVisitor code, String name, String descriptor, String body) {
        if (plan.replicas() == null) {
            return code;
        }
        MethodModel method = type.method(name, descriptor).orElse(null);
        if (method == null || method.isStatic() || (method.has(Opcodes.ACC_SYNTHETIC) && !method.isInitializer())) {
            return code;
        }
        return new ProxyPrologue(code, type, method, body);
    }

    /** Makes a method throw if the plan refuses it, because it is invalid and must not run unguarded. */
    private MethodVisitor throwingIfRefused(String name, String descriptor, MethodVisitor code) {
        String refusal = plan.refusal(name, descriptor);
        return refusal == null ? code : new RefusedCode(code, refusal);
    }

    /**
     * Makes a constructor register a durable object, and fill the {@code @Redundant} instance fields. Replicas do not
     * register themselves, because their proxy registers them together, as one durable object.
     */
    private MethodVisitor withConstructorHooks(MethodVisitor next) {
        MethodVisitor code =
                durable == null || plan.replicas() != null ? next : new ConstructionEnd(next, type, durable);
        return hasRedundantInstanceField() ? new FieldFiller(code, type, redundantFields) : code;
    }

    private boolean hasRedundantInstanceField() {
        for (FieldModel each : redundantFields.keySet()) {
            if (!each.isStatic()) {
                return true;
            }
        }
        return false;
    }

    // ---- added members

    @Override
    public void visitEnd() {
        checkMemberLimits();
        RuleMarks.annotation(plan).accept(super.visitAnnotation(Marks.WOVEN, false));
        addConstantFields();
        ValuesMethod.writeAll(cv, plan, index);
        if (plan.replicas() != null) {
            int flags = Opcodes.ACC_PRIVATE | Opcodes.ACC_FINAL | Opcodes.ACC_TRANSIENT | Opcodes.ACC_SYNTHETIC;
            addField(flags, ProxyPrologue.FIELD, ProxyPrologue.FIELD_DESCRIPTOR, null);
        }
        if (serialVersion != null && !hasSerialVersion) {
            int flags = Opcodes.ACC_PRIVATE | Opcodes.ACC_STATIC | Opcodes.ACC_FINAL;
            addField(flags, "serialVersionUID", "J", serialVersion);
        }
        if (!hasClassInitializer) {
            addClassInitializer();
        }
        super.visitEnd();
    }

    private void checkMemberLimits() {
        // A margin for members that visitEnd may add, such as serialVersionUID and the class initializer.
        int spareFields = 3;
        int spareMethods = 2;
        int methods = type.methods().size() + 2 * attemptGates.size() + stateGates.size() + exclusive.size();
        Limits.check("fields", type.fields().size() + allConstants().size() + spareFields);
        Limits.check("methods", methods + spareMethods);
    }

    /** Adds the fields of the gates, and the strings that the runtime reads from the woven class. */
    private void addConstantFields() {
        int visibility = type.isInterface() ? Opcodes.ACC_PUBLIC : Opcodes.ACC_PRIVATE;
        int access = visibility | Opcodes.ACC_STATIC | Opcodes.ACC_FINAL | Opcodes.ACC_SYNTHETIC;
        for (Constant each : allConstants()) {
            addField(access, each.field(), each.fieldDescriptor(), null);
        }
        for (Map.Entry<String, Set<String>> each : handledCalls.entrySet()) {
            addField(
                    access,
                    Marks.PREFIX + "handled$" + each.getKey(),
                    "Ljava/lang/String;",
                    String.join(";", each.getValue()));
        }
        if (!plan.refused().isEmpty()) {
            addField(
                    access,
                    MissingWeaving.REFUSAL,
                    "Ljava/lang/String;",
                    RefusedCode.shortened(plan.refused().getFirst().why()));
        }
        if (durable != null) {
            String allowlist = durable.member();
            addField(access, Marks.CLASSES, "Ljava/lang/String;", allowlist);
            JournalChoice journal = plan.journal();
            if (journal != null && journal.logsEffects()) {
                addField(access, Marks.EFFECTS, "Ljava/lang/String;", HazardText.of(journal.hazards()));
            }
        }
    }

    private void addClassInitializer() {
        int generated = Opcodes.ACC_STATIC | Opcodes.ACC_SYNTHETIC;
        MethodVisitor code = new Initializer(super.visitMethod(generated, "<clinit>", "()V", null, null));
        code.visitCode();
        code.visitInsn(Opcodes.RETURN);
        code.visitMaxs(0, 0);
        code.visitEnd();
    }

    private void addField(int access, String name, String descriptor, @Nullable Object value) {
        FieldVisitor field = super.visitField(access, name, descriptor, null, value);
        if (field != null) {
            field.visitEnd();
        }
    }

    private List<Constant> allConstants() {
        List<Constant> all = new ArrayList<>(attemptGates.values());
        all.addAll(stateGates.values());
        all.addAll(redundantFields.values());
        if (durable != null) {
            all.add(durable);
        }
        if (plan.replicas() != null) {
            all.add(ProxyPrologue.gate(type));
        }
        if (!plainReads.isEmpty()) {
            all.add(ReadPrologue.gate(type));
        }
        return all;
    }

    /** Checks the weaving format and creates the constants, at the start of the class initializer. */
    private final class Initializer extends MethodVisitor {
        Initializer(MethodVisitor next) {
            super(OpenedClassReader.ASM_API, next);
        }

        @Override
        public void visitCode() {
            super.visitCode();
            Emitter.pushInt(mv, WeavingFormat.NUMBER);
            super.visitMethodInsn(Opcodes.INVOKESTATIC, Marks.WEAVING_FORMAT, "require", "(I)V", false);
            for (Constant each : allConstants()) {
                each.initialize(mv, type.name());
            }
            for (Map.Entry<FieldModel, Constant> each : redundantFields.entrySet()) {
                if (each.getKey().isStatic()) {
                    FieldFiller.fill(mv, type, each.getKey(), each.getValue());
                }
            }
        }

        @Override
        public void visitMaxs(int maxStack, int maxLocals) {
            super.visitMaxs(Math.max(maxStack, Constant.STACK), maxLocals);
        }
    }
}
