package dev.reknit.weaver.rewrite;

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
import net.bytebuddy.jar.asm.Type;
import net.bytebuddy.utility.OpenedClassReader;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites a class according to its plan. Each guarded method's body moves to a private method, and is replaced by a
 * wrapper that calls that method through the runtime. The runtime's objects are static constants, created at the start
 * of the class initializer.
 *
 * <p>The constants are in the class itself rather than in a holder class, because the agent would have to define a
 * holder in class loaders that it does not own, and the first call would load one more class. The new methods are
 * private, so that a subclass which guards the same method does not override them. The modifier {@code synchronized}
 * moves to the method that contains the original code, so the monitor is held during each attempt but not while waiting
 * for the next attempt.
 */
public final class ClassRewriter extends ClassVisitor {
    // Order of calls: the constructor names the constants; takeMonitorsAs, callLoggingBodies and makeDurable configure
    // the visitor; visitMethod splits each guarded method into tiers (see split); and visitEnd adds the fields.
    //
    // A gate is the runtime object that a wrapper calls. "gates" serve the attempts tier, which applies call policies
    // such as a retry, and "stateGates" serve the state tier of a checkpointed, journaled or atomic method.

    private static final int FLAGS_KEPT_BY_BODY = Opcodes.ACC_STATIC | Opcodes.ACC_STRICT;

    private final ClassPlan plan;
    private final ClassModel type;
    /** The {@code serialVersionUID} to add, so that weaving does not change it; null if none is needed. */
    private final @Nullable Long serialVersion;
    // The gates by method name and descriptor. The plan is not used as the key, because hashing it would traverse the
    // whole plan, and would link the record's {@code hashCode} at start-up.
    private final Map<String, Constant> gates = new LinkedHashMap<>();
    private final Map<String, Constant> stateGates = new LinkedHashMap<>();
    private final Map<FieldModel, Constant> redundantFields = new LinkedHashMap<>();
    /** The methods that get a {@link ReadPrologue}, by name and descriptor. */
    private final Set<String> plainReads;

    /**
     * For each workflow, the methods that it calls inside a {@code finally}-protected block or one that catches errors.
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
     * @param index finds superclasses, to see whether the class is serializable
     */
    public ClassRewriter(ClassVisitor next, ClassPlan plan, ClassIndex index) {
        super(OpenedClassReader.ASM_API, next);
        this.plan = plan;
        this.type = plan.type();
        this.serialVersion = SerialVersion.toKeep(plan, index);
        this.plainReads = PlainReads.of(plan);
        for (MethodPlan each : plan.methods()) {
            declareGates(each);
        }
        for (ClassPlan.FieldPlan each : plan.fields()) {
            String name = Names.redundantField(redundantFields.size());
            redundantFields.put(
                    each.field(),
                    new Constant(name, Names.REDUNDANT_FIELD, each.field().name(), null, null));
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
            rewriter.takeMonitorsAs(reader);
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
    public void takeMonitorsAs(ClassReader original) {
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
            durable = new Constant(Names.DURABLE, Names.DURABLE_GATE, classes, null, null);
        }
    }

    private void declareGates(MethodPlan method) {
        MethodModel model = method.method();
        Limits.checkName(Names.locked(model.name()));
        if (method.hasAttempts()) {
            String name = Names.gate(gates.size());
            gates.put(key(model), new Constant(name, Names.GATE, model.name(), model.descriptor(), method.slots()));
        }
        if (method.hasState()) {
            int number = stateGates.size();
            String name = method.isAtomic()
                    ? Names.atomicGate(number)
                    : method.isJournaled() ? Names.journalGate(number) : Names.checkpointGate(number);
            String gate = method.isAtomic()
                    ? Names.ATOMIC_GATE
                    : method.isJournaled() ? Names.JOURNAL_GATE : Names.CHECKPOINT_GATE;
            stateGates.put(key(model), new Constant(name, gate, model.name(), model.descriptor(), null));
        }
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
        MethodModel method =
                plan.replicas() == null ? null : type.method(name, descriptor).orElse(null);
        return method == null || method.isStatic() || (method.has(Opcodes.ACC_SYNTHETIC) && !method.isInitializer())
                ? code
                : new FrontPrologue(code, type, method, body);
    }

    /** Makes a method throw if the plan refuses it, because it is invalid and must not run unguarded. */
    private MethodVisitor throwingIfRefused(String name, String descriptor, MethodVisitor code) {
        String refusal = plan.refusal(name, descriptor);
        return refusal == null ? code : new RefusedCode(code, refusal);
    }

    /** Makes a constructor register a durable object, and fill the {@code @Redundant} instance fields. */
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

    // ---- guarded methods

    /**
     * Splits a guarded method into wrappers, called tiers, and a body. From the outside in, these are the attempts
     * tier, which applies the call policies; the state tier, which opens a scope; for an {@link #exclusive}
     * method, a synchronized method that opens the scope in place of the state tier; and the body. A method gets only
     * the tiers that it needs, and the outermost keeps the original name.
     */
    private MethodVisitor split(
            MethodPlan method, int access, @Nullable String signature, String @Nullable [] exceptions) {
        MethodModel model = method.method();
        boolean twoTiers = method.hasAttempts() && method.hasState();
        // The monitor is held during an attempt and its commit or rollback, but not between attempts.
        int monitor = access & Opcodes.ACC_SYNCHRONIZED;
        int outerAccess = method.hasAttempts() ? access & ~Opcodes.ACC_SYNCHRONIZED : access;
        // The body method is not marked synthetic, because debuggers would then not stop in it, and its lines would not
        // count for coverage.
        int privateAccess = Opcodes.ACC_PRIVATE | access & FLAGS_KEPT_BY_BODY;
        String inner = Names.inner(model.name());
        String bodyName = twoTiers ? Names.innermost(model.name()) : inner;
        int bodyAccess = method.hasState() ? privateAccess : privateAccess | monitor;
        String lockedName = exclusive.contains(key(model)) ? Names.locked(model.name()) : null;
        if (lockedName != null) {
            outerAccess &= ~Opcodes.ACC_SYNCHRONIZED;
            monitor = 0;
        }

        // Declare the outermost tier and the body. Their code follows when the original method is visited.
        MethodVisitor outermost = RuleAnnotations.of(
                method, super.visitMethod(outerAccess, model.name(), model.descriptor(), signature, exceptions));
        MethodVisitor body = throwingIfRefused(
                model.name(),
                model.descriptor(),
                new Limits(withPrologue(
                        super.visitMethod(bodyAccess, bodyName, model.descriptor(), null, exceptions),
                        model.name(),
                        model.descriptor(),
                        bodyName)));
        // Write the tiers between them, which do not depend on the original code.
        if (lockedName != null) {
            MethodVisitor tier = super.visitMethod(
                    privateAccess | Opcodes.ACC_SYNCHRONIZED, lockedName, model.descriptor(), null, exceptions);
            tier.visitCode();
            writeScope(method, tier, bodyName, /* hasMonitor= */ true).visitMaxs();
            tier.visitEnd();
        }
        if (twoTiers) {
            MethodVisitor middle = super.visitMethod(
                    privateAccess | monitor | Opcodes.ACC_SYNTHETIC, inner, model.descriptor(), null, exceptions);
            WrittenGuards.write(method, middle);
            middle.visitCode();
            writeState(method, middle, bodyName, lockedName).visitMaxs();
            middle.visitEnd();
        } else {
            WrittenGuards.write(method, body);
        }
        if (method.isWorkflow()) {
            handledCalls.putIfAbsent(model.name(), new TreeSet<>());
            body = new HandledCalls(body, Objects.requireNonNull(handledCalls.get(model.name())));
        }
        // SplitMethod sends the original code to the body, and writes the outermost tier in its place.
        Resumption resumption = model.isSuspend() ? new Resumption(body) : null;
        return new SplitMethod(
                outermost, resumption == null ? body : resumption, model.isStatic(), model.parameters()) {
            @Override
            Emitter writeReplacement(MethodVisitor code) {
                if (resumption != null) {
                    resumption.write(emitter(method, code), model, inner);
                }
                return method.hasAttempts()
                        ? writeAttempts(method, code, inner)
                        : writeState(method, code, bodyName, lockedName);
            }
        };
    }

    private Emitter writeAttempts(MethodPlan method, MethodVisitor code, String inner) {
        Emitter emit = emitter(method, code);
        Constant gate = Objects.requireNonNull(gates.get(key(method.method())));
        if (method.method().isAsynchronous()) {
            AttemptsWrapper.stages(emit, type.name(), gate, method, inner);
        } else {
            AttemptsWrapper.attempts(emit, type.name(), gate, method, inner);
        }
        return emit;
    }

    /** Generates the state tier. {@code lockedName} names the method that acquires the monitor first, or is null. */
    private Emitter writeState(MethodPlan method, MethodVisitor code, String inner, @Nullable String lockedName) {
        if (lockedName == null) {
            return writeScope(method, code, inner, /* hasMonitor= */ false);
        }
        Emitter emit = emitter(method, code);
        MonitorTier.write(emit, type.name(), stateGate(method), method.isJournaled(), lockedName);
        return emit;
    }

    private Constant stateGate(MethodPlan method) {
        return Objects.requireNonNull(stateGates.get(key(method.method())));
    }

    private Emitter writeScope(MethodPlan method, MethodVisitor code, String inner, boolean hasMonitor) {
        Emitter emit = emitter(method, code);
        LoggingBody loggingBody = plan.replicas() == null ? loggingBodies.apply(method.method()) : null;
        stateWrapper(method, emit, hasMonitor).write(type.name(), stateGate(method), inner, loggingBody);
        return emit;
    }

    private StateWrapper stateWrapper(MethodPlan method, Emitter emit, boolean hasMonitor) {
        if (method.isAtomic()) {
            return new AtomicWrapper(emit);
        }
        // The sorts from ARRAY upward are the reference types.
        boolean mayReturnState = plan.durable() != null
                && plan.replicas() == null
                && method.method().result().getSort() >= Type.ARRAY;
        return method.isJournaled()
                ? new JournalWrapper(emit, hasMonitor)
                : new CheckpointWrapper(emit, method.capturesArguments(), method.testsResult(), mayReturnState);
    }

    private Emitter emitter(MethodPlan method, MethodVisitor code) {
        return new Emitter(code, type, method.method());
    }

    // ---- added members

    @Override
    public void visitEnd() {
        checkMemberLimits();
        RuleMarks.annotation(plan).accept(super.visitAnnotation(Marks.WOVEN, false));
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
        if (durable != null) {
            addField(access, Marks.CLASSES, "Ljava/lang/String;", durable.member());
            JournalChoice journal = plan.journal();
            if (journal != null && journal.logsEffects()) {
                addField(access, Marks.EFFECTS, "Ljava/lang/String;", HazardText.of(journal.hazards()));
            }
        }
        if (plan.replicas() != null) {
            int flags = Opcodes.ACC_PRIVATE | Opcodes.ACC_FINAL | Opcodes.ACC_TRANSIENT | Opcodes.ACC_SYNTHETIC;
            addField(flags, FrontPrologue.FIELD, FrontPrologue.FIELD_DESCRIPTOR, null);
        }
        if (serialVersion != null && !hasSerialVersion) {
            int flags = Opcodes.ACC_PRIVATE | Opcodes.ACC_STATIC | Opcodes.ACC_FINAL;
            addField(flags, "serialVersionUID", "J", serialVersion);
        }
        if (!hasClassInitializer) {
            int generated = Opcodes.ACC_STATIC | Opcodes.ACC_SYNTHETIC;
            MethodVisitor code = new Initializer(super.visitMethod(generated, "<clinit>", "()V", null, null));
            code.visitCode();
            code.visitInsn(Opcodes.RETURN);
            code.visitMaxs(0, 0);
            code.visitEnd();
        }
        super.visitEnd();
    }

    private void checkMemberLimits() {
        int initializerAndVersion = 2;
        int methods = type.methods().size() + gates.size() + stateGates.size() + exclusive.size();
        Limits.check("fields", type.fields().size() + allConstants().size() + initializerAndVersion + 1);
        Limits.check("methods", methods + initializerAndVersion);
    }

    private void addField(int access, String name, String descriptor, @Nullable Object value) {
        FieldVisitor field = super.visitField(access, name, descriptor, null, value);
        if (field != null) {
            field.visitEnd();
        }
    }

    private List<Constant> allConstants() {
        List<Constant> all = new ArrayList<>(gates.values());
        all.addAll(stateGates.values());
        all.addAll(redundantFields.values());
        if (durable != null) {
            all.add(durable);
        }
        if (plan.replicas() != null) {
            all.add(FrontPrologue.gate(type));
        }
        if (!plainReads.isEmpty()) {
            all.add(ReadPrologue.gate(type));
        }
        return all;
    }

    /** Creates the constants at the start of the class initializer. */
    private final class Initializer extends MethodVisitor {
        Initializer(MethodVisitor next) {
            super(OpenedClassReader.ASM_API, next);
        }

        @Override
        public void visitCode() {
            super.visitCode();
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
