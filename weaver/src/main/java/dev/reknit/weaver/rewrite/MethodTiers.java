package dev.reknit.weaver.rewrite;

import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.select.ClassPlan;
import dev.reknit.weaver.select.MethodPlan;
import java.util.Objects;
import java.util.function.Function;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/**
 * Generates the wrappers of one guarded method. They are called <i>tiers</i>, and each calls the next. A method gets
 * only the tiers that it needs, and the outermost keeps the original name. From the outside in, they are:
 *
 * <ol>
 *   <li>the <i>attempts tier</i>, which applies call policies such as a retry;
 *   <li>the <i>state tier</i>, which opens the rollback scope of a checkpointed, journaled or atomic method;
 *   <li>the <i>locked tier</i>, for a method that does all its work under its object's monitor. It is synchronized, and
 *       opens the scope in place of the state tier;
 *   <li>the <i>body</i>, which has the original code.
 * </ol>
 *
 * <p>The modifier {@code synchronized} moves inside the attempts tier, so the monitor is held during an attempt and its
 * commit or rollback, but not between attempts. It goes to the locked tier if there is one, else to the state tier, and
 * else to the body. The body has the <i>inner</i> name. If a method has both an attempts tier and a state tier, the
 * state tier has that name instead, and the body has the <i>innermost</i> name.
 */
final class MethodTiers {
    private static final int FLAGS_KEPT_BY_BODY = Opcodes.ACC_STATIC | Opcodes.ACC_STRICT;

    private final ClassPlan classPlan;
    private final MethodPlan method;
    private final MethodModel model;
    private final int originalAccess;
    private final @Nullable Constant attemptGate;
    private final @Nullable Constant stateGate;
    private final boolean hasLockedTier;
    private final Function<MethodModel, @Nullable LoggingBody> loggingBodies;

    /**
     * Creates the tiers. A gate is null if the method does not have its tier.
     *
     * @param loggingBodies returns the variant of a method's body that writes an undo log; null if it has none
     */
    MethodTiers(
            ClassPlan classPlan,
            MethodPlan method,
            int originalAccess,
            @Nullable Constant attemptGate,
            @Nullable Constant stateGate,
            boolean hasLockedTier,
            Function<MethodModel, @Nullable LoggingBody> loggingBodies) {
        this.classPlan = classPlan;
        this.method = method;
        this.model = method.method();
        this.originalAccess = originalAccess;
        this.attemptGate = attemptGate;
        this.stateGate = stateGate;
        this.hasLockedTier = hasLockedTier;
        this.loggingBodies = loggingBodies;
    }

    // ---- names and modifiers

    int outermostAccess() {
        return method.hasAttempts() || hasLockedTier ? originalAccess & ~Opcodes.ACC_SYNCHRONIZED : originalAccess;
    }

    /** The body is not synthetic, because debuggers would then not stop in it, and coverage would omit its lines. */
    int bodyAccess() {
        return method.hasState() ? privateAccess() : privateAccess() | synchronizedFlag();
    }

    String bodyName() {
        return hasAttemptsAndState() ? Names.innermost(model.name()) : Names.inner(model.name());
    }

    private boolean hasAttemptsAndState() {
        return method.hasAttempts() && method.hasState();
    }

    private int privateAccess() {
        return Opcodes.ACC_PRIVATE | (originalAccess & FLAGS_KEPT_BY_BODY);
    }

    private int synchronizedFlag() {
        return originalAccess & Opcodes.ACC_SYNCHRONIZED;
    }

    // ---- code

    /**
     * Writes the tiers between the outermost and the body, which do not depend on the original code. The
     * {@link WrittenGuards} go on the state tier if it is among them, and otherwise on the body.
     */
    void writeInnerTiers(ClassVisitor into, String @Nullable [] exceptions, MethodVisitor body) {
        if (hasLockedTier) {
            int access = privateAccess() | Opcodes.ACC_SYNCHRONIZED;
            MethodVisitor tier =
                    into.visitMethod(access, Names.locked(model.name()), model.descriptor(), null, exceptions);
            tier.visitCode();
            writeScope(tier, /* hasMonitor= */ true).visitMaxs();
            tier.visitEnd();
        }
        if (hasAttemptsAndState()) {
            int access = privateAccess() | (hasLockedTier ? 0 : synchronizedFlag()) | Opcodes.ACC_SYNTHETIC;
            MethodVisitor tier =
                    into.visitMethod(access, Names.inner(model.name()), model.descriptor(), null, exceptions);
            WrittenGuards.write(method, tier);
            tier.visitCode();
            writeStateTier(tier).visitMaxs();
            tier.visitEnd();
        } else {
            WrittenGuards.write(method, body);
        }
    }

    /** Returns the visitor that sends the original code to the body, and writes the outermost tier in its place. */
    MethodVisitor splitOriginal(MethodVisitor outermost, MethodVisitor body) {
        Resumption resumption = model.isSuspend() ? new Resumption(body) : null;
        return new SplitMethod(
                outermost, resumption == null ? body : resumption, model.isStatic(), model.parameters()) {
            @Override
            Emitter writeReplacement(MethodVisitor code) {
                return writeOutermostTier(code, resumption);
            }
        };
    }

    private Emitter writeOutermostTier(MethodVisitor code, @Nullable Resumption resumption) {
        if (resumption != null) {
            resumption.write(emitter(code), model, Names.inner(model.name()));
        }
        return method.hasAttempts() ? writeAttemptsTier(code) : writeStateTier(code);
    }

    private Emitter writeAttemptsTier(MethodVisitor code) {
        Emitter emit = emitter(code);
        Constant gate = Objects.requireNonNull(attemptGate);
        String inner = Names.inner(model.name());
        if (model.isAsynchronous()) {
            AttemptsWrapper.stages(emit, owner(), gate, method, inner);
        } else {
            AttemptsWrapper.attempts(emit, owner(), gate, method, inner);
        }
        return emit;
    }

    private Emitter writeStateTier(MethodVisitor code) {
        if (!hasLockedTier) {
            return writeScope(code, /* hasMonitor= */ false);
        }
        Emitter emit = emitter(code);
        MonitorTier.write(
                emit, owner(), Objects.requireNonNull(stateGate), method.isJournaled(), Names.locked(model.name()));
        return emit;
    }

    /** Generates the code that calls the body within a scope. */
    private Emitter writeScope(MethodVisitor code, boolean hasMonitor) {
        Emitter emit = emitter(code);
        // Only the plain body has the prologue by which a proxy forwards calls to its replicas.
        LoggingBody loggingBody = classPlan.replicas() == null ? loggingBodies.apply(model) : null;
        stateWrapper(emit, hasMonitor).write(owner(), Objects.requireNonNull(stateGate), bodyName(), loggingBody);
        return emit;
    }

    private StateWrapper stateWrapper(Emitter emit, boolean hasMonitor) {
        if (method.isAtomic()) {
            return new AtomicWrapper(emit);
        }
        if (method.isJournaled()) {
            return new JournalWrapper(emit, hasMonitor);
        }
        boolean isDurableWithoutProxy = classPlan.durable() != null && classPlan.replicas() == null;
        // The sorts from ARRAY upward are the reference types.
        boolean mayReturnState = isDurableWithoutProxy && model.result().getSort() >= Type.ARRAY;
        return new CheckpointWrapper(emit, method.capturesArguments(), method.testsResult(), mayReturnState);
    }

    private Emitter emitter(MethodVisitor code) {
        return new Emitter(code, classPlan.type(), model);
    }

    private String owner() {
        return classPlan.type().name();
    }
}
