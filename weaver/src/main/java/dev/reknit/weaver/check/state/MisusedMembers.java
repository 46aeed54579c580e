package dev.reknit.weaver.check.state;

import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.MemberAccesses.Access;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Subject;
import dev.reknit.weaver.model.Application;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.CodeUses.Use;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.InjectedFields;
import dev.reknit.weaver.model.Marks;
import dev.reknit.weaver.model.MethodModel;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;

/**
 * Warns of the members of state classes that silently lose their usual meaning: the instances of a pool, Kotlin's lazy
 * values, and {@code readResolve}. Each is right in some applications, so none is rejected.
 *
 * @param at the class with state annotations
 */
public record MisusedMembers(Subject at, StateWrites writes, Problems problems) {
    private static final Pattern CLASS_IN_SIGNATURE = Pattern.compile("L([^;<]+)");

    /** Checks the application's classes in the state of a durable class, except durable ones and Spring's beans. */
    public void checkSaved(StateTypes state) {
        Application application = Application.of(at.index(), at.type().name());
        checkLazyValues(at.type());
        for (String name : new TreeSet<>(state.declared())) {
            ClassModel part = application.has(name) ? at.index().find(name).orElse(null) : null;
            if (part != null
                    && !DurableCheck.isDurable(new Subject(part, null, null, at.annotation(), at.index()))
                    && !InjectedFields.isComponent(part)
                    && !at.index().ephemerals().includes(name)
                    && !new TypeVerdicts(at.types()).hasCodec(name)) {
                checkPools(part);
                checkLazyValues(part);
                if (application.weaves(part)) {
                    checkReadResolve(part);
                }
            }
        }
    }

    /** Warns of each field of the state from which a pool of a class gets its instances. */
    public void checkPools(ClassModel type) {
        for (ClassModel declarer : at.index().withSuperclasses(type)) {
            for (FieldModel pool : declarer.fields()) {
                String kind = Type.getType(pool.descriptor()).getInternalName();
                pool
                        .annotation(Marks.REDUNDANT)
                        .filter(any -> !at.index().ephemerals().includes(kind))
                        .stream()
                        .flatMap(each ->
                                sources(declarer, String.valueOf(each.values().get("from")), kind))
                        .filter(State::has)
                        .forEach(source -> problems.warning(
                                WeaveCode.STATE_HAS_POOL_INSTANCES,
                                at,
                                "treats the instances of the pool " + declarer.simpleName() + '.' + pool.name()
                                        + " as state, so a rollback resets them, and a recovery replaces them with the"
                                        + " saved ones, including their addresses; mark the field " + source.name()
                                        + " @Ephemeral, unless the instances are data"));
            }
        }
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

    /** The serialized form of a {@code kotlin.Lazy} is its value. */
    private void checkLazyValues(ClassModel type) {
        for (ClassModel declarer : at.index().withSuperclasses(type)) {
            for (FieldModel each : declarer.fields()) {
                if (each.descriptor().equals("Lkotlin/Lazy;") && State.has(each)) {
                    problems.warning(
                            WeaveCode.STATE_LAZY_EVALUATED,
                            at,
                            "saves the lazy value " + declarer.simpleName() + '.'
                                    + each.name().replace("$delegate", "")
                                    + ", which computes it at the first commit instead of the first read; replace"
                                    + " \"by lazy\" with a getter, unless the value depends only on immutable data");
                }
            }
        }
    }

    private void checkReadResolve(ClassModel type) {
        List<ClassModel> classes = at.index().withSuperclasses(type);
        boolean isRebuilt = classes.stream()
                .flatMap(each -> each.methods().stream())
                .anyMatch(
                        each -> each.annotation(TransientFields.AFTER_RECOVERY).isPresent());
        if (isRebuilt || !at.types().is(type.name(), "java/io/Serializable")) {
            return;
        }
        for (ClassModel declarer : classes) {
            MethodModel method =
                    declarer.method("readResolve", "()Ljava/lang/Object;").orElse(null);
            if (method != null) {
                boolean applies = declarer.equals(type) || !method.has(Opcodes.ACC_PRIVATE);
                if (applies && !bodyOf(declarer, method).stream().allMatch(each -> readsOwnValue(each, declarer))) {
                    problems.warning(
                            WeaveCode.STATE_READ_RESOLVE_IGNORED,
                            at,
                            "may refer to a " + declarer.binaryName()
                                    + ", which is woven, so recovery does not call its readResolve, and an interned"
                                    + " object becomes a copy; compare it by equals or save its key instead, and move"
                                    + " any initialization to a method with @AfterRecovery");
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
