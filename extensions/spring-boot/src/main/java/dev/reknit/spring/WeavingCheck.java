package dev.reknit.spring;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Redundant;
import dev.reknit.Replicated;
import dev.reknit.runtime.AnnotationLookup;
import dev.reknit.runtime.GeneratedClasses;
import dev.reknit.runtime.internal.ClassFields;
import dev.reknit.runtime.internal.MissingWeaving;
import dev.reknit.spring.ReknitProperties.Check;
import dev.reknit.spring.internal.settings.ApplicationClasses;
import java.lang.annotation.Annotation;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.StringUtils;

/** Fails the start if annotated beans are not woven, as shown by the absence of {@code reknit$} members. */
final class WeavingCheck implements SmartInitializingSingleton {
    static final String BEAN = "reknitWeavingCheck";
    private static final String PLUGIN = """
            For builds, add the plugin to pom.xml:

                <plugin>
                    <groupId>dev.reknit</groupId>
                    <artifactId>reknit-maven-plugin</artifactId>
                    <version>%s</version>
                    <extensions>true</extensions>
                </plugin>

            """.formatted(Objects.requireNonNullElse(
            WeavingCheck.class.getPackage().getImplementationVersion(), "THAT OF THE STARTER"));

    private static final String WOVEN = "reknit$";
    private static final List<Class<? extends Annotation>> OF_STATE =
            List.of(Checkpointed.class, Journaled.class, Atomic.class, Replicated.class);

    private final ConfigurableApplicationContext context;
    private final Check check;

    WeavingCheck(ConfigurableApplicationContext context, Check check) {
        this.context = context;
        this.check = check;
    }

    @Override
    public void afterSingletonsInstantiated() {
        if (check == Check.OFF) {
            return;
        }
        Set<Class<?>> unwoven = new TreeSet<>(Comparator.comparing(Class::getName));
        ConfigurableListableBeanFactory beans = context.getBeanFactory();
        for (String each : beans.getBeanDefinitionNames()) {
            for (Class<?> own = ApplicationClasses.classOf(each, beans); own != null; own = own.getSuperclass()) {
                if (isNotWoven(own)) {
                    unwoven.add(own);
                } else if (ApplicationClasses.isOfApplication(own)) {
                    requireNoRefusal(own);
                }
            }
        }
        ApplicationClasses classes = new ApplicationClasses(context);
        // An IDE may also have compiled durable classes that are not beans. Under -javaagent, where the annotations
        // have no class loader, loading classes here could change the order in which they are woven.
        if (Checkpointed.class.getClassLoader() != null
                && (!unwoven.isEmpty() || MissingWeaving.isAnyFromFolder(classes.ofBeans()))) {
            classes.scanned().stream().filter(WeavingCheck::isUnwovenDurable).forEach(unwoven::add);
        }
        if (unwoven.isEmpty()) {
            return;
        }
        String names = unwoven.stream().map(Class::getName).collect(Collectors.joining(", "));
        boolean durable = unwoven.stream().anyMatch(WeavingCheck::isUnwovenDurable);
        throw new NotWovenException(
                (durable ? "Durable objects would start empty and save nothing" : "Reknit's annotations have no effect")
                        + ", because these classes are not woven: " + names + ".",
                remedy(unwoven));
    }

    /** Fails for a class of which the agent has made a method throw, because its annotations have an error. */
    private static void requireNoRefusal(Class<?> type) {
        try {
            Field reason = type.getDeclaredField(MissingWeaving.REFUSAL);
            reason.setAccessible(true);
            throw new NotWovenException(
                    "The annotations of " + type.getName() + " have an error.", String.valueOf(reason.get(null)));
        } catch (ReflectiveOperationException | LinkageError hasNone) {
            // All methods of the class are woven as annotated.
        }
    }

    private static String remedy(Set<Class<?>> unwoven) {
        String agent = StringUtils.capitalize(MissingWeaving.remedy(unwoven))
                + "\nWith the optional dependency dev.reknit:reknit-agent, the starter attaches the agent by itself.\n";
        return (MissingWeaving.isAnyFromFolder(unwoven) ? agent + PLUGIN : PLUGIN + agent)
                + "reknit.weaving.check = off disables this check.";
    }

    private static boolean isUnwovenDurable(Class<?> type) {
        try {
            return MissingWeaving.isUnwovenDurable(type);
        } catch (LinkageError missingOptionalType) {
            return false;
        }
    }

    /** Fails for a method that was woven after its class had loaded, and so cannot leave its policies to a proxy. */
    static void requireBody(Method method) {
        Class<?> type = method.getDeclaringClass();
        if (!MissingWeaving.hasMember(type, WOVEN)) {
            throw new NotWovenException(
                    type.getName() + " was loaded before the agent was attached, so the policies of " + method.getName()
                            + " cannot surround its transaction or executor.",
                    StringUtils.capitalize(MissingWeaving.remedy(List.of(type))));
        }
    }

    private static boolean isNotWoven(Class<?> type) {
        // A generated class, such as the mock of an interface, is never woven, although it may copy annotations.
        if (type.isInterface() || GeneratedClasses.bean(type) != type || !ApplicationClasses.isOfApplication(type)) {
            return false;
        }
        try {
            return !MissingWeaving.hasMember(type, WOVEN)
                    && !ApplicationClasses.isByAspectJ(type)
                    && (isUnwovenDurable(type)
                            || Stream.of(type.getDeclaredMethods()).anyMatch(WeavingCheck::needsWeaving)
                            || ClassFields.declaredBy(type).stream()
                                    .anyMatch(each -> each.isAnnotationPresent(Redundant.class)));
        } catch (LinkageError cannotBeLookedAt) {
            return false;
        }
    }

    /** Returns whether a method needs weaving, also considering inherited annotations and meta-annotations. */
    private static boolean needsWeaving(Method method) {
        AnnotationLookup annotationLookup = AnnotationLookup.of(method);
        return (annotationLookup.isGuarded() && !annotationLookup.isWoven())
                || (!Modifier.isAbstract(method.getModifiers())
                        && OF_STATE.stream()
                                .anyMatch(each -> annotationLookup.mentions(each.getSimpleName())
                                        && annotationLookup.annotation(each) != null));
    }
}
