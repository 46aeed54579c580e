package dev.reknit.weaver.check;

import dev.reknit.weaver.model.AnnotationModel.EnumValue;
import dev.reknit.weaver.model.MethodModel;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import net.bytebuddy.jar.asm.Type;

/** Formats values and signatures for messages. */
public final class Display {
    private Display() {}

    /** Formats an attribute's value as in source code, but with fully qualified class names. */
    public static String value(Object value) {
        if (value instanceof String text) {
            return '"' + text + '"';
        }
        if (value instanceof Type type) {
            return type.getClassName();
        }
        if (value instanceof EnumValue constant) {
            return constant.name();
        }
        if (value instanceof List<?> several) {
            return several.stream().map(Display::value).collect(Collectors.joining(", ", "{", "}"));
        }
        return value.toString();
    }

    /** A method's declaration with simple names: {@code static Price cached(String, Throwable)}. */
    public static String signature(boolean isStatic, Type result, String name, Type... parameters) {
        return (isStatic ? "static " : "")
                + simple(result)
                + Arrays.stream(parameters)
                        .map(Display::simple)
                        .collect(Collectors.joining(", ", " " + name + "(", ")"));
    }

    /** Formats the declarations of the given methods. */
    public static String signatures(Collection<MethodModel> methods) {
        return methods.stream()
                .map(each -> signature(each.isStatic(), each.result(), each.name(), each.parameters()))
                .collect(Collectors.joining(", "));
    }

    /** The simple name of a type. */
    static String simple(Type type) {
        String name = type.getClassName();
        return name.substring(name.lastIndexOf('.') + 1);
    }

    /** Converts an internal class name to a name with dots. */
    public static String dotted(String internalName) {
        return internalName.replace('/', '.');
    }
}
