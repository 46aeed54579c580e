package dev.reknit.weaver;

import static org.assertj.core.api.Assertions.assertThat;

import com.acme.Callers;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.model.ClassIndex;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The body of a woven method is called by its wrapper, so a guarded method that asks for its caller is reported. */
class CallersTest {
    private static final String CURE = "; look it up in a method without policies, and pass the result";

    private static List<String> warnings() throws IOException {
        try (InputStream in = CallersTest.class.getResourceAsStream("/com/acme/Callers.class")) {
            return Weaver.standard()
                    .weave(in.readAllBytes(), ClassIndex.of(CallersTest.class.getClassLoader()))
                    .report()
                    .problems()
                    .stream()
                    .map(Problem::line)
                    .toList();
        }
    }

    private static String warning(String method, String question) {
        return "com.acme.Callers." + method + "(): @Retry: finds its own class when it looks up its caller by "
                + question + CURE;
    }

    @Test
    void guardedMethodThatAsksForItsCaller_isReported() throws IOException {
        assertThat(warnings())
                .containsExactlyInAnyOrder(
                        warning("walker", "StackWalker.getCallerClass"),
                        warning("frames", "StackWalker.walk"),
                        warning("throwable", "Throwable.getStackTrace"),
                        warning("log", "Callers.Locator.getCallerClass"));
    }

    @Test
    void wovenMethod_seesItselfAsItsCaller() throws ReflectiveOperationException {
        Class<?> woven = new WovenLoader(Weaver.standard(), Callers.class).loadClass(Callers.class.getName());
        assertThat(woven.getMethod("walker").invoke(null)).isSameAs(woven);
    }
}
