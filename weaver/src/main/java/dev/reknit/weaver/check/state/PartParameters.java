package dev.reknit.weaver.check.state;

import dev.reknit.runtime.state.CapturableTypes;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.RawClassFile;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/** Selects the parameters and results by which the methods of a class may receive an object of its state. */
public final class PartParameters {
    private final ClassModel type;
    private final ClassIndex index;

    /** The classes that the state declares, except those of the JDK; null until they are needed. */
    private @Nullable Set<String> declared;

    private final Map<String, Boolean> entities = new HashMap<>();

    public PartParameters(ClassModel type, ClassIndex index) {
        this.type = type;
        this.index = index;
    }

    /** Returns the class that has the state. */
    public String holder() {
        return type.name();
    }

    /**
     * Returns whether the state declares a type, one of its subtypes, or one of its supertypes. A type of the JDK, and
     * one in a transient field, must match exactly. Its collections never do, since most are the input of the call, and
     * may be large.
     */
    public boolean includes(Type parameter) {
        String name = parameter.getInternalName();
        if (!RawClassFile.isPlatform(name)) {
            return declared().anyMatch(each -> is(name, each) || is(each, name))
                    || isInField(parameter, State::isNotStored);
        }
        return CapturableTypes.verdict(parameter.getClassName()).kind() == CapturableTypes.Kind.CAPTURED
                && !is(name, "java/util/Collection")
                && !is(name, "java/util/Map")
                && isInField(parameter, each -> State.has(each) || State.isNotStored(each));
    }

    /** Returns whether a type is that of an entity: the state declares it, or it has checkpointed methods of its own. */
    public boolean isEntity(Type received) {
        if (received.getSort() != Type.OBJECT || RawClassFile.isPlatform(received.getInternalName())) {
            return false;
        }
        return entities.computeIfAbsent(
                received.getInternalName(),
                name -> includes(received)
                        || index.find(name).stream()
                                .flatMap(each -> index.withSuperclasses(each).stream())
                                .flatMap(each -> each.methods().stream())
                                .anyMatch(StateWrites::isAnnotated));
    }

    public boolean isEntityArray(Type received) {
        return received.getSort() == Type.ARRAY && isEntity(received.getElementType());
    }

    /** Returns whether a method declares {@code arguments = false}. */
    public boolean keepsArguments(String name, String descriptor) {
        return type.method(name.substring(name.lastIndexOf('$') + 1), descriptor).stream()
                .flatMap(each -> each.annotations().stream())
                .anyMatch(each -> Boolean.FALSE.equals(each.values().get("arguments")));
    }

    /** Returns whether the type of a field of the state mentions a class. */
    private boolean isInField(Type mentioned, Predicate<FieldModel> selection) {
        return declared()
                .flatMap(each -> index.find(each).stream())
                .flatMap(each -> index.withSuperclasses(each).stream())
                .flatMap(each -> each.fields().stream())
                .filter(selection)
                .map(each -> (each.descriptor() + each.signature()).replace('<', ';'))
                .anyMatch(each -> each.contains(mentioned.getDescriptor()));
    }

    private Stream<String> declared() {
        if (declared == null) {
            declared = StateTypes.of(type, index).declared();
        }
        return declared.stream();
    }

    private boolean is(String subtype, String supertype) {
        return subtype.equals(supertype) || index.isSubtype(subtype, supertype).orElse(false);
    }
}
