package dev.reknit.runtime.encoding.types;

import java.lang.reflect.Field;
import java.lang.reflect.Parameter;

/**
 * Describes a field or parameter in the error message for a value that was saved with different type arguments.
 *
 * @param remedy a sentence that tells the user how to fix the error
 * @hidden Internal; not part of the API.
 */
public record Variable(String name, String remedy) {
    public static Variable of(Field field) {
        return new Variable(
                field.toGenericString(),
                "Restore the field's former type, and add a field with another name for the new type.");
    }

    public static Variable of(Parameter parameter) {
        return new Variable(
                "the parameter " + parameter.getParameterizedType().getTypeName() + ' ' + parameter.getName(),
                "Keep the method as it was for its old entries, with @Journaled(name = ...) if it needs another name in Java, and give the"
                        + " new one the next version.");
    }
}
