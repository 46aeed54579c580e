package dev.reknit.weaver.check.state;

import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.runtime.state.CapturableTypes;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.MemberAccesses.Access;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.model.Application;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.CodeUses.Use;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.InjectedFields;
import dev.reknit.weaver.model.Marks;
import dev.reknit.weaver.model.MethodModel;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;

/**
 * Finds the members of state classes that would silently lose their usual meaning: the instances of a pool, Kotlin's
 * lazy values, and {@code readResolve}. A use that is right in some applications gets only a warning.
 *
 * @param at the class with state annotations
 */
public record MisusedMembers(AnnotationUse at, StateWrites writes, Problems problems) {
    private static final String LAZY = "Lkotlin/Lazy;";
    private static final Pattern CLASS_IN_SIGNATURE = Pattern.compile("L([^;<]+)");

    /** Rejects the members with which a durable class would give wrong results after a recovery. */
    void reject(StateTypes state) {
        forEachPoolSource(at.type(), (pool, source) -> {
            if (!isChangedByAMethod(source)) {
                problems.error(
                        at,
                        "saves the instances of the pool " + pool + ", so after a restart its calls would go to their"
                                + " old addresses; mark the field " + source.name()
                                + " @Ephemeral, or, if the instances are data, add them in a journaled method");
            }
        });
        checkLazyValues(at.type());
        parts(state).forEach(this::checkLazyValues);
        parts(state).forEach(this::checkReadResolve);
    }

    /** Checks the parts of a durable class that {@link #reject} has accepted, now including the known subtypes. */
    public void checkSaved(StateTypes state) {
        for (ClassModel part : parts(state)) {
            checkPools(part);
            checkLazyValues(part);
            checkReadResolve(part);
        }
    }

    /** Returns the application's classes in a state, except durable ones and Spring's beans. */
    private List<ClassModel> parts(StateTypes state) {
        Application application = Application.of(at.index(), at.type().name());
        return new TreeSet<>(state.declared())
                .stream()
                        .filter(application::has)
                        .flatMap(name -> at.index().find(name).stream())
                        .filter(part -> !DurableCheck.isDurable(
                                        new AnnotationUse(part, null, null, at.annotation(), at.index()))
                                && !InjectedFields.isComponent(part)
                                && !at.index().ephemerals().includes(part.name())
                                && !new TypeVerdicts(at.types()).hasCodec(part.name()))
                        .toList();
    }

    /** Warns of each field of the state from which a pool of a class gets its instances. */
    public void checkPools(ClassModel type) {
        forEachPoolSource(
                type,
                (pool, source) -> problems.warning(
                        WeaveCode.STATE_HAS_POOL_INSTANCES,
                        at,
                        "treats the instances of the pool " + pool
                                + " as state, so a rollback resets them, and a recovery replaces them with the"
                                + " saved ones, including their addresses; mark the field " + source.name()
                                + " @Ephemeral, unless the instances are data"));
    }

    /** Passes the name of each pool of a class, with each field of the state that has its instances. */
    private void forEachPoolSource(ClassModel type, BiConsumer<String, FieldModel> action) {
        for (ClassModel declarer : at.index().withSuperclasses(type)) {
            for (FieldModel pool : declarer.fields()) {
                String kind = Type.getType(pool.descriptor()).getInternalName();
                pool
                        .annotation(Marks.REDUNDANT)
                        .filter(_ -> !at.index().ephemerals().includes(kind))
                        .stream()
                        .flatMap(each ->
                                sources(declarer, String.valueOf(each.values().get("from")), kind))
                        .filter(State::has)
                        .forEach(source -> action.accept(declarer.simpleName() + '.' + pool.name(), source));
            }
        }
    }

    /** Returns whether code other than a constructor assigns a field of the durable class, or changes its contents. */
    private boolean isChangedByAMethod(FieldModel field) {
        return at.index().withSuperclasses(at.type()).stream()
                .flatMap(each -> writes.accessesIn(each).entrySet().stream())
                .filter(method -> !method.getKey().startsWith("<init>"))
                .flatMap(method -> method.getValue().stream())
                .filter(each -> each.use.isField()
                        ? each.isWrite() || each.isElementWritten
                        : StateWrites.isJdkMutator(each.use))
                .anyMatch(each -> ('.' + field.name()).equals(writes.pathOf(each)));
    }

    /** Returns the field that {@code from} names, or the fields with instances that the method of that name reads. */
    private Stream<FieldModel> sources(ClassModel type, String from, String kind) {
        for (ClassModel each : at.index().withSuperclasses(type)) {
            for (MethodModel method : each.methods()) {
                if (method.name().equals(from) && method.parameters().length == 0) {
                    return bodyOf(each, method).stream()
                            .filter(access -> !method.isStatic() && access.use.isField() && access.isOnThis())
                            .flatMap(access -> field(each, access.use.name()).stream())
                            .filter(field -> holds(field, kind));
                }
            }
            if (each.field(from).isPresent()) {
                return each.field(from).stream();
            }
        }
        return Stream.empty();
    }

    private boolean holds(FieldModel field, String kind) {
        return CLASS_IN_SIGNATURE
                .matcher(field.descriptor() + field.signature())
                .results()
                .anyMatch(each -> at.types().is(each.group(1), kind));
    }

    /**
     * The serialized form of a {@code kotlin.Lazy} is its value, so the first commit computes it. That is right only if
     * the data from which it is computed cannot change.
     */
    private void checkLazyValues(ClassModel type) {
        for (ClassModel declarer : at.index().withSuperclasses(type)) {
            for (FieldModel each : declarer.fields()) {
                if (each.descriptor().equals(LAZY) && State.has(each) && mayChange(type, new HashSet<>())) {
                    problems.error(
                            at,
                            "saves the lazy value " + declarer.simpleName() + '.'
                                    + each.name().replace("$delegate", "")
                                    + ", which the first commit would compute from data that may still change; replace"
                                    + " \"by lazy\" with a getter");
                }
            }
        }
    }

    /** Returns whether a class has state that may change, apart from its lazy values and the classes already seen. */
    private boolean mayChange(ClassModel type, Set<String> seen) {
        return seen.add(type.name())
                && at.index().withSuperclasses(type).stream()
                        .flatMap(each -> each.fields().stream())
                        .filter(each -> State.has(each) && !each.descriptor().equals(LAZY))
                        .anyMatch(each -> !each.isFinal() || mayChange(Type.getType(each.descriptor()), seen));
    }

    private boolean mayChange(Type declared, Set<String> seen) {
        if (declared.getSort() != Type.OBJECT) {
            return declared.getSort() == Type.ARRAY;
        }
        String name = declared.getInternalName();
        if (new TypeVerdicts(at.types()).ofCapture(name).kind() == CapturableTypes.Kind.SHARED) {
            return false;
        }
        ClassModel type = at.index().find(name).orElse(null);
        return type == null
                || ((type.access() & Opcodes.ACC_ENUM) == 0
                        && (TypeVerdicts.isPlatform(name)
                                || (type.access() & Opcodes.ACC_ABSTRACT) != 0
                                || mayChange(type, seen)));
    }

    private void checkReadResolve(ClassModel type) {
        List<ClassModel> classes = at.index().withSuperclasses(type);
        boolean isRebuilt = classes.stream()
                .flatMap(each -> each.methods().stream())
                .anyMatch(
                        each -> each.annotation(TransientFields.AFTER_RECOVERY).isPresent());
        if (isRebuilt
                || !at.types().is(type.name(), "java/io/Serializable")
                || ConstantHolders.isFinal(type, at.index())
                || !Application.of(at.index(), at.type().name()).weaves(type)) {
            return;
        }
        for (ClassModel declarer : classes) {
            MethodModel method =
                    declarer.method("readResolve", "()Ljava/lang/Object;").orElse(null);
            if (method != null) {
                boolean applies = declarer.equals(type) || !method.has(Opcodes.ACC_PRIVATE);
                if (applies && !bodyOf(declarer, method).stream().allMatch(each -> readsOwnValue(each, declarer))) {
                    problems.error(
                            at,
                            "may refer to a " + type.binaryName()
                                    + ", whose readResolve recovery cannot call, since the class has saved fields that"
                                    + " are not final; make them final, or give the class an @AfterRecovery method,"
                                    + " which recovery calls instead");
                }
                return;
            }
        }
    }

    /**
     * Returns whether an access reads an instance field of a class, or a constant of the class's own type. A method
     * with only such accesses selects a constant. That is saved by name, or else {@link Constants} warns of it.
     */
    private static boolean readsOwnValue(Access access, ClassModel type) {
        return access.use.isField()
                && !access.isWrite()
                && access.use.owner().equals(type.name())
                && (type.access() & Opcodes.ACC_RECORD) == 0
                && type.field(access.use.name())
                        .filter(each -> !each.isStatic()
                                || (each.isFinal() && each.descriptor().equals('L' + type.name() + ';')))
                        .isPresent();
    }

    private Optional<FieldModel> field(ClassModel type, String name) {
        return at.index().withSuperclasses(type).stream()
                .flatMap(each -> each.field(name).stream())
                .findFirst();
    }

    private List<Access> bodyOf(ClassModel type, MethodModel method) {
        return writes.bodyOf(new Use(/* isField= */ false, type.name(), method.name(), method.descriptor()));
    }
}
