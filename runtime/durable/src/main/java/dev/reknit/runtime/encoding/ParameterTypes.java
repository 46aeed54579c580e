package dev.reknit.runtime.encoding;

import java.lang.reflect.MalformedParameterizedTypeException;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The generic types of a method's parameters. Arguments that were written for others are held against them, as the values of fields are. Safe for use by several threads.
 *
 * @hidden Internal; not part of the API.
 */
public final class ParameterTypes {
    /** Those of a method that has no generic parameter. */
    public static final ParameterTypes NONE = new ParameterTypes(List.of(), true);

    private record Generic(int place, Variable variable, ResolvedType type) {}

    private final List<Generic> generic;

    /** Whether what cannot be converted is refused; else it is left as it is. */
    private final boolean refuses;

    private ParameterTypes(List<Generic> generic, boolean refuses) {
        this.generic = generic;
        this.refuses = refuses;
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
        } catch (TypeNotPresentException | MalformedParameterizedTypeException | LinkageError missing) {
            return NONE; // A method works without the classes that only its type arguments name.
        }
        return new ParameterTypes(List.copyOf(generic), true);
    }

    /** What the log says of them; empty if there are none. */
    public String text() {
        return generic.stream().map(each -> each.type().text() + ';').collect(Collectors.joining());
    }

    /**
     * Those that the arguments of calls are held against which were written with some {@link #text}. None if that is the same: after an unchecked cast, a
     * call gets again what it got. Where the log says nothing, that cannot be told from a change, so numbers are widened and nothing is refused.
     */
    public ParameterTypes since(String written) {
        return written.equals(text()) ? NONE : new ParameterTypes(generic, !written.isEmpty());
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
                arguments[each.place()] = convert(each, given);
            }
        }
    }

    private @Nullable Object convert(Generic parameter, Object given) {
        try {
            Object now = new ElementTypes(parameter.variable()).convert(parameter.type(), given);
            TypeArguments.check(parameter.variable(), parameter.type(), now);
            return now;
        } catch (StateReadException ofOtherTypes) {
            if (refuses) {
                throw ofOtherTypes;
            }
            return given;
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
