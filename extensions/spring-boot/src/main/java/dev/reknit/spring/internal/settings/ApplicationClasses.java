package dev.reknit.spring.internal.settings;

import dev.reknit.runtime.internal.MissingWeaving;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.io.Resource;
import org.springframework.core.type.classreading.SimpleMetadataReaderFactory;
import org.springframework.util.ClassUtils;

/** Finds the classes that settings may refer to, without initializing them. Not thread-safe. */
public final class ApplicationClasses {
    private final ConfigurableApplicationContext context;
    private @Nullable Set<Class<?>> scanned;

    public ApplicationClasses(ConfigurableApplicationContext context) {
        this.context = context;
    }

    /** Returns the application's bean classes, and the interfaces of its generated clients. */
    public List<Class<?>> ofBeans() {
        Set<Class<?>> found = new LinkedHashSet<>();
        for (String each : context.getBeanDefinitionNames()) {
            Class<?> type = context.getType(each, false);
            if (type != null && Proxy.isProxyClass(type)) {
                found.addAll(List.of(type.getInterfaces()));
            }
            Class<?> own = classOf(each, context.getBeanFactory());
            if (own != null && !Proxy.isProxyClass(own)) {
                found.add(own);
            }
        }
        return found.stream().filter(ApplicationClasses::isOfApplication).toList();
    }

    /** Returns the class behind a bean's proxies without creating the bean, or null if it is unknown. */
    public static @Nullable Class<?> classOf(String name, ConfigurableListableBeanFactory beans) {
        Class<?> type = beans.getType(name, false);
        if (type != null && Proxy.isProxyClass(type) && beans.getSingleton(name) instanceof Advised proxy) {
            type = AopProxyUtils.ultimateTargetClass(proxy);
        }
        return type == null ? null : ClassUtils.getUserClass(type);
    }

    /**
     * Returns the spelling that the code uses for a name. The application's packages are scanned only if no bean has
     * the name.
     *
     * @param names returns the names that a class has or uses
     */
    public Optional<String> find(String name, Function<Class<?>, Stream<String>> names) {
        String wanted = RuntimeKeys.uniform(name);
        Function<Stream<Class<?>>, Optional<String>> search = classes -> classes.flatMap(each -> namesOf(each, names))
                .filter(each -> RuntimeKeys.uniform(each).equals(wanted))
                .findFirst();
        return search.apply(ofBeans().stream()).or(() -> search.apply(scanned().stream()));
    }

    private static Stream<String> namesOf(Class<?> type, Function<Class<?>, Stream<String>> names) {
        try {
            return names.apply(type).toList().stream();
        } catch (LinkageError missingDependency) {
            return Stream.empty();
        }
    }

    public static boolean isOfApplication(Class<?> type) {
        return type.getClassLoader() != null
                && (!type.getName().startsWith("org.springframework.")
                        || type.getName().startsWith("org.springframework.samples."));
    }

    public static boolean isByAspectJ(Class<?> type) {
        return MissingWeaving.hasMember(type, "ajc$");
    }

    public static Stream<Method> methods(Class<?> type) {
        return Stream.concat(Stream.of(type.getDeclaredMethods()), Stream.of(type.getMethods()))
                .filter(each -> !each.isSynthetic());
    }

    /** Returns the classes in the application's packages that refer to Reknit. */
    public Set<Class<?>> scanned() {
        if (scanned == null) {
            Set<Class<?>> found = new LinkedHashSet<>();
            // Reading the definition's bean is safe this early: it is a plain list of names.
            if (AutoConfigurationPackages.has(context.getBeanFactory())) {
                AutoConfigurationPackages.get(context.getBeanFactory()).forEach(each -> scan(each, found));
            }
            scanned = found;
        }
        return scanned;
    }

    private void scan(String basePackage, Set<Class<?>> found) {
        SimpleMetadataReaderFactory readers = new SimpleMetadataReaderFactory(context);
        try {
            for (Resource each : context.getResources("classpath*:" + basePackage.replace('.', '/') + "/**/*.class")) {
                if (each.getContentAsString(StandardCharsets.ISO_8859_1).contains("Ldev/reknit/")) {
                    String name =
                            readers.getMetadataReader(each).getClassMetadata().getClassName();
                    if (ClassUtils.isPresent(name, context.getBeanFactory().getBeanClassLoader())) {
                        found.add(ClassUtils.resolveClassName(
                                name, context.getBeanFactory().getBeanClassLoader()));
                    }
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot scan package " + basePackage + " for the names in reknit.*", e);
        }
    }
}
