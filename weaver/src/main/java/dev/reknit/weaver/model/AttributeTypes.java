package dev.reknit.weaver.model;

import dev.reknit.weaver.model.AnnotationModel.EnumValue;
import java.util.List;
import java.util.Map;
import net.bytebuddy.jar.asm.Type;

/** Compares annotation values in class files with the declared types of their attributes. */
public final class AttributeTypes {
    private static final Map<Class<?>, Class<?>> BOXES = Map.of(
            int.class, Integer.class,
            long.class, Long.class,
            double.class, Double.class,
            float.class, Float.class,
            boolean.class, Boolean.class,
            char.class, Character.class,
            short.class, Short.class,
            byte.class, Byte.class);

    private AttributeTypes() {}

    /** Returns whether a value of {@link AnnotationModel#values()} has the declared type. */
    public static boolean fits(Class<?> declared, Object value) {
        if (declared.isArray()) {
            return value instanceof List<?> elements && areAll(declared.getComponentType(), elements);
        }
        if (declared.isEnum()) {
            return value instanceof EnumValue constant && isConstant(declared, constant);
        }
        if (declared.isAnnotation()) {
            return value instanceof AnnotationModel nested
                    && nested.descriptor().equals(Type.getDescriptor(declared));
        }
        if (declared == Class.class) {
            return value instanceof Type type && type.getSort() != Type.METHOD;
        }
        return BOXES.getOrDefault(declared, declared).isInstance(value);
    }

    private static boolean areAll(Class<?> declared, List<?> elements) {
        for (Object each : elements) {
            if (!fits(declared, each)) {
                return false;
            }
        }
        return true;
    }

    private static boolean isConstant(Class<?> declared, EnumValue constant) {
        for (Object each : declared.getEnumConstants()) {
            if (((Enum<?>) each).name().equals(constant.name())) {
                return constant.descriptor().equals(Type.getDescriptor(declared));
            }
        }
        return false;
    }
}
