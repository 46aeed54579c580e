package dev.reknit.runtime;

import java.lang.reflect.Proxy;
import java.util.List;

/**
 * Recognizes the classes that containers and build tools generate: proxies, intercepted subclasses and mocks. They
 * delegate to their superclass, which is woven and owns the policy state. They are never woven themselves, even if they
 * have copies of its annotations.
 *
 * <p>The name decides, because containers set no other mark that is visible during weaving. The patterns are {@code $$}
 * anywhere (Weld's {@code Foo$Proxy$_$$_WeldClientProxy}, OpenWebBeans' {@code Foo$$OwbNormalScopeProxy0}, Spring's
 * {@code Foo$$SpringCGLIB$$0}, Guice, Javassist), the infixes of Hibernate, Mockito and Byte Buddy, and the suffixes of
 * Quarkus and Micronaut. A hand-written class with such a name counts as generated too; the weaver warns if it has
 * annotations. Scala's anonymous classes ({@code Foo$$anon$1}) do not count.
 *
 * @hidden Internal; not part of the API.
 */
public final class GeneratedClasses {
    private static final List<String> INFIXES = List.of("$HibernateProxy$", "$MockitoMock$", "$ByteBuddy$");
    private static final List<String> DELEGATING_PROXIES =
            List.of("_ClientProxy", "_WeldClientProxy", "NormalScopeProxy", "$HibernateProxy$");
    private static final List<String> ENDINGS = List.of("_ClientProxy", "_Subclass", "$Intercepted");

    private GeneratedClasses() {}

    /**
     * Returns whether a container or a compiler has generated a class.
     *
     * @param binaryName the name, with dots or slashes
     * @param synthetic whether the class file has the synthetic flag
     */
    public static boolean isContainerMade(String binaryName, boolean synthetic) {
        return synthetic
                || hasDoubleDollar(binaryName)
                || hasInfix(binaryName)
                || hasEnding(binaryName)
                || isJdkProxy(binaryName);
    }

    /** Recognizes the classes of {@link Proxy}, in any package. */
    private static boolean isJdkProxy(String name) {
        return name.startsWith("$Proxy", Math.max(name.lastIndexOf('.'), name.lastIndexOf('/')) + 1);
    }

    // Returns whether a name contains "$$", other than as part of Scala's "$$anon". Uses a plain loop,
    // because the weaver calls this method while classes are being loaded.
    private static boolean hasDoubleDollar(String name) {
        int at = name.indexOf("$$");
        while (at >= 0 && name.startsWith("anon", at + 2)) {
            at = name.indexOf("$$", at + 2);
        }
        return at >= 0;
    }

    private static boolean hasInfix(String name) {
        for (String each : INFIXES) {
            if (name.contains(each)) {
                return true;
            }
        }
        return false;
    }

    private static boolean hasEnding(String name) {
        for (String each : ENDINGS) {
            if (name.endsWith(each)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether a generated class is known to delegate all calls to another object, as CDI's client proxies and
     * Hibernate's proxies do. An instance of another generated class may be the bean itself.
     */
    public static boolean isKnownToPassOn(String binaryName) {
        return DELEGATING_PROXIES.stream().anyMatch(binaryName::contains);
    }

    /**
     * Returns the class that owns the policy state: the class itself, or its nearest superclass that is not generated.
     * Hidden classes, such as lambdas, and those of {@link Proxy} are skipped too. For these, the result may be a JDK
     * class without the interfaces of the argument.
     */
    public static Class<?> bean(Class<?> type) {
        Class<?> bean = type;
        while (isGenerated(bean)) {
            Class<?> superclass = bean.getSuperclass();
            if (superclass == null) {
                return bean;
            }
            bean = superclass;
        }
        return bean;
    }

    private static boolean isGenerated(Class<?> type) {
        return type.isHidden() || Proxy.isProxyClass(type) || isContainerMade(type.getName(), type.isSynthetic());
    }
}
