package dev.reknit.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Distinguishes the subclasses and proxies that containers generate from hand-written classes. */
class GeneratedClassesTest {
    static class Foo {
        static class Nested extends Foo {}
    }

    @SuppressWarnings("TypeName") // Named like the classes that containers generate.
    static class Foo$$SpringCGLIB$$0 extends Foo {}

    @SuppressWarnings("TypeName")
    static class Foo$$SpringCGLIB$$0_ClientProxy extends Foo$$SpringCGLIB$$0 {}

    @ParameterizedTest
    @ValueSource(
            strings = {
                "com.acme.Foo$Proxy$_$$_WeldClientProxy",
                "com.acme.Foo$Proxy$_$$_WeldSubclass",
                "com.acme.Foo$$OwbNormalScopeProxy0",
                "com/acme/Foo$$SpringCGLIB$$0",
                "com.acme.Foo$$EnhancerBySpringCGLIB$$1a2b3c",
                "com.acme.Foo$$EnhancerByGuice$$12",
                "com.acme.Foo_$$_jvst1a2_0",
                "com.acme.Foo$HibernateProxy$AbC",
                "com.acme.Foo$MockitoMock$42",
                "com.acme.Foo$ByteBuddy$k3",
                "com.acme.Foo_ClientProxy",
                "com.acme.Foo_Subclass",
                "com.acme.$Foo$Definition$Intercepted",
                "com.acme.Foo$$anon$1$$SpringCGLIB$$0"
            })
    void containerGeneratedName_isRecognized(String name) {
        assertThat(GeneratedClasses.isContainerMade(name, false)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "com.acme.Foo",
                "com.acme.Foo$Nested",
                "com.acme.Foo$1",
                "com.acme.Foo$",
                "com.acme.$Foo",
                "com.acme.Proxy",
                "com.acme._Subclass$Foo",
                "com.acme.Foo$$anon$1",
                "com.acme.Foo$$anonfun$bar$1"
            })
    void handWrittenName_isNotMistakenForAGeneratedOne(String name) {
        assertThat(GeneratedClasses.isContainerMade(name, false)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "com.acme.Foo$Proxy$_$$_WeldClientProxy",
                "com.acme.Foo$$OwbNormalScopeProxy0",
                "com.acme.Foo$HibernateProxy$AbC",
                "com.acme.Foo_ClientProxy"
            })
    void cdiOrHibernateProxy_isKnownToDelegate(String name) {
        assertThat(GeneratedClasses.isKnownToPassOn(name)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "com.acme.Foo$Proxy$_$$_WeldSubclass",
                "com.acme.Foo$$SpringCGLIB$$0",
                "com.acme.Foo_Subclass",
                "com.acme.$Foo$Definition$Intercepted"
            })
    void otherGeneratedSubclass_mayBeTheTargetItself(String name) {
        assertThat(GeneratedClasses.isKnownToPassOn(name)).isFalse();
    }

    @Test
    void syntheticClass_countsAsGeneratedWhateverItsName() {
        assertThat(GeneratedClasses.isContainerMade("com.acme.Foo", true)).isTrue();
    }

    @Test
    void handWrittenClass_isItsOwnBeanClass() {
        assertThat(GeneratedClasses.bean(Foo.Nested.class)).isSameAs(Foo.Nested.class);
        assertThat(GeneratedClasses.bean(Runnable.class)).isSameAs(Runnable.class);
        assertThat(GeneratedClasses.bean(int[].class)).isSameAs(int[].class);
        assertThat(GeneratedClasses.bean(Object.class)).isSameAs(Object.class);
    }

    @Test
    void generatedClass_resolvesToTheNearestHandWrittenSuperclass() {
        assertThat(GeneratedClasses.bean(Foo$$SpringCGLIB$$0.class)).isSameAs(Foo.class);
        assertThat(GeneratedClasses.bean(Foo$$SpringCGLIB$$0_ClientProxy.class)).isSameAs(Foo.class);
    }

    @Test
    void lambdaAndProxy_resolveToJdkClasses() {
        Runnable lambda = () -> {};
        Object proxy = Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Runnable.class}, (self, method, arguments) -> null);

        assertThat(GeneratedClasses.bean(lambda.getClass())).isSameAs(Object.class);
        assertThat(GeneratedClasses.bean(proxy.getClass())).isSameAs(Proxy.class);
    }
}
