package dev.reknit.weaver.model;

import dev.reknit.weaver.model.Origin.Kind;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Stream;
import net.bytebuddy.jar.asm.Opcodes;

/**
 * The static fields whose values follow a call: the tenant, and the scoped values that the application declares or
 * reads. A library's other scoped values stay on their thread, since they may belong to it. Thread-safe.
 */
public final class ContextFields {
    public static final String SCOPED_VALUE = "Ljava/lang/ScopedValue;";
    public static final String TENANT = "Ldev/reknit/Tenant;";
    public static final String HOOKS = "dev/reknit/runtime/context/ContextHooks";
    public static final Set<String> HOLDERS =
            Set.of("java/lang/ScopedValue", "java/lang/ThreadLocal", "java/lang/InheritableThreadLocal");

    private final ClassIndex index;

    /** Under the agent, the classes that show their jar to be the application's. */
    private final Set<String> applicationClasses = ConcurrentHashMap.newKeySet();

    /** In a build, the public values of libraries and other modules that any of its classes reads. */
    private final Set<MemberReference> readByBuild = new ConcurrentSkipListSet<>(
            Comparator.comparing(MemberReference::owner).thenComparing(MemberReference::name));

    ContextFields(ClassIndex index) {
        this.index = index;
    }

    /** Notes a class that has a main method or policies. */
    public void noteApplication(String name) {
        applicationClasses.add(name);
    }

    /** Notes a class of a build, before any is woven. */
    public void survey(byte[] classFile) {
        RawClassFile raw = new RawClassFile(classFile);
        if (raw.mayHaveScopedValue()) {
            foreignValuesOf(raw).filter(this::isPublic).forEach(readByBuild::add);
        }
    }

    /** Returns whether a class declares its fields to the runtime, if it has any. */
    public boolean covers(String name) {
        Origin origin = index.origin(name);
        boolean isOfApplication = origin.kind() == Kind.OWN
                || origin.kind() == Kind.FOLDER
                || (!Application.isKnownLibrary(name)
                        && applicationClasses.stream().map(index::origin).anyMatch(origin::equals));
        return isOfApplication && index.read(HOOKS) != null;
    }

    /**
     * Returns the values that a class declares on behalf of classes that may not be woven. A class with policies does
     * so for its whole build, because the class that reads a value may be initialized only by an attempt.
     */
    public List<MemberReference> foreignValues(RawClassFile raw, boolean hasPolicies) {
        return Stream.concat(
                        raw.mayHaveScopedValue() ? foreignValuesOf(raw) : Stream.empty(),
                        hasPolicies ? readByBuild.stream() : Stream.empty())
                .distinct()
                .toList();
    }

    private Stream<MemberReference> foreignValuesOf(RawClassFile raw) {
        return raw.fields().stream()
                .filter(each -> each.descriptor().equals(SCOPED_VALUE)
                        && !each.owner().equals(raw.name())
                        && index.origin(each.owner()).kind() != Kind.OWN)
                .filter(each -> declarationOf(each)
                        .filter(field -> isCarried(field) && field.isFinal())
                        .isPresent());
    }

    private boolean isPublic(MemberReference value) {
        return (index.find(value.owner()).orElseThrow().access()
                        & declarationOf(value).orElseThrow().access()
                        & Opcodes.ACC_PUBLIC)
                != 0;
    }

    private Optional<FieldModel> declarationOf(MemberReference value) {
        return index.find(value.owner()).stream()
                .flatMap(each -> index.withSuperclasses(each).stream())
                .flatMap(each -> each.field(value.name()).stream())
                .findFirst();
    }

    /** Returns whether a field is a scoped value that follows calls to other threads, but is not stored. */
    public static boolean isCarried(FieldModel field) {
        return field.isStatic() && field.descriptor().equals(SCOPED_VALUE) && !field.isEphemeral() && !isTenant(field);
    }

    public static boolean isTenant(FieldModel field) {
        return field.annotation(TENANT).isPresent();
    }

    /** Returns whether a field is declared as the tenant, and has the type and modifiers for that. */
    public static boolean holdsTenant(FieldModel field) {
        return isTenant(field)
                && field.isStatic()
                && field.isFinal()
                && HOLDERS.stream().anyMatch(each -> ("L" + each + "<Ljava/lang/String;>;").equals(field.signature()));
    }
}
