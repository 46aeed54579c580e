package dev.reknit.runtime.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.reknit.Retry;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How the runtime reads the attributes of an annotation. */
class AttributeReadingTest {
    private static Retry retry(InvocationHandler handler) {
        return (Retry) Proxy.newProxyInstance(Retry.class.getClassLoader(), new Class<?>[] {Retry.class}, handler);
    }

    /** A reflective call would slow the first guarded call down, and pass the proxy's own copy of the method. */
    @Test
    void proxy_isReadWithoutAReflectiveCall() throws Exception {
        Method attribute = Retry.class.getMethod("maxRetries");
        List<Method> asked = new ArrayList<>();
        Retry retry = retry((proxy, method, arguments) -> {
            asked.add(method);
            return 7;
        });

        assertThat(SyntheticAnnotation.read(attribute, retry)).isEqualTo(7);
        assertThat(asked).singleElement().isSameAs(attribute);
    }

    @Test
    void missingClass_isReportedWithTheAttribute() {
        Retry retry = retry((proxy, method, arguments) -> {
            if (method.getName().equals("annotationType")) {
                return Retry.class;
            }
            throw new TypeNotPresentException("com.acme.Missing", null);
        });

        assertThatIllegalArgumentException()
                .isThrownBy(() -> SyntheticAnnotation.read(Retry.class.getMethod("retryOn"), retry))
                .withMessageContaining("retryOn")
                .withRootCauseInstanceOf(TypeNotPresentException.class);
    }
}
