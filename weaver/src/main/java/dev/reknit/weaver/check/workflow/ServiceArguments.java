package dev.reknit.weaver.check.workflow;

import dev.reknit.runtime.state.CapturableTypes;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.MemberAccesses.Access;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.model.AnnotationModel;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.CodeUses.Use;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.ValueFlow;
import dev.reknit.weaver.model.ValueFlow.Value;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/**
 * Rejects a body that passes a step a mutable object from a field or constant, directly or through getters. A replay
 * repeats the changes that a step has made to its arguments. Such an object outlives the execution, so after a restart
 * it would get them a second time. The engine itself knows only the final fields of the workflow's receiver, beans,
 * and durable and ephemeral objects.
 */
final class ServiceArguments {
    private static final List<String> INJECTED = List.of("/Inject;", "/Autowired;", "/Resource;", "/annotation/Value;");
    private static final Set<String> IMMUTABLE_COLLECTIONS = Set.of("java/util/List", "java/util/Set", "java/util/Map");

    /** The supertypes, apart from those that a rollback shares, whose objects a replay never changes. */
    private static final List<String> NEVER_CHANGED = List.of(
            "java/lang/Enum",
            "java/lang/Thread",
            "java/io/PrintStream",
            "java/nio/file/Path",
            "java/security/SecureRandom",
            "java/text/Format",
            "java/time/InstantSource",
            "java/time/ZoneId",
            "java/util/Comparator",
            "java/util/concurrent/Executor");

    private final AnnotationUse workflow;
    private final WorkflowCalls calls;
    private final List<Value> code;
    private final List<Use> methods;

    /**
     * An object that exists before the body runs.
     *
     * @param field that refers to it; null for the workflow's receiver
     * @param isKnown whether the engine leaves the object alone, though not the objects in its fields
     */
    private record Service(@Nullable Use field, boolean isKnown) {}

    /** The call through which a getter is entered, and the one around that. */
    private record Caller(Value call, @Nullable Caller outer) {}

    ServiceArguments(AnnotationUse workflow, WorkflowCalls calls, List<Access> body) {
        this.workflow = workflow;
        this.calls = calls;
        methods = calls.methodsOf(body);
        code = methods.stream().flatMap(calls.handoffs()::valuesOf).toList();
    }

    void check(Problems problems) {
        for (Value call : code) {
            if (call.isCall()
                    && calls.target(call.use).filter(RecordedMethods::isStep).isPresent()) {
                IntStream.range(call.number, call.slots())
                        .boxed()
                        .flatMap(slot -> servicesIn(call, slot, null, new HashSet<>()))
                        .filter(each -> !each.isKnown)
                        .flatMap(each -> Stream.ofNullable(each.field))
                        .filter(this::mayChange)
                        .distinct()
                        .forEach(field -> problems.error(
                                workflow,
                                "passes the field " + field.name() + " of "
                                        + field.owner().replaceFirst(".*/", "") + " to the step " + call.use.name()
                                        + ", whose changes to that object a replay would repeat; let the step read the field itself, or pass"
                                        + " a copy, or keep the object in a final field of the workflow's class"));
            }
        }
    }

    private Stream<Service> servicesIn(Value user, int slot, @Nullable Caller caller, Set<Value> seen) {
        return slot >= user.slots()
                ? Stream.empty()
                : user.sources(slot).stream().flatMap(each -> servicesIn(each, caller, seen));
    }

    private Stream<Service> servicesIn(Value value, @Nullable Caller caller, Set<Value> seen) {
        if (!seen.add(value)) {
            return Stream.empty();
        }
        return switch (value.opcode) {
            case Opcodes.GETSTATIC -> Stream.of(inField(value.use, isOfReceiver(value.use)));
            case Opcodes.GETFIELD ->
                servicesIn(value, 0, caller, seen).map(holder -> inField(value.use, holder.field == null));
            case ValueFlow.PARAMETER -> passedAs(value, caller, seen);
            default ->
                !value.isCall() || value.opcode == Opcodes.INVOKEDYNAMIC
                        ? Stream.empty()
                        : calls.handoffs().declarationOf(value.use).filter(methods::contains).stream()
                                .flatMap(calls.handoffs()::valuesOf)
                                .filter(each -> each.opcode == Opcodes.ARETURN)
                                .flatMap(each -> servicesIn(each, 0, new Caller(value, caller), seen));
        };
    }

    private Stream<Service> passedAs(Value parameter, @Nullable Caller caller, Set<Value> seen) {
        if (caller != null) {
            return servicesIn(caller.call, parameter.number, caller.outer, seen);
        } else if (parameter.method.equals(methods.getFirst())) {
            boolean isReceiver = parameter.number == 0 && !workflow.guarded().has(Opcodes.ACC_STATIC);
            return isReceiver ? Stream.of(new Service(null, /* isKnown= */ true)) : Stream.empty();
        }
        return code.stream()
                .filter(each -> each.isCall() && each.use.member().equals(parameter.method.member()))
                .filter(each -> calls.handoffs().declarationOf(each.use).equals(Optional.of(parameter.method)))
                .flatMap(each -> servicesIn(each, parameter.number, null, seen));
    }

    private boolean isOfReceiver(Use field) {
        return workflow.types().is(workflow.type().name(), field.owner());
    }

    private Service inField(Use field, boolean isOfReceiver) {
        Optional<FieldModel> declared = declarationOf(field);
        boolean isInjected = declared.stream()
                .flatMap(each -> each.annotations().stream())
                .map(AnnotationModel::descriptor)
                .anyMatch(each -> INJECTED.stream().anyMatch(each::endsWith));
        return new Service(
                field,
                isInjected
                        || (isOfReceiver && declared.filter(FieldModel::isFinal).isPresent()));
    }

    private Optional<FieldModel> declarationOf(Use field) {
        return calls.supertypes(field.owner())
                .flatMap(each -> each.field(field.name()).stream())
                .findFirst();
    }

    // ---- Objects that a replay cannot change

    private boolean mayChange(Use field) {
        return mayChange(field, new HashSet<>());
    }

    private boolean mayChange(Use field, Set<String> seen) {
        Type type = Type.getType(field.descriptor());
        if (type.getSort() != Type.OBJECT) {
            return type.getSort() == Type.ARRAY;
        }
        return !holdsImmutableCollection(field) && mayChange(type.getInternalName(), seen);
    }

    private boolean holdsImmutableCollection(Use field) {
        List<Value> stored = calls.handoffs().storedIn(field).toList();
        return !stored.isEmpty()
                && stored.stream()
                        .allMatch(each -> each.opcode == Opcodes.INVOKESTATIC
                                && IMMUTABLE_COLLECTIONS.contains(each.use.owner()));
    }

    private boolean mayChange(String type, Set<String> seen) {
        List<ClassModel> supertypes = calls.supertypes(type).toList();
        boolean isLeftAlone = workflow.index().ephemerals().includes(type)
                || workflow.types().isAny(type, NEVER_CHANGED)
                || supertypes.stream()
                        .anyMatch(each -> CapturableTypes.verdict(each.name().replace('/', '.'))
                                                .kind()
                                        == CapturableTypes.Kind.SHARED
                                || each.annotations().stream().anyMatch(ServiceArguments::declaresService));
        if (isLeftAlone || !seen.add(type)) {
            return false;
        }
        return supertypes.isEmpty()
                || supertypes.getFirst().isInterface()
                || type.equals("java/lang/Object")
                || supertypes.stream().anyMatch(each -> hasChangeableField(each, seen));
    }

    private static boolean declaresService(AnnotationModel annotation) {
        return annotation.descriptor().equals("Ldev/reknit/Checkpointed;")
                || annotation.descriptor().startsWith("Lorg/springframework/stereotype/");
    }

    private boolean hasChangeableField(ClassModel type, Set<String> seen) {
        return type.fields().stream()
                .filter(each -> !each.isStatic() && !each.isGenerated())
                .anyMatch(each -> !each.isFinal()
                        || mayChange(new Use(/* isField= */ true, type.name(), each.name(), each.descriptor()), seen));
    }
}
