package dev.reknit.spring;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Redundant;
import dev.reknit.Replicated;
import dev.reknit.runtime.Declared;
import dev.reknit.runtime.Environment;
import dev.reknit.spring.ReknitProperties.Check;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * Reports annotated beans whose classes are not woven, which shows in the lack of {@code reknit$} members.
 */
final class WeavingCheck implements SmartInitializingSingleton {
    static final String BEAN = "reknitWeavingCheck";
    static final String CURE = """
            Add the plugin to pom.xml:

                <plugin>
                    <groupId>dev.reknit</groupId>
                    <artifactId>reknit-maven-plugin</artifactId>
                    <version>%s</version>
                    <executions>
                        <execution>
                            <goals>
                                <goal>weave</goal>
                            </goals>
                        </execution>
                    </executions>
                </plugin>

            or start the application with -javaagent:reknit-agent.jar. \
            reknit.weaving.check = off disables this check.""".formatted(Objects.requireNonNullElse(
            WeavingCheck.class.getPackage().getImplementationVersion(), "THAT OF THE STARTER"));

    private static final String WOVEN = "reknit$";
    private static final List<Class<? extends Annotation>> OF_STATE =
            List.of(Checkpointed.class, Journaled.class, Atomic.class, Replicated.class);

    private final ConfigurableListableBeanFactory beans;
    private final Check check;

    WeavingCheck(ConfigurableListableBeanFactory beans, Check check) {
        this.beans = beans;
        this.check = check;
    }

    @Override
    public void afterSingletonsInstantiated() {
        if (check == Check.OFF) {
            return;
        }
        Set<String> unwoven = new TreeSet<>();
        for (String each : beans.getBeanDefinitionNames()) {
            for (Class<?> own = ApplicationClasses.classOf(each, beans); own != null; own = own.getSuperclass()) {
                if (isNotWoven(own)) {
                    unwoven.add(own.getName());
                }
            }
        }
        if (unwoven.isEmpty()) {
            return;
        }
        String found = "Reknit's annotations have no effect on these beans, because their classes are not woven: "
                + String.join(", ", unwoven) + ".";
        if (check == Check.FAIL) {
            throw new NotWovenException(found);
        }
        Environment.system()
                .publish(SpringCode.SPRING_BEANS_NOT_WOVEN.with(
                        String.join(", ", unwoven), CURE.strip().replaceAll("\\s+", " ")));
    }

    private static boolean isNotWoven(Class<?> type) {
        if (type.isInterface() || Proxy.isProxyClass(type) || type.isSynthetic() || !isOfApplication(type)) {
            return false;
        }
        try {
            return !hasMember(type, WOVEN)
                    && !isByAspectJ(type)
                    && (Stream.of(type.getDeclaredMethods()).anyMatch(WeavingCheck::needsWeaving)
                            || Stream.of(type.getDeclaredFields())
                                    .anyMatch(each -> each.isAnnotationPresent(Redundant.class)));
        } catch (LinkageError cannotBeLookedAt) {
            return false;
        }
    }

    /** By annotations wherever they stand: on supertypes, or on other annotations. */
    private static boolean needsWeaving(Method method) {
        Declared declared = Declared.of(method);
        return declared.isGuarded()
                || (!Modifier.isAbstract(method.getModifiers())
                        && OF_STATE.stream().anyMatch(each -> declared.annotation(each) != null));
    }

    static boolean isOfApplication(Class<?> type) {
        return type.getClassLoader() != null
                && (!type.getName().startsWith("org.springframework.")
                        || type.getName().startsWith("org.springframework.samples."));
    }

    static boolean isByAspectJ(Class<?> type) {
        return hasMember(type, "ajc$");
    }

    private static boolean hasMember(Class<?> type, String prefix) {
        return Stream.concat(Stream.of(type.getDeclaredMethods()), Stream.of(type.getDeclaredFields()))
                .anyMatch(each -> each.getName().startsWith(prefix));
    }
}
