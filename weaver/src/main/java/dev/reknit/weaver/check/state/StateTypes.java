package dev.reknit.weaver.check.state;

import dev.reknit.weaver.check.Types;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.MethodModel;
import java.util.List;
import java.util.Set;

/**
 * The application classes in an object's state, judging by the declared types of fields. Names are internal names.
 *
 * @param declared the object's class, and the declared types of fields, type arguments and elements; an actual object
 *     may be of a subclass
 * @param inherited the superclasses of the declared types
 * @param enums the enums among the declared types
 * @param exposed the declared types and superclasses that are not internal to the serialized form of a library
 */
public record StateTypes(Set<String> declared, Set<String> inherited, Set<String> enums, Set<String> exposed) {
    /** Creates an instance from the names of declared types and of superclasses. */
    public static StateTypes ofNames(Set<String> declared, Set<String> inherited) {
        return new StateTypes(declared, inherited, Set.of(), declared);
    }

    /** Returns the types in the state of a class. */
    public static StateTypes of(ClassModel type, ClassIndex index) {
        return of(type, List.of(), index);
    }

    /** Returns the types in the state of a class, and in the arguments of the given methods. */
    public static StateTypes of(ClassModel type, List<MethodModel> arguments, ClassIndex index) {
        StateWalk walk = StateWalk.captured(new Types(index));
        walk.object(type);
        arguments.forEach(each -> walk.arguments(each, ""));
        walk.obstacles();
        return walk.stateTypes();
    }

    /** Returns the types that are reachable from the parameters and results of the given methods. */
    public static StateTypes ofCalls(List<MethodModel> methods, ClassIndex index) {
        StateWalk walk = StateWalk.captured(new Types(index));
        for (MethodModel each : methods) {
            walk.arguments(each, "");
            if (each.descriptor().endsWith(";")) {
                walk.arguments(each.takingResult(), "");
            }
        }
        walk.obstacles();
        return walk.stateTypes();
    }
}
