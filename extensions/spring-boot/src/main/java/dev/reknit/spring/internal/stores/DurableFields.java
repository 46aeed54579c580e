package dev.reknit.spring.internal.stores;

import dev.reknit.Checkpointed;
import dev.reknit.runtime.internal.Holders;
import dev.reknit.runtime.internal.Host;
import dev.reknit.runtime.state.fields.DeclaredField;
import dev.reknit.spring.internal.settings.ApplicationClasses;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.stereotype.Component;
import org.springframework.util.ReflectionUtils;

/** Separates a durable bean's own data from the singletons injected into it, which the weaver can only estimate. */
record DurableFields(ConfigurableListableBeanFactory beans) {
    /**
     * Rejects data in fields that are not saved. A part of the state that the application later exposes as a bean
     * continues to be saved.
     */
    void examine(Object bean) {
        ReflectionUtils.doWithFields(bean.getClass(), field -> {
            Object value =
                    !Modifier.isStatic(field.getModifiers()) && field.trySetAccessible() ? field.get(bean) : null;
            if (value == null) {
                return;
            }
            if (MergedAnnotations.from(field).isDirectlyPresent("dev.reknit.spring.AssumedBean")) {
                requireBeans(field, value);
            } else if (DeclaredField.role(field).isSaved() && isData(value)) {
                Host.keepAsState(value);
            }
        });
    }

    private void requireBeans(Field field, Object value) {
        Collection<?> elements = elements(value);
        for (Object each : elements) {
            if (each != null && isData(each)) {
                throw notSaved(field, "a " + each.getClass().getName() + " that is not a singleton bean");
            }
        }
        // Spring passes an empty collection if no bean has the element type, and the class may fill it with data.
        if (elements.isEmpty() && !(value instanceof Optional)) {
            Class<?> type = ResolvableType.forField(field)
                    .getGeneric(value instanceof Map ? 1 : 0)
                    .toClass();
            boolean ofBeans = Modifier.isAbstract(type.getModifiers())
                    || AnnotatedElementUtils.hasAnnotation(type, Component.class);
            if (!ofBeans || isSingleton(value)) {
                throw notSaved(field, "an empty collection of " + type.getName());
            }
        }
    }

    private static Collection<?> elements(Object value) {
        if (Host.isComponent(value)) {
            return List.of(value); // A lazy proxy of a collection must stay unresolved.
        } else if (Holders.includes(value.getClass())) {
            return Stream.ofNullable(Holders.valueOf(value)).toList();
        } else if (value instanceof Map<?, ?> map) {
            return map.values();
        }
        return value instanceof Collection<?> collection ? collection : List.of(value);
    }

    private boolean isData(Object value) {
        Class<?> type = value.getClass();
        return ApplicationClasses.isOfApplication(type)
                && !type.isSynthetic()
                && !(value instanceof Enum)
                && !type.isAnnotationPresent(Checkpointed.class)
                && !Host.isComponent(value)
                && !isSingleton(value);
    }

    /**
     * Finds the beans that no post-processor has seen: registered instances, mocks, and early references in a cycle.
     */
    private boolean isSingleton(Object value) {
        return Stream.of(BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, value.getClass(), false, false))
                .anyMatch(each ->
                        value == (beans.containsLocalBean(each) ? beans.getSingleton(each) : beans.getBean(each)));
    }

    private static IllegalStateException notSaved(Field field, String content) {
        return new IllegalStateException(field.getDeclaringClass().getName() + "." + field.getName()
                + " is injected and therefore not saved, but holds " + content
                + ". If it is state, create it in the constructor or get it there from an ObjectProvider;"
                + " otherwise mark the field @Ephemeral");
    }
}
