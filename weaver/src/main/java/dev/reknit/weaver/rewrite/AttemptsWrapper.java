package dev.reknit.weaver.rewrite;

import dev.reknit.runtime.Admission;
import dev.reknit.weaver.select.MethodPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import net.bytebuddy.jar.asm.Label;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;

/**
 * Generates the attempts tier, which wraps a call of the next tier. {@link dev.reknit.runtime.Gate} shows the
 * equivalent Java code. Stack map frames are written explicitly, so that no other class has to be read.
 *
 * <p>An <i>admission</i> is the fast path of a policy that must see every call, such as a circuit breaker. It has a
 * numbered <i>slot</i> in the policy chain, and gives each call a <i>ticket</i> of type long. The
 * generated code enters the admissions, calls the next tier ({@code inner}), and leaves them. Only a call that cannot
 * end on this path gets a {@code Run}, which decides on further attempts. The position of each buffer among the
 * arguments is kept in a long too, and that of each input stream in two. They are passed after the tickets.
 */
final class AttemptsWrapper {
    private static final String SELF_AND_ARGUMENTS = "Ljava/lang/Object;[Ljava/lang/Object;";
    private static final String CHAIN_AND_TICKETS = "L" + Names.POLICY_CHAIN + ";[J";
    private static final String FAILED = "(L" + Names.RUN + ";" + CHAIN_AND_TICKETS + "Ljava/lang/Throwable;"
            + SELF_AND_ARGUMENTS + ")L" + Names.RUN + ";";
    private static final String RETURNED = "(L" + Names.RUN + ";" + CHAIN_AND_TICKETS + "Ljava/lang/Object;"
            + SELF_AND_ARGUMENTS + ")L" + Names.RUN + ";";
    private static final String STAGED =
            "(" + CHAIN_AND_TICKETS + "Ljava/lang/Object;" + SELF_AND_ARGUMENTS + ")Ljava/lang/Object;";
    private static final String STAGE_FAILED =
            "(" + CHAIN_AND_TICKETS + "Ljava/lang/Throwable;" + SELF_AND_ARGUMENTS + ")Ljava/lang/Object;";

    /** Matches {@link java.nio.Buffer} and its subclasses, of which no other package can declare any. */
    private static final Pattern BUFFER = Pattern.compile("Ljava/nio/\\w*Buffer;");

    private final Emitter emit;
    private final MethodVisitor code;
    private final String owner;
    private final Constant gate;
    /** The local variables that hold the ticket of each admission, outermost first. */
    private final int[] tickets;
    /** The values that describe the positions of the arguments, in the order of the parameters. */
    private final List<Kept> positions = new ArrayList<>();
    /** The local variable that holds the resolved policy chain. */
    private final int chain;

    /** Whether the only slot is entered just if the gate returns a policy chain, since no annotation needs it. */
    private final boolean isSlotOptional;

    /**
     * Whether the admissions receive the result when they are left, because a policy may reject it. A setting can add
     * such a test, so an object is always passed. A primitive would need a box.
     */
    private final boolean passesResult;

    /** The frame types of the locals that hold the policy chain and the admission tickets. */
    private final List<Object> chainAndTickets = new ArrayList<>();

    /** A local variable that holds the result of a method of the gate for a parameter. */
    private record Kept(int parameter, String reader, int local) {
        boolean isOfBuffer() {
            return reader.equals("position");
        }
    }

    private AttemptsWrapper(Emitter emit, String owner, Constant gate, MethodPlan method) {
        this.isSlotOptional = method.hasNoAdmissions();
        int slots = isSlotOptional ? 1 : method.slots();
        this.passesResult = method.testsResult() || emit.result().getSort() >= Type.ARRAY;
        this.emit = emit;
        this.code = emit.code();
        this.owner = owner;
        this.gate = gate;
        this.tickets = new int[slots];
        this.chain = emit.local(1);
        chainAndTickets.add(Names.POLICY_CHAIN);
        for (int i = 0; i < slots; i++) {
            tickets[i] = emit.local(2);
            chainAndTickets.add(Opcodes.LONG);
        }
        Type[] parameters = method.method().parameters();
        for (int i = 0; i < parameters.length && !isSlotOptional; i++) {
            if (BUFFER.matcher(parameters[i].getDescriptor()).matches()) {
                keep(i, "position");
            } else if (parameters[i].getDescriptor().equals("Ljava/io/InputStream;")) {
                keep(i, "offset");
                keep(i, "size");
            }
        }
    }

    private void keep(int parameter, String reader) {
        positions.add(new Kept(parameter, reader, emit.local(2)));
        chainAndTickets.add(Opcodes.LONG);
    }

    /** Generates the attempts tier of a blocking method. */
    static void attempts(Emitter emit, String owner, Constant gate, MethodPlan method, String inner) {
        new AttemptsWrapper(emit, owner, gate, method).writeBlocking(inner);
    }

    /** Generates the attempts tier of a method that returns a stage. */
    static void stages(Emitter emit, String owner, Constant gate, MethodPlan method, String inner) {
        new AttemptsWrapper(emit, owner, gate, method).writeAsynchronous(inner);
    }

    private void writeBlocking(String inner) {
        int run = emit.local(1);
        // Large enough for any result. The handler uses it for the exception.
        int result = emit.local(2);
        List<Object> locals = concat(chainAndTickets, List.of(Names.RUN));
        Label entered = new Label();
        Label attempt = new Label();
        Label attempted = new Label();
        Label handler = new Label();
        Label slowResult = new Label();
        Label decided = new Label();
        emit.protect(entered, attempted, handler);

        initializeChainAndTickets();
        code.visitInsn(Opcodes.ACONST_NULL);
        code.visitVarInsn(Opcodes.ASTORE, run);
        code.visitLabel(entered);
        enterAdmissions(locals);

        // One attempt. If it succeeds and there is no run yet, the method returns on the fast path.
        code.visitLabel(attempt);
        emit.frame(locals);
        emit.callWithParameters(inner);
        code.visitLabel(attempted);
        emit.storeResult(result);
        inspectResult(result);
        code.visitVarInsn(Opcodes.ALOAD, run);
        code.visitJumpInsn(Opcodes.IFNONNULL, slowResult);
        leaveAdmissions(concat(locals, emit.resultFrame()), result, slowResult);
        emit.returnResult(result);

        // The slow path of a result.
        code.visitLabel(slowResult);
        emit.frame(concat(locals, emit.resultFrame()));
        gate.load(code, owner);
        code.visitVarInsn(Opcodes.ALOAD, run);
        loadChainAndTickets();
        emit.loadBoxedResult(result);
        emit.callWithReceiverAndArguments(Names.GATE, "returned", RETURNED);
        code.visitVarInsn(Opcodes.ASTORE, run);
        code.visitJumpInsn(Opcodes.GOTO, decided);

        // A failure of an admission or of the attempt.
        code.visitLabel(handler);
        emit.frame(locals, Names.THROWABLE);
        code.visitVarInsn(Opcodes.ASTORE, result);
        gate.load(code, owner);
        code.visitVarInsn(Opcodes.ALOAD, run);
        loadChainAndTickets();
        code.visitVarInsn(Opcodes.ALOAD, result);
        emit.callWithReceiverAndArguments(Names.GATE, "failed", FAILED);
        code.visitVarInsn(Opcodes.ASTORE, run);

        // Makes another attempt, or ends with the outcome of the run.
        code.visitLabel(decided);
        emit.frame(locals);
        code.visitVarInsn(Opcodes.ALOAD, run);
        emit.callRuntime(Names.RUN, "isOver", "()Z");
        code.visitJumpInsn(Opcodes.IFEQ, attempt);
        code.visitVarInsn(Opcodes.ALOAD, run);
        emit.callRuntime(Names.RUN, "value", "()Ljava/lang/Object;");
        emit.returnUnboxed();
    }

    /** Lets the gate inspect a result declared as {@code Object}, and warn if it turns out to be deferred work. */
    private void inspectResult(int result) {
        if (emit.result().getDescriptor().equals("L" + Names.OBJECT + ";")) {
            gate.load(code, owner);
            emit.loadSelf();
            code.visitVarInsn(Opcodes.ALOAD, result);
            emit.callRuntime(Names.GATE, "checkResult", "(Ljava/lang/Object;Ljava/lang/Object;)V");
        }
    }

    private void writeAsynchronous(String inner) {
        int result = emit.local(1);
        Label entered = new Label();
        Label attempted = new Label();
        Label slowStage = new Label();
        Label handler = new Label();
        emit.protect(entered, attempted, handler);

        initializeChainAndTickets();
        code.visitLabel(entered);
        enterAdmissions(chainAndTickets);
        emit.callWithParameters(inner);
        code.visitLabel(attempted);
        emit.storeResult(result);
        code.visitVarInsn(Opcodes.ALOAD, result);
        code.visitMethodInsn(Opcodes.INVOKESTATIC, Names.GATE, "succeededAlready", "(Ljava/lang/Object;)Z", false);
        code.visitJumpInsn(Opcodes.IFEQ, slowStage);
        leaveAdmissions(concat(chainAndTickets, emit.resultFrame()), result, slowStage);
        emit.returnResult(result);

        // The stage is incomplete or has failed, or a policy needs the slow path: the gate takes over the call.
        code.visitLabel(slowStage);
        emit.frame(concat(chainAndTickets, emit.resultFrame()));
        gate.load(code, owner);
        loadChainAndTickets();
        code.visitVarInsn(Opcodes.ALOAD, result);
        emit.callWithReceiverAndArguments(Names.GATE, "staged", STAGED);
        emit.returnUnboxed();

        // An admission or the next tier has thrown instead of returning a stage.
        code.visitLabel(handler);
        emit.frame(chainAndTickets, Names.THROWABLE);
        code.visitVarInsn(Opcodes.ASTORE, result);
        gate.load(code, owner);
        loadChainAndTickets();
        code.visitVarInsn(Opcodes.ALOAD, result);
        emit.callWithReceiverAndArguments(Names.GATE, "stageFailed", STAGE_FAILED);
        emit.returnUnboxed();
    }

    private void initializeChainAndTickets() {
        code.visitInsn(Opcodes.ACONST_NULL);
        code.visitVarInsn(Opcodes.ASTORE, chain);
        for (int ticket : tickets) {
            code.visitLdcInsn(Admission.NOT_ENTERED);
            code.visitVarInsn(Opcodes.LSTORE, ticket);
        }
        for (Kept each : positions) {
            if (each.isOfBuffer()) {
                emit.loadBoxedParameter(each.parameter());
                code.visitMethodInsn(Opcodes.INVOKESTATIC, Names.GATE, each.reader(), "(Ljava/nio/Buffer;)J", false);
            } else {
                code.visitLdcInsn(-1L); // No position, until the policy chain is known.
            }
            code.visitVarInsn(Opcodes.LSTORE, each.local());
        }
    }

    /** Records the positions of the streams. That may set their marks, so the policy chain decides whether to do it. */
    private void keepStreamPositions() {
        String descriptor = "(L" + Names.POLICY_CHAIN + ";Ljava/lang/Object;)J";
        for (Kept each : positions) {
            if (!each.isOfBuffer()) {
                code.visitVarInsn(Opcodes.ALOAD, chain);
                emit.loadBoxedParameter(each.parameter());
                code.visitMethodInsn(Opcodes.INVOKESTATIC, Names.GATE, each.reader(), descriptor, false);
                code.visitVarInsn(Opcodes.LSTORE, each.local());
            }
        }
    }

    /** Generates the start of a call: enters each admission and stores its ticket. */
    private void enterAdmissions(List<Object> locals) {
        if (!isSlotOptional) {
            findChain(locals);
            code.visitVarInsn(Opcodes.ASTORE, chain);
            keepStreamPositions();
            enterSlots();
            return;
        }
        Label skipped = new Label();
        loadChain("begin");
        code.visitVarInsn(Opcodes.ASTORE, chain);
        jumpWithoutChain(skipped);
        enterSlots();
        code.visitLabel(skipped);
        emit.frame(locals);
        code.visitInsn(Opcodes.NOP); // Another frame may follow, and each needs an instruction of its own.
    }

    private void jumpWithoutChain(Label target) {
        code.visitVarInsn(Opcodes.ALOAD, chain);
        code.visitJumpInsn(Opcodes.IFNULL, target);
    }

    private void enterSlots() {
        for (int slot = 0; slot < tickets.length; slot++) {
            loadAdmission(slot);
            emit.loadSelf();
            emit.loadKey();
            code.visitMethodInsn(
                    Opcodes.INVOKEINTERFACE, Names.ADMISSION, "enter", "(Ljava/lang/Object;Ljava/lang/Object;)J", true);
            code.visitVarInsn(Opcodes.LSTORE, tickets[slot]);
        }
    }

    /**
     * Loads the policy chain for the receiver's class. Most receivers are instances of exactly the
     * declaring class, so that case is tested first: JIT-compiled code can test it with a pointer that it has already
     * loaded, whereas the gate's general lookup takes three dependent loads.
     */
    private void findChain(List<Object> locals) {
        if (emit.isOfOwner()) {
            loadChain("ownChain");
            return;
        }
        if (!emit.canNameOwner()) {
            loadChain("chain");
            return;
        }
        Label other = new Label();
        Label found = new Label();
        emit.loadSelf();
        code.visitMethodInsn(Opcodes.INVOKEVIRTUAL, Names.OBJECT, "getClass", "()Ljava/lang/Class;", false);
        code.visitLdcInsn(Type.getObjectType(owner));
        code.visitJumpInsn(Opcodes.IF_ACMPNE, other);
        loadChain("ownChain");
        code.visitJumpInsn(Opcodes.GOTO, found);
        code.visitLabel(other);
        emit.frame(locals);
        loadChain("chain");
        code.visitLabel(found);
        emit.frame(locals, Names.POLICY_CHAIN);
    }

    private void loadChain(String name) {
        gate.load(code, owner);
        emit.loadSelf();
        emit.callRuntime(Names.GATE, name, "(Ljava/lang/Object;)L" + Names.POLICY_CHAIN + ";");
    }

    /** Leaves the admissions, innermost first. Jumps to {@code slowPath} if a policy needs the slow path. */
    private void leaveAdmissions(List<Object> locals, int result, Label slowPath) {
        for (int slot = tickets.length - 1; slot >= 0; slot--) {
            Label left = new Label();
            if (isSlotOptional) {
                jumpWithoutChain(left);
            }
            code.visitVarInsn(Opcodes.LLOAD, tickets[slot]);
            code.visitInsn(Opcodes.LCONST_0); // 0 is the ticket Admission.QUIET
            code.visitInsn(Opcodes.LCMP);
            code.visitJumpInsn(Opcodes.IFEQ, left);
            loadAdmission(slot);
            code.visitVarInsn(Opcodes.LLOAD, tickets[slot]);
            emit.loadSelf();
            emit.loadKey();
            if (passesResult) {
                emit.loadBoxedResult(result);
            }
            code.visitMethodInsn(
                    Opcodes.INVOKEINTERFACE,
                    Names.ADMISSION,
                    "leave",
                    "(J" + "Ljava/lang/Object;".repeat(passesResult ? 3 : 2) + ")Z",
                    true);
            code.visitJumpInsn(Opcodes.IFEQ, slowPath);
            code.visitLabel(left);
            emit.frame(locals);
            // An outer admission may still take the slow path, which must not leave this one again.
            if (slot > 0) {
                code.visitLdcInsn(Admission.LEFT);
                code.visitVarInsn(Opcodes.LSTORE, tickets[slot]);
            }
        }
    }

    private void loadAdmission(int slot) {
        code.visitVarInsn(Opcodes.ALOAD, chain);
        code.visitFieldInsn(Opcodes.GETFIELD, Names.POLICY_CHAIN, "slot" + slot, "L" + Names.ADMISSION + ";");
    }

    /** Loads the policy chain and an array of the tickets and positions. */
    private void loadChainAndTickets() {
        code.visitVarInsn(Opcodes.ALOAD, chain);
        if (isSlotOptional) {
            code.visitInsn(Opcodes.DUP);
            code.visitVarInsn(Opcodes.LLOAD, tickets[0]);
            code.visitMethodInsn(
                    Opcodes.INVOKESTATIC, Names.GATE, "tickets", "(L" + Names.POLICY_CHAIN + ";J)[J", false);
            return;
        }
        List<Integer> locals = new ArrayList<>();
        for (int ticket : tickets) {
            locals.add(ticket);
        }
        positions.forEach(each -> locals.add(each.local()));
        Emitter.pushInt(code, locals.size());
        code.visitIntInsn(Opcodes.NEWARRAY, Opcodes.T_LONG);
        for (int i = 0; i < locals.size(); i++) {
            code.visitInsn(Opcodes.DUP);
            Emitter.pushInt(code, i);
            code.visitVarInsn(Opcodes.LLOAD, locals.get(i));
            code.visitInsn(Opcodes.LASTORE);
        }
    }

    private static List<Object> concat(List<Object> first, List<Object> second) {
        List<Object> both = new ArrayList<>(first);
        both.addAll(second);
        return both;
    }
}
