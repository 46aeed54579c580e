package dev.reknit.weaver.check;

import dev.reknit.runtime.config.Spelling;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.Marks;
import dev.reknit.weaver.model.MethodModel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/**
 * A class with its superclasses and interfaces. Resolves the member names in annotations, in the same order as the
 * runtime. Not thread-safe.
 */
public final class Hierarchy {
    private final Map<String, ClassModel> types = new LinkedHashMap<>();
    private final List<ClassModel> classes = new ArrayList<>();
    private boolean isComplete = true;
    private @Nullable Map<String, Map<String, TypeUse>> arguments;

    public Hierarchy(ClassModel type, ClassIndex index) {
        ClassModel next = type;
        while (next != null && types.putIfAbsent(next.name(), next) == null) { // a damaged class may extend itself
            classes.add(next);
            next = found(next.superName(), index);
        }
        for (ClassModel each : classes) {
            addInterfaces(each, index);
        }
    }

    private void addInterfaces(ClassModel type, ClassIndex index) {
        for (String name : type.interfaces()) {
            ClassModel supertype = found(name, index);
            if (supertype != null && types.putIfAbsent(name, supertype) == null) {
                addInterfaces(supertype, index);
            }
        }
    }

    private @Nullable ClassModel found(@Nullable String name, ClassIndex index) {
        if (name == null) {
            return null;
        }
        Optional<ClassModel> found = index.find(name);
        isComplete &= found.isPresent();
        return found.orElse(null);
    }

    /**
     * A method and the class that declares it.
     *
     * @param owner the internal name of the class
     */
    public record Located(String owner, MethodModel method) {}

    /** Returns the internal names of all types found in the hierarchy, classes before interfaces. */
    public Stream<String> names() {
        return types.keySet().stream();
    }

    /** The class and its superclasses. */
    public List<ClassModel> classes() {
        return classes;
    }

    /** Whether every supertype was found. If not, a member that was not found may still exist. */
    public boolean isComplete() {
        return isComplete;
    }

    /**
     * Returns the methods with a name, nearest first and without overridden ones. The type variables of supertypes are
     * replaced by this class's type arguments.
     */
    public List<Located> methods(String name) {
        Map<String, Located> found = new LinkedHashMap<>();
        for (ClassModel type : types.values()) {
            for (MethodModel declared : type.methods()) {
                if (declared.name().equals(name) && !declared.has(Opcodes.ACC_BRIDGE)) {
                    MethodModel each = inherited(type, declared);
                    String parameters =
                            each.descriptor().substring(0, each.descriptor().indexOf(')'));
                    found.putIfAbsent(parameters, new Located(type.name(), each));
                }
            }
        }
        return List.copyOf(found.values());
    }

    /** Returns a method of a supertype with the type arguments of this class. */
    public MethodModel inherited(ClassModel owner, MethodModel declared) {
        Map<String, TypeUse> variables = arguments().getOrDefault(owner.name(), Map.of());
        if (variables.isEmpty() || declared.signature() == null) {
            return declared;
        }
        Map<String, TypeUse> bound = new HashMap<>(variables);
        bound.keySet().removeAll(Signatures.variables(declared));
        List<TypeUse> uses = Signatures.parameters(declared);
        Type[] parameters = declared.parameters();
        for (int i = 0; i < parameters.length; i++) {
            parameters[i] = uses.get(i).bind(bound).erased(parameters[i]);
        }
        Type result = Signatures.result(declared).bind(bound).erased(declared.result());
        return declared.with(Type.getMethodDescriptor(result, parameters));
    }

    /** Returns the bindings of each supertype's type variables, computed lazily. */
    private Map<String, Map<String, TypeUse>> arguments() {
        Map<String, Map<String, TypeUse>> known = arguments;
        if (known == null) {
            known = new HashMap<>();
            for (ClassModel each : types.values()) {
                Map<String, TypeUse> own = known.getOrDefault(each.name(), Map.of());
                for (TypeUse.Named supertype : Signatures.of(each).supertypes()) {
                    ClassModel type = types.get(supertype.name());
                    if (type != null && supertype.bind(own) instanceof TypeUse.Named use) {
                        known.putIfAbsent(type.name(), Signatures.of(type).arguments(use));
                    }
                }
            }
            arguments = known;
        }
        return known;
    }

    /** The nearest field with a name. */
    Optional<FieldModel> field(String name) {
        return types.values().stream()
                .flatMap(each -> each.field(name).stream())
                .findFirst();
    }

    /** Returns the message for an unknown method name, with a spelling suggestion. */
    public String unknownMethod(String name, String excluded) {
        return unknown("no method of that name", name, methodNames().filter(each -> !each.equals(excluded)));
    }

    /** Like {@link #unknownMethod}, for a field or a getter. */
    public String unknownSource(String name, String excluded) {
        Stream<String> fields =
                types.values().stream().flatMap(each -> each.fields().stream()).map(FieldModel::name);
        Stream<String> getters = types.values().stream()
                .flatMap(each -> each.methods().stream())
                .filter(each -> each.parameters().length == 0 && !each.result().equals(Type.VOID_TYPE))
                .map(MethodModel::name);
        return unknown(
                "no field and no method of that name",
                name,
                Stream.concat(fields, getters).filter(each -> !each.equals(excluded)));
    }

    private String unknown(String what, String name, Stream<String> known) {
        String owner = types.values().iterator().next().binaryName();
        return "there is " + what + " in " + owner + " or its supertypes"
                + Spelling.nearest(name, known)
                        .map(each -> "; perhaps \"" + each + "\" was meant")
                        .orElse("");
    }

    private Stream<String> methodNames() {
        return types.values().stream()
                .filter(each -> !each.name().equals("java/lang/Object"))
                .flatMap(each -> each.methods().stream())
                .filter(each -> !each.isInitializer()
                        && !each.has(Opcodes.ACC_SYNTHETIC)
                        && !each.name().startsWith(Marks.PREFIX))
                .map(MethodModel::name);
    }
}
