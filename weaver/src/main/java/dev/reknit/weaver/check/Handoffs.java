package dev.reknit.weaver.check;

import dev.reknit.runtime.GuardedMethod;
import dev.reknit.weaver.model.Application;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.CodeUses.Use;
import dev.reknit.weaver.model.Declarations;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.ValueFlow;
import dev.reknit.weaver.model.ValueFlow.Value;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import net.bytebuddy.jar.asm.Opcodes;

/**
 * Finds the functions that the application's code may pass to another thread. A <i>function</i> is a lambda, a method
 * reference, or a new object that other code can call back, such as a {@code Runnable}. It is <i>handed off</i> unless a
 * {@link FunctionTrace} shows that it only runs {@linkplain InPlaceCalls in place}. Not thread-safe.
 */
public final class Handoffs {
    private static final String ASYNC = "Lorg/springframework/scheduling/annotation/Async;";

    private final ClassIndex index;
    private final Application application;
    private final Map<String, Map<String, ValueFlow>> flows = new HashMap<>();
    private final Map<String, List<ClassModel>> supertypes = new HashMap<>();

    /**
     * A function that may run on another thread.
     *
     * @param bodies the methods by which the function runs
     * @param receiver the member that receives the function; it has no name if the function goes to another place
     * @param destination that member or place, for messages
     * @param remedy a further remedy, as a clause that begins with a comma; empty if there is none
     * @param isRunByJdk whether the destination is a method of the JDK that takes a task, or makes a stream parallel
     */
    public record Handoff(List<Use> bodies, Use receiver, String destination, String remedy, boolean isRunByJdk) {}

    public Handoffs(ClassIndex index, Application application) {
        this.index = index;
        this.application = application;
    }

    /**
     * Returns the functions that some methods hand off.
     *
     * @param methods a method, followed by the declarations of the methods that it reaches
     * @param matters selects the functions by their bodies
     * @param needsOnlyMarks whether a thread counts as the caller's if it receives the marks of non-idempotent calls
     */
    public List<Handoff> in(Collection<Use> methods, Predicate<Use> matters, boolean needsOnlyMarks) {
        List<Value> code = methods.stream().distinct().flatMap(this::valuesOf).toList();
        List<Handoff> found = new ArrayList<>();
        for (Value each : code) {
            List<Use> bodies = bodiesOf(each).stream().filter(matters).toList();
            if (!bodies.isEmpty()) {
                new FunctionTrace(this, index, methods.iterator().next(), code, bodies, needsOnlyMarks)
                        .handoffOf(each)
                        .ifPresent(found::add);
            }
        }
        return found;
    }

    private List<Use> bodiesOf(Value function) {
        return switch (function.opcode) {
            case Opcodes.INVOKEDYNAMIC -> List.of(function.use);
            case Opcodes.NEW -> callbacksOf(function.use.owner());
            case Opcodes.GETFIELD, Opcodes.GETSTATIC -> bodiesOf(function.use);
            default -> List.of();
        };
    }

    /**
     * Returns the bodies of the function that a constructor creates, or of those that a class stores in one of its
     * fields; none for any other member.
     */
    public List<Use> bodiesOf(Use member) {
        if (!member.isField()) {
            return member.name().equals("<init>") ? callbacksOf(member.owner()) : List.of();
        }
        String type = member.descriptor();
        String name = type.startsWith("L") ? type.substring(1, type.length() - 1) : "";
        if (!Lambdas.isTask(name)) {
            // A field of a task class may have been injected.
            return application.has(name)
                            && supertypesOf(name).map(ClassModel::name).anyMatch(Lambdas::isTask)
                    ? callbacksOf(name)
                    : List.of();
        }
        return storedIn(member)
                .filter(each -> !each.use.isField())
                .flatMap(each -> bodiesOf(each).stream())
                .toList();
    }

    /** Returns the methods of a class that implement a library's type; for a local class, any type. */
    private List<Use> callbacksOf(String name) {
        ClassModel type = application.has(name) ? index.find(name).orElse(null) : null;
        List<Use> callbacks = new ArrayList<>();
        for (ClassModel owner : type == null ? List.<ClassModel>of() : index.withSuperclasses(type)) {
            for (MethodModel each : application.has(owner.name()) ? owner.methods() : List.<MethodModel>of()) {
                boolean mayOverride = !each.isInitializer() && !each.hasAny(Opcodes.ACC_STATIC | Opcodes.ACC_PRIVATE);
                if (type != null && mayOverride && !Declarations.isOfObject(each) && isCallback(type, each)) {
                    callbacks.add(new Use(/* isField= */ false, owner.name(), each.name(), each.descriptor()));
                }
            }
        }
        return callbacks;
    }

    private boolean isCallback(ClassModel type, MethodModel method) {
        return supertypesOf(type.name())
                .filter(each -> (type.local() && !each.name().equals(type.name())) || !application.has(each.name()))
                .anyMatch(
                        each -> each.method(method.name(), method.descriptor()).isPresent());
    }

    /** Returns the values that the class of a field assigns to that field. */
    public Stream<Value> storedIn(Use field) {
        return flowsOf(field.owner()).values().stream()
                .flatMap(each -> each.values().stream())
                .filter(each -> each.opcode == Opcodes.PUTFIELD || each.opcode == Opcodes.PUTSTATIC)
                .filter(each -> each.use.equals(field))
                .flatMap(each -> each.sources(each.slots() - 1).stream());
    }

    /** Returns the method that a call names, if that is the application's and has code. */
    public Optional<Use> declarationOf(Use call) {
        return (application.has(call.owner()) ? ownerOf(call) : Optional.<ClassModel>empty())
                .filter(owner -> application.has(owner.name()) && !isAbstract(call))
                .map(owner -> new Use(/* isField= */ false, owner.name(), call.name(), call.descriptor()));
    }

    /** Returns whether the method that a call names has no code. */
    boolean isAbstract(Use call) {
        return methodOf(call)
                .filter(each -> each.hasAny(Opcodes.ACC_ABSTRACT | Opcodes.ACC_NATIVE))
                .isPresent();
    }

    /** Returns whether Spring runs the method that a call names on its executor. */
    public boolean isAsync(Use call) {
        return methodOf(call).flatMap(each -> each.annotation(ASYNC)).isPresent()
                || (!call.name().equals("<init>")
                        && ownerOf(call).flatMap(each -> each.annotation(ASYNC)).isPresent());
    }

    private Optional<MethodModel> methodOf(Use call) {
        return ownerOf(call).flatMap(each -> each.method(call.name(), call.descriptor()));
    }

    private Optional<ClassModel> ownerOf(Use call) {
        return supertypesOf(call.owner())
                .filter(each -> each.method(call.name(), call.descriptor()).isPresent())
                .findFirst();
    }

    /** Returns a class and its supertypes, as far as they are found. */
    public Stream<ClassModel> supertypesOf(String name) {
        return supertypes
                .computeIfAbsent(
                        name,
                        _ -> index.find(name).stream()
                                .flatMap(type -> new Hierarchy(type, index).names())
                                .flatMap(each -> index.find(each).stream())
                                .toList())
                .stream();
    }

    /** Returns the code of a declared method. In a woven class, that is the body, and not the wrapper. */
    Optional<ValueFlow> flowOf(Use method) {
        Map<String, ValueFlow> ofClass = flowsOf(method.owner());
        return Stream.of(GuardedMethod.INNERMOST_PREFIX, GuardedMethod.BODY_PREFIX, "")
                .flatMap(prefix -> Stream.ofNullable(ofClass.get(prefix + method.member())))
                .findFirst();
    }

    /** Returns the instructions of a declared method. */
    public Stream<Value> valuesOf(Use method) {
        return flowOf(method).stream().flatMap(each -> each.values().stream());
    }

    private Map<String, ValueFlow> flowsOf(String type) {
        return flows.computeIfAbsent(type, _ -> application.has(type) ? ValueFlow.of(type, index) : Map.of());
    }

    boolean isOfApplication(String type) {
        return application.has(type);
    }
}
