package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.encoding.StateReadException;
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
 * The generic types of a method's parameters. Journaled arguments that were written for other types are checked against
 * them and converted, as the values of fields are. Thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public final class ParameterTypes {
    /** The types of a method without generic parameters. */
    public static final ParameterTypes NONE = new ParameterTypes(List.of(), /* rejectsMismatch= */ true);

    /** A parameter with a generic type: its index, its description for messages, and that type. */
    private record Generic(int place, Variable variable, ResolvedType type) {}

    private final List<Generic> generic;

    /** Whether an argument that cannot be converted is rejected. Otherwise it is left unchanged. */
    private final boolean rejectsMismatch;

    private ParameterTypes(List<Generic> generic, boolean rejectsMismatch) {
        this.generic = generic;
        this.rejectsMismatch = rejectsMismatch;
    }

    /** Returns the parameter types of a method, resolved for a class that declares or inherits it. */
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
            return NONE; // A method can run even if classes that appear only in its type arguments are missing.
        }
        return new ParameterTypes(List.copyOf(generic), /* rejectsMismatch= */ true);
    }

    /** Returns the types as they are stored in the journal; empty if there are none. */
    public String text() {
        return generic.stream().map(each -> each.type().text() + ';').collect(Collectors.joining());
    }

    /**
     * Returns the types against which to check arguments that were journaled with the given {@link #text}.
     *
     * <p>If the text is unchanged, nothing is checked, so that a call after an unchecked cast is replayed with the same
     * arguments. If the journal has no text, an unchecked cast cannot be distinguished from a changed signature, so
     * numbers are widened and nothing is rejected.
     */
    public ParameterTypes since(String written) {
        return written.equals(text()) ? NONE : new ParameterTypes(generic, !written.isEmpty());
    }

    /**
     * Converts arguments and their elements to the currently declared types.
     *
     * @param parts the arguments that belong to the state, and are already converted
     * @throws StateReadException if an argument cannot be converted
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
            if (rejectsMismatch) {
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
