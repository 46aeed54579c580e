package dev.reknit.weaver.select;

import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.CodeUses;
import dev.reknit.weaver.model.Declarations;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.RawClassFile;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import net.bytebuddy.jar.asm.Opcodes;
import org.jspecify.annotations.Nullable;

/**
 * Finds the methods that a class inherits from superclasses without its annotation. A class annotation covers only the
 * methods declared in that class and its subclasses.
 */
final class InheritedChanges {
    private static final String FALLBACK = "Ldev/reknit/Fallback;";
    private static final int NOT_COVERED = Opcodes.ACC_PRIVATE
            | Opcodes.ACC_STATIC
            | Opcodes.ACC_ABSTRACT
            | Opcodes.ACC_NATIVE
            | Opcodes.ACC_SYNTHETIC;

    private InheritedChanges() {}

    /** Returns the mutating methods that a durable class inherits, whose calls would go undetected. */
    static List<String> of(ClassModel type, String annotation, ClassIndex index) {
        return find(
                superclasses(type, index),
                (owner, method) ->
                        index.annotation(owner, annotation).isEmpty() && MutationAnalysis.maybeMadeBy(owner, method));
    }

    /**
     * Returns the inherited methods to which a call policy does not apply. A default method counts unless it calls
     * another method of its interface, which does the work and is guarded. A fallback method is no operation.
     */
    static List<String> uncovered(ClassModel type, String annotation, ClassIndex index) {
        List<ClassModel> owners = superclasses(type, index);
        QualifierLookup.withSupertypes(type, index).stream()
                .filter(ClassModel::isInterface)
                .forEach(owners::add);
        CodeUses code = new CodeUses(index);
        Set<Object> fallbacks = owners.stream()
                .flatMap(owner -> Stream.concat(
                        owner.annotation(FALLBACK).stream(),
                        owner.methods().stream().flatMap(each -> each.annotation(FALLBACK).stream())))
                .flatMap(each -> Stream.ofNullable(each.values().get("fallbackMethod")))
                .collect(Collectors.toSet());
        return find(
                owners,
                (owner, method) -> owner != type
                        && !Declarations.isOfObject(method)
                        && !fallbacks.contains(method.name())
                        && new Declarations(owner, index)
                                .find(method, annotation)
                                .isEmpty()
                        && !(owner.isInterface()
                                && code.of(ReachedCalls.use(owner, method)).stream()
                                        .anyMatch(each -> !each.isField()
                                                && each.owner().equals(owner.name())
                                                && isOverridable(owner, each))));
    }

    private static boolean isOverridable(ClassModel owner, CodeUses.Use call) {
        return owner.method(call.name(), call.descriptor())
                .filter(each -> each.hasAny(Opcodes.ACC_STATIC | Opcodes.ACC_PRIVATE))
                .isEmpty();
    }

    /** Returns a class and its superclasses, up to one that belongs to the JDK, or cannot be read. */
    private static List<ClassModel> superclasses(ClassModel type, ClassIndex index) {
        List<ClassModel> all = new ArrayList<>();
        Set<String> seen = new HashSet<>();
        for (ClassModel next = type; next != null && seen.add(next.name()); next = above(next, index)) {
            all.add(next);
        }
        return all;
    }

    /** Returns the names of the selected methods that no earlier type overrides, qualified by class. */
    private static List<String> find(List<ClassModel> types, BiPredicate<ClassModel, MethodModel> selects) {
        List<String> found = new ArrayList<>();
        Set<String> overridden = new HashSet<>();
        for (ClassModel next : types) {
            for (MethodModel each : next.methods()) {
                boolean inherited = !each.isInitializer() && (each.access() & NOT_COVERED) == 0;
                // The bridge of an override hides the inherited method. One that only makes it public does not.
                boolean hides = inherited || (each.has(Opcodes.ACC_BRIDGE) && isOverloaded(next, each));
                if (hides && overridden.add(each.name() + each.descriptor()) && inherited && selects.test(next, each)) {
                    found.add(next.binaryName() + "." + each.display());
                }
            }
        }
        return found;
    }

    private static boolean isOverloaded(ClassModel type, MethodModel bridge) {
        return type.methods().stream()
                .anyMatch(each -> each.name().equals(bridge.name()) && !each.has(Opcodes.ACC_BRIDGE));
    }

    private static @Nullable ClassModel above(ClassModel type, ClassIndex index) {
        String name = type.superName();
        try {
            byte[] classFile = name == null || RawClassFile.isPlatform(name) ? null : index.read(name);
            return classFile == null ? null : index.whole(classFile);
        } catch (RuntimeException unreadable) {
            return null;
        }
    }
}
