package dev.reknit.runtime;

import dev.reknit.runtime.internal.ClassCode;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Set;

/**
 * Reads from a class file which attributes of an annotation are set explicitly, since reflection merges them with the
 * defaults. It is used for code for which no weaver has recorded these attributes in {@link Guards}: client interfaces,
 * aspects and fields.
 */
final class WrittenAttributes {
    private static final ClassValue<Map<String, Set<String>>> BY_CLASS = new ClassValue<>() {
        @Override
        protected Map<String, Set<String>> computeValue(Class<?> type) {
            try {
                return ClassCode.annotationAttributes(type);
            } catch (FileNotFoundException generated) {
                return Map.of();
            } catch (IOException e) {
                throw new UncheckedIOException("Cannot read the class file of " + type.getName(), e);
            }
        }
    };

    private WrittenAttributes() {}

    /** Returns the written attributes of an annotation on a class, method or field; none without a class file. */
    static Set<String> of(AnnotatedElement element, Class<? extends Annotation> annotation) {
        String member = "";
        if (element instanceof Method method) {
            member = method.getName() + GuardedMethod.descriptor(method);
        } else if (element instanceof Field field) {
            member = field.getName() + field.getType().descriptorString();
        }
        Class<?> owner = element instanceof Member declared ? declared.getDeclaringClass() : (Class<?>) element;
        return BY_CLASS.get(owner).getOrDefault(member + annotation.descriptorString(), Set.of());
    }
}
