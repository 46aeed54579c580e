package dev.reknit.weaver;

import static org.assertj.core.api.Assertions.assertThat;

import com.acme.Users;
import dev.reknit.weaver.model.ClassIndex;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Methods that annotations name may be inherited from a generic superclass whose type variables the class binds. */
class GenericSuperclassTest {
    private static Object call(String method, Class<?> parameter, Object argument) throws ReflectiveOperationException {
        Class<?> type = new WovenLoader(Weaver.standard(), Users.class).loadClass(Users.class.getName());
        return type.getMethod(method, parameter).invoke(type.getConstructor().newInstance(), new Object[] {argument});
    }

    @Test
    void namedMethods_areAccepted() throws IOException {
        assertThat(Weaver.standard()
                        .weave(
                                RefusalsTest.classFile(Users.class),
                                ClassIndex.of(getClass().getClassLoader()))
                        .report()
                        .problems())
                .isEmpty();
    }

    @Test
    void inheritedFallback_isCalled() throws ReflectiveOperationException {
        assertThat(call("find", Long.class, 7L)).isEqualTo(Optional.empty());
    }

    @Test
    void alternate_isCalled() throws ReflectiveOperationException {
        assertThat(call("any", Long[].class, new Long[] {7L})).isNull();
    }

    @Test
    void resultTest_isCalled() throws ReflectiveOperationException {
        assertThat(call("named", Long.class, 7L)).isNull();
    }
}
