package dev.reknit.weaver.check;

import dev.reknit.runtime.internal.SourceProbe;
import dev.reknit.weaver.check.Handoffs.Handoff;
import dev.reknit.weaver.check.InPlaceCalls.Kind;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.CodeUses.Use;
import dev.reknit.weaver.model.RawClassFile;
import dev.reknit.weaver.model.ValueFlow;
import dev.reknit.weaver.model.ValueFlow.Value;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/**
 * Follows one function to all its uses, until one of them is not known to keep it on the thread. The trace also follows
 * each <i>holder</i> of the function: a lambda that captures it, a stream or comparator that is built from it, and a new
 * list or object that stores it. Used once.
 */
final class FunctionTrace {
    private static final String OBJECT = "java/lang/Object";
    private static final String STREAM = "java/util/stream/BaseStream";

    /** The collections from which no other thread can take an element, unless it receives the collection. */
    private static final Set<String> PLAIN_COLLECTIONS =
            Set.of("java/util/ArrayList", "java/util/ArrayDeque", "java/util/LinkedList");

    private final Handoffs handoffs;
    private final ClassIndex index;
    private final Types types;
    private final Use root;
    private final List<Value> code;
    private final List<Use> bodies;
    private final boolean needsOnlyMarks;

    /** The function and its holders, in the order in which they were found. */
    private final List<Value> holders = new ArrayList<>();

    /** The names of the fields by which a holder refers to the function or to another holder. */
    private final Set<String> fields = new HashSet<>();

    /** The values whose origins have been examined. */
    private final Set<Value> tracedBack = new HashSet<>();

    private @Nullable Handoff handoff;

    /**
     * Creates the trace of a function.
     *
     * @param code the instructions of the root and of the methods that it reaches
     */
    FunctionTrace(
            Handoffs handoffs, ClassIndex index, Use root, List<Value> code, List<Use> bodies, boolean needsOnlyMarks) {
        this.handoffs = handoffs;
        this.index = index;
        this.types = new Types(index);
        this.root = root;
        this.code = code;
        this.bodies = bodies;
        this.needsOnlyMarks = needsOnlyMarks;
    }

    /** Returns the first use by which the function may leave the thread. */
    Optional<Handoff> handoffOf(Value function) {
        follow(function);
        // A holder or field that is found late may change the meaning of an earlier use.
        for (int known = 0; handoff == null && known < holders.size() + fields.size(); ) {
            known = holders.size() + fields.size();
            for (int i = 0; handoff == null && i < holders.size(); i++) {
                examineUsers(holders.get(i));
            }
        }
        return Optional.ofNullable(handoff);
    }

    private void follow(Value holder) {
        if (!holders.contains(holder)) {
            holders.add(holder);
        }
    }

    private void examineUsers(Value holder) {
        for (Value user : holder.users()) {
            for (int slot = 0; slot < user.slots(); slot++) {
                if (user.sources(slot).contains(holder)) {
                    examine(user, slot);
                }
            }
        }
    }

    private void examine(Value user, int slot) {
        if (user.isCall()) {
            if (user.opcode == Opcodes.INVOKEDYNAMIC) {
                follow(user);
            }
            examineCall(user, slot);
        } else if (user.opcode == Opcodes.ARETURN) {
            examineReturn(user);
        } else if (user.opcode == Opcodes.PUTFIELD && slot > 0) {
            fields.add(user.use.name());
            user.sources(0).forEach(each -> followOwner(each, user));
        } else if (user.opcode != Opcodes.GETFIELD && user.opcode != Opcodes.PUTFIELD) {
            leave(user, "", false);
        } else if (user.opcode == Opcodes.GETFIELD && fields.contains(user.use.name())) {
            follow(user);
        }
    }

    // ---- calls

    /** Examines a call, or the call that a lambda makes, whose operand in a slot is a holder. */
    private void examineCall(Value call, int slot) {
        boolean isReceiver = slot < call.number;
        String parameter = isReceiver ? "" : parameterType(call.use, slot - call.number);
        if (parameter.equals("kotlin/coroutines/Continuation")) {
            return; // The callee only resumes the coroutine.
        }
        Kind kind = InPlaceCalls.kindOf(call.use, index);
        boolean isOwnCode = kind == Kind.UNKNOWN && !handoffs.isAsync(call.use) && enter(call.use, slot);
        if (isReceiver) {
            // The call may name a supertype of a holder that the application has created.
            for (Value each : List.copyOf(holders)) {
                if (each.opcode == Opcodes.NEW && call.opcode != Opcodes.INVOKESPECIAL) {
                    boolean _ = enter(new Use(false, each.use.owner(), call.use.name(), call.use.descriptor()), 0);
                }
            }
        }
        if (isOwnCode || kind == Kind.IGNORES || (kind == Kind.CARRIES_MARKS && needsOnlyMarks)) {
            return;
        }
        // A parameter of the type Object takes a function as an element, and does not run it.
        boolean runs = kind == Kind.RUNS && !parameter.equals(OBJECT);
        if (kind == Kind.WRAPS || isBarrier(call.use)) {
            follow(call);
        } else if (types.is(call.use.owner(), STREAM) && (isReceiver || runs)) {
            examineStreamCall(call);
        } else if (kind == Kind.STORES) {
            call.sources(0).forEach(each -> followOwner(each, call));
        } else if (isReceiver && runs && call.use.name().startsWith("forEach") && call.slots() == 2) {
            call.sources(1).forEach(each -> passElement(each, call));
        } else if (isReceiver ? !isCallOfFunction(call.use) : !runs) {
            boolean isTask = !parameter.equals(OBJECT) && !parameter.equals("java/util/Comparator");
            leave(call, remedyForCall(call.use), isTask);
        }
    }

    /** Follows an operand into a method of the application. Returns false if the method is none, or has no code. */
    private boolean enter(Use callee, int slot) {
        Optional<Value> parameter =
                handoffs.declarationOf(callee).flatMap(handoffs::flowOf).map(each -> each.parameter(slot));
        parameter.ifPresent(this::follow);
        return parameter.isPresent();
    }

    /** Returns whether a call on a holder is a call of the function itself, or of the constructor of its superclass. */
    private boolean isCallOfFunction(Use call) {
        return call.name().equals("<init>")
                || (handoffs.isAbstract(call) && !types.is(call.owner(), "java/lang/Iterable"));
    }

    /** Returns whether a call was added to a woven class. It returns its operand, or nothing. */
    private static boolean isBarrier(Use call) {
        return call.owner().startsWith("dev/reknit/runtime/state/");
    }

    /** Examines the action that a list of functions passes its elements to. */
    private void passElement(Value action, Value forEach) {
        if (action.opcode == Opcodes.INVOKEDYNAMIC && !action.use.name().equals("<init>")) {
            examineCall(action, action.slots());
        } else {
            leave(forEach, "", false);
        }
    }

    private void examineReturn(Value exit) {
        List<Value> callers = callersOf(exit.method);
        if (callers.isEmpty() && !isSame(exit.method, root)) {
            leave(exit, "", false);
        }
        for (Value each : callers) {
            if (each.opcode != Opcodes.INVOKEDYNAMIC) {
                follow(each);
            } else if (!each.users().stream().allMatch(this::isFlatMap)) {
                leave(exit, "", false);
            }
        }
    }

    /** Returns whether a call traverses the streams that its function returns, which it does sequentially. */
    private boolean isFlatMap(Value call) {
        return call.use.name().startsWith("flatMap") && types.is(call.use.owner(), STREAM);
    }

    // ---- searching backwards

    /** Follows an object that stores a holder. The object must be new, since any other may be shared already. */
    private void followOwner(Value owner, Value store) {
        List<Value> origins = new ArrayList<>(argumentsFor(owner));
        if (owner.opcode == Opcodes.GETFIELD && handoffs.isOfApplication(owner.use.owner())) {
            fields.add(owner.use.name());
            origins.addAll(owner.sources(0));
            handoffs.storedIn(owner.use).forEach(origins::add);
        }
        String type = owner.use.owner();
        if (owner.opcode == Opcodes.NEW && (PLAIN_COLLECTIONS.contains(type) || handoffs.isOfApplication(type))) {
            follow(owner);
        } else if (origins.isEmpty()) {
            leave(store, "", false);
        } else if (tracedBack.add(owner)) {
            origins.forEach(each -> followOwner(each, store));
        }
    }

    private void examineStreamCall(Value call) {
        Type result = Type.getReturnType(call.use.descriptor());
        if (result.getSort() == Type.OBJECT && types.is(result.getInternalName(), STREAM)) {
            follow(call);
        } else if (call.opcode == Opcodes.INVOKEDYNAMIC || call.use.name().endsWith("terator")) {
            leave(call, "", false);
        } else {
            call.sources(0).forEach(this::requireSequential);
        }
    }

    /** Examines the origins of a stream whose terminal operation runs the function. */
    private void requireSequential(Value stream) {
        if (!tracedBack.add(stream)) {
            return;
        }
        Use call = stream.use;
        List<Value> origins = new ArrayList<>(argumentsFor(stream));
        // That call also changes its receiver.
        stream.users().stream()
                .filter(each -> each.use.name().equals("parallel"))
                .forEach(this::leaveByStream);
        if (stream.isCall() && InPlaceCalls.beginsSequentialStream(call, index)) {
            return;
        } else if (call.owner().equals("java/util/stream/StreamSupport")) {
            if (stream.sources(stream.slots() - 1).stream().allMatch(each -> each.opcode == Opcodes.ICONST_0)) {
                return;
            }
        } else if (stream.isCall() && types.is(call.owner(), STREAM)) {
            if (call.name().equals("sequential")) {
                return;
            }
            // The only further static method is concat.
            for (int slot = 0; slot < (stream.number == 0 ? stream.slots() : 1); slot++) {
                origins.addAll(stream.sources(slot));
            }
        } else if (stream.isCall()) {
            handoffs.declarationOf(call).stream()
                    .flatMap(handoffs::valuesOf)
                    .filter(each -> each.opcode == Opcodes.ARETURN)
                    .forEach(each -> origins.addAll(each.sources(0)));
        }
        if (origins.isEmpty()) {
            leaveByStream(stream);
        }
        origins.forEach(this::requireSequential);
    }

    /** Returns the values that a parameter may have; none if one of them is unknown, or the value is no parameter. */
    private List<Value> argumentsFor(Value parameter) {
        boolean isKnown = parameter.opcode == ValueFlow.PARAMETER && !isSame(parameter.method, root);
        List<Value> callers = isKnown ? callersOf(parameter.method) : List.of();
        return callers.stream().anyMatch(each -> each.slots() <= parameter.number)
                ? List.of()
                : callers.stream()
                        .flatMap(each -> each.sources(parameter.number).stream())
                        .toList();
    }

    private List<Value> callersOf(Use method) {
        return code.stream()
                .filter(each -> each.isCall() && each.use.descriptor().equals(method.descriptor()))
                .filter(each -> handoffs.declarationOf(each.use)
                        .filter(callee -> isSame(method, callee))
                        .isPresent())
                .toList();
    }

    /** Returns whether some code is that of a declared method, whose body a woven class has moved. */
    private boolean isSame(Use code, Use declared) {
        return handoffs.flowOf(code).equals(handoffs.flowOf(declared));
    }

    // ---- the result

    private void leaveByStream(Value source) {
        leave(source, ", or call sequential() on the stream", source.use.name().startsWith("parallel"));
    }

    private void leave(Value to, String remedy, boolean isTask) {
        if (handoff == null) {
            boolean isOfJdk = to.isCall() && RawClassFile.isPlatform(to.use.owner());
            handoff = new Handoff(bodies, to.use, describe(to), remedy, isTask && isOfJdk);
        }
    }

    private String remedyForCall(Use call) {
        return InPlaceCalls.isDeclarable(call, index)
                ? ", or, if " + call.name() + " runs the function on the calling thread before it returns, add to "
                        + SourceProbe.FILE + " on the class path: " + SourceProbe.IN_PLACE + " = "
                        + InPlaceCalls.declaration(call)
                : "";
    }

    private static String describe(Value place) {
        String type = NestTraversal.simpleName(place.use.owner());
        if (place.isCall()) {
            return place.use.name().equals("<init>") ? "new " + type : type + "." + place.use.name();
        }
        String method = place.method.name().contains("lambda$") ? "a lambda" : place.method.name();
        return switch (place.opcode) {
            case Opcodes.ARETURN -> "the result of " + method;
            case ValueFlow.PARAMETER -> "a parameter of " + method;
            default -> place.use.isField() ? "the field " + place.use.name() : "an array";
        };
    }

    /** Returns the internal name of the type of the parameter in a slot; empty if there is no such parameter. */
    private static String parameterType(Use method, int slot) {
        int next = 0;
        for (Type each : Type.getArgumentTypes(method.descriptor())) {
            if (next == slot) {
                return each.getInternalName();
            }
            next += each.getSize();
        }
        return "";
    }
}
