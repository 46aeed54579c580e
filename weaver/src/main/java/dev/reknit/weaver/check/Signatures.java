package dev.reknit.weaver.check;

import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.MethodModel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/**
 * Reads generic signatures (Java Virtual Machine Specification, section 4.7.9.1). If a signature is missing or
 * malformed, the types of the descriptor are used.
 */
public final class Signatures {
    /** The maximum nesting depth: the JVM's limit for array dimensions, and far more than real type arguments need. */
    private static final int MAX_DEPTH = 255;

    private final String text;
    private int position;
    private int depth;
    /** Whether {@code ? super T} is read as {@code T} in the type arguments of a parameter, instead of as unknown. */
    private boolean keepsLowerBounds;

    private Signatures(String text) {
        this.text = text;
    }

    /**
     * The generic part of a class's declaration.
     *
     * @param variables the names of its type variables
     * @param supertypes its superclass and interfaces
     */
    public record Declaration(List<String> variables, List<TypeUse.Named> supertypes) {
        /** Returns the type arguments of a type use, keyed by the name of their type variable; empty for a raw type. */
        public Map<String, TypeUse> arguments(TypeUse.Named use) {
            if (use.arguments().size() != variables.size()) {
                return Map.of();
            }
            Map<String, TypeUse> bound = new HashMap<>();
            for (int i = 0; i < variables.size(); i++) {
                bound.put(variables.get(i), use.arguments().get(i));
            }
            return bound;
        }
    }

    public static Declaration of(ClassModel type) {
        if (type.signature() != null) {
            try {
                return new Signatures(type.signature()).declaration();
            } catch (IndexOutOfBoundsException | IllegalArgumentException malformed) {
                // Treat a malformed signature as missing.
            }
        }
        List<TypeUse.Named> supertypes = new ArrayList<>();
        if (type.superName() != null) {
            supertypes.add(new TypeUse.Named(type.superName(), List.of()));
        }
        for (String each : type.interfaces()) {
            supertypes.add(new TypeUse.Named(each, List.of()));
        }
        return new Declaration(List.of(), supertypes);
    }

    public static TypeUse of(FieldModel field) {
        return parseOrErase(field.signature(), Type.getType(field.descriptor()));
    }

    public static TypeUse result(MethodModel method) {
        String signature = method.signature();
        return parseOrErase(
                signature == null ? null : signature.substring(signature.indexOf(')') + 1), method.result());
    }

    /**
     * Returns the result type as declared in the source. For a suspend function, this is the {@code T} of its
     * {@code Continuation<? super T>} parameter.
     */
    public static TypeUse sourceResult(MethodModel method) {
        if (!method.isSuspend()) {
            return result(method);
        }
        try {
            Signatures reader = new Signatures(method.signature() == null ? method.descriptor() : method.signature());
            reader.keepsLowerBounds = true;
            List<TypeUse> all = reader.parameters();
            return all.get(all.size() - 1) instanceof TypeUse.Named last
                            && !last.arguments().isEmpty()
                    ? last.arguments().get(0)
                    : TypeUse.UNKNOWN;
        } catch (IndexOutOfBoundsException | IllegalArgumentException malformed) {
            return TypeUse.UNKNOWN;
        }
    }

    /** Returns whether a method is {@code void}, or a suspend function that returns {@code Unit}. */
    public static boolean hasNoResult(MethodModel method) {
        return method.result().getSort() == Type.VOID
                || (method.isSuspend()
                        && sourceResult(method) instanceof TypeUse.Named named
                        && named.name().equals("kotlin/Unit"));
    }

    public static List<TypeUse> parameters(MethodModel method) {
        List<TypeUse> erased = new ArrayList<>();
        for (Type each : method.parameters()) {
            erased.add(TypeUse.of(each));
        }
        if (method.signature() == null) {
            return erased;
        }
        try {
            List<TypeUse> parameters = new Signatures(method.signature()).parameters();
            return parameters.size() == erased.size() ? parameters : erased;
        } catch (IndexOutOfBoundsException | IllegalArgumentException malformed) {
            return erased;
        }
    }

    /** The names of a method's own type variables. */
    static List<String> variables(MethodModel method) {
        try {
            return method.signature() == null ? List.of() : new Signatures(method.signature()).variables();
        } catch (IndexOutOfBoundsException | IllegalArgumentException malformed) {
            return List.of();
        }
    }

    private static TypeUse parseOrErase(@Nullable String signature, Type erased) {
        if (signature == null) {
            return TypeUse.of(erased);
        }
        try {
            return new Signatures(signature).type();
        } catch (IndexOutOfBoundsException | IllegalArgumentException malformed) {
            return TypeUse.of(erased);
        }
    }

    // ---- the recursive-descent parser: each method consumes one construct of the text

    private Declaration declaration() {
        List<String> variables = variables();
        List<TypeUse.Named> supertypes = new ArrayList<>();
        while (position < text.length()) {
            supertypes.add(classType());
        }
        return new Declaration(variables, supertypes);
    }

    private List<TypeUse> parameters() {
        variables();
        List<TypeUse> parameters = new ArrayList<>();
        position++; // skip the opening parenthesis
        while (text.charAt(position) != ')') {
            parameters.add(type());
        }
        return parameters;
    }

    private List<String> variables() {
        List<String> names = new ArrayList<>();
        if (text.charAt(position) == '<') {
            position++;
            while (text.charAt(position) != '>') {
                names.add(readUntil(":"));
                while (text.charAt(position) == ':') {
                    position++;
                    if (text.charAt(position) != ':') { // the class bound may be empty
                        type();
                    }
                }
            }
            position++;
        }
        return names;
    }

    private TypeUse type() {
        if (++depth > MAX_DEPTH) {
            throw new IllegalArgumentException("nested too deeply");
        }
        TypeUse type = typeByPrefix();
        depth--;
        return type;
    }

    private TypeUse typeByPrefix() {
        switch (text.charAt(position)) {
            case 'L':
                return classType();
            case '[':
                position++;
                return new TypeUse.Array(type());
            case 'T':
                position++;
                TypeUse variable = new TypeUse.Variable(readUntil(";"));
                position++;
                return variable;
            default:
                if ("ZBCSIFJDV".indexOf(text.charAt(position)) < 0) {
                    throw new IllegalArgumentException("no type at " + position);
                }
                return TypeUse.of(Type.getType(text.substring(position, ++position)));
        }
    }

    private TypeUse.Named classType() {
        position++; // skip the 'L' that starts a class type
        StringBuilder name = new StringBuilder();
        List<TypeUse> arguments = List.of();
        while (true) {
            name.append(readUntil("<.;"));
            arguments = text.charAt(position) == '<' ? arguments() : List.of();
            if (text.charAt(position++) == ';') {
                return new TypeUse.Named(name.toString(), arguments);
            }
            // A dot introduces an inner class. Only the type arguments of the innermost class are kept.
            name.append('$');
        }
    }

    private List<TypeUse> arguments() {
        List<TypeUse> arguments = new ArrayList<>();
        position++; // skip the opening angle bracket
        while (text.charAt(position) != '>') {
            switch (text.charAt(position)) {
                case '*' -> { // ?
                    position++;
                    arguments.add(TypeUse.UNKNOWN);
                }
                case '+' -> { // ? extends T
                    position++;
                    arguments.add(type());
                }
                case '-' -> { // ? super T
                    position++;
                    TypeUse bound = type();
                    arguments.add(keepsLowerBounds && depth == 1 ? bound : TypeUse.UNKNOWN);
                }
                default -> arguments.add(type());
            }
        }
        position++; // skip the closing angle bracket
        return List.copyOf(arguments);
    }

    private String readUntil(String ends) {
        int from = position;
        while (ends.indexOf(text.charAt(position)) < 0) {
            position++;
        }
        return text.substring(from, position);
    }
}
