package dev.reknit.runtime.encoding;

import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The generic types of a method's parameters. The log has only their erasures, so arguments that were read are held against them, as the values of fields
 * are. Safe for use by several threads.
 */
public final class ParameterTypes {
    /** Those of a method that has no generic parameter. */
    public static final ParameterTypes NONE = new ParameterTypes(List.of());

    private record Generic(int place, Variable variable, ResolvedType type) {}

    private final List<Generic> generic;

    private ParameterTypes(List<Generic> generic) {
        this.generic = generic;
    }

    /** Those of a method as it is in a class that has or inherits it. */
    public static ParameterTypes of(Method method, Class<?> in) {
        List<Generic> generic = new ArrayList<>();
        Parameter[] parameters = method.getParameters();
        try {
            for (int i = 0; i < parameters.length; i++) {
                Type declared = parameters[i].getParameterizedType();
                if (!(declared instanceof Class)) {
                    Map<Type, ResolvedType> bound =
                            ResolvedType.of(in, Map.of()).variablesOf(in);
                    generic.add(new Generic(i, Variable.of(parameters[i]), ResolvedType.of(declared, bound)));
                }
            }
        } catch (TypeNotPresentException missing) {
            return NONE; // A method works without the classes that only its type arguments name.
        }
        return new ParameterTypes(List.copyOf(generic));
    }

    /**
     * Gives arguments, and their elements, the types that they are declared with today.
     *
     * @param parts of the state, which have those already
     * @throws StateReadException if that is not possible
     */
    public void convert(@Nullable Object[] arguments, Collection<Object> parts) {
        for (int i = 0; i < generic.size(); i++) {
            Generic each = generic.get(i);
            Object given = arguments[each.place()];
            if (given != null && !isAmong(given, parts)) {
                Object now = new ElementTypes(each.variable()).convert(each.type(), given);
                TypeArguments.check(each.variable(), each.type(), now);
                arguments[each.place()] = now;
            }
        }
    }

    private static boolean isAmong(Object object, Collection<Object> parts) {
        for (Object each : parts) {
            if (each == object) {
                return true;
            }
        }
        return false;
    }
}
