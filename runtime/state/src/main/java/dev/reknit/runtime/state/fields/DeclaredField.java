package dev.reknit.runtime.state.fields;

import dev.reknit.Ephemeral;
import dev.reknit.Redundant;
import dev.reknit.runtime.GuardedMethod;
import java.io.Serializable;
import java.lang.annotation.Annotation;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;

/** The declaration of a field, read by reflection. */
public record DeclaredField(Field field) implements FieldRole.Declaration {

    /** Returns the role that a field has in a woven class. */
    public static FieldRole role(Field field) {
        return FieldRole.of(new DeclaredField(field), /* holder= */ null);
    }

    @Override
    public boolean isStatic() {
        return Modifier.isStatic(field.getModifiers());
    }

    /** Returns whether the weaver has added the field. All its members have the same prefix. */
    @Override
    public boolean isGenerated() {
        return field.getName().startsWith(GuardedMethod.BODY_PREFIX);
    }

    @Override
    public boolean isInjected() {
        for (Annotation each : field.getDeclaredAnnotations()) {
            if (each.annotationType().getName().equals("dev.reknit.spring.AssumedBean")) {
                return true;
            }
        }
        return false;
    }

    @Override
    public boolean isEphemeral() {
        return field.isAnnotationPresent(Ephemeral.class) || Ephemerals.includes(field);
    }

    @Override
    public boolean isPool() {
        return field.isAnnotationPresent(Redundant.class);
    }

    @Override
    public boolean isTransient() {
        return Modifier.isTransient(field.getModifiers());
    }

    /** Returns whether Java serialization leaves the field unset too, and its class can set it afterwards. */
    public boolean isUnserializedVariable() {
        return isTransient()
                && !Modifier.isFinal(field.getModifiers())
                && Serializable.class.isAssignableFrom(field.getDeclaringClass());
    }
}
