package dev.reknit.weaver.track;

import dev.reknit.weaver.model.AnnotationModel;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.InjectedFields;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.RawClassFile;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import net.bytebuddy.jar.asm.Opcodes;

/**
 * Identifies the classes that must not get a constructor for loading saved state. Spring injects through a component's
 * constructor only if reflection shows no other constructor, not even a synthetic one, so an added constructor would
 * keep the application from starting.
 *
 * <p>Durable objects need no such constructor: their own constructor creates them, and the saved state is then filled
 * in. Other components do not need one either, because they are not state: a field that refers to a component must be
 * ephemeral.
 */
record Injected(ClassIndex index) {
    private static final String CHECKPOINTED = "Ldev/reknit/Checkpointed;";
    private static final String COMPONENT = "Lorg/springframework/stereotype/Component;";

    /** Returns whether instances of a class may be created only by its own constructors. */
    boolean isOnlyMadeByItsConstructor(ClassModel type) {
        return index.annotation(type, CHECKPOINTED).isPresent() || isInjected(type, new HashSet<>());
    }

    /**
     * Returns whether Spring instantiates this class or a superclass. Superclasses matter because an added constructor
     * would have to call theirs.
     */
    private boolean isInjected(ClassModel type, Set<String> seen) {
        boolean here = (type.access() & Opcodes.ACC_ABSTRACT) == 0
                && hasSoleInjectableConstructor(type)
                && isComponent(type.annotations(), new HashSet<>());
        String parent = type.superName();
        return here
                || (parent != null
                        && !RawClassFile.isPlatform(parent)
                        && seen.add(parent)
                        && index.find(parent)
                                .filter(each -> isInjected(each, seen))
                                .isPresent());
    }

    private static boolean hasSoleInjectableConstructor(ClassModel type) {
        List<MethodModel> constructors = type.methods().stream()
                .filter(each -> each.name().equals("<init>"))
                .toList();
        return constructors.size() == 1
                && constructors.get(0).parameters().length > 0
                && !InjectedFields.hasInjectedConstructor(type);
    }

    private boolean isComponent(List<AnnotationModel> annotations, Set<String> seen) {
        for (AnnotationModel each : annotations) {
            String descriptor = each.descriptor();
            if (descriptor.equals(COMPONENT)
                    || (!descriptor.startsWith("Ljava/")
                            && seen.add(descriptor)
                            && index.find(descriptor.substring(1, descriptor.length() - 1))
                                    .filter(type -> isComponent(type.annotations(), seen))
                                    .isPresent())) {
                return true;
            }
        }
        return false;
    }
}
