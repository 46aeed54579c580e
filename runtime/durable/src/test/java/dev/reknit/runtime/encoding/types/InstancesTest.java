package dev.reknit.runtime.encoding.types;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.encoding.StateReadException;
import java.lang.reflect.Field;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Only Java 26 denies changes to an accessible final field, so these tests use inaccessible fields. */
class InstancesTest {
    private static final class Total {
        private final int count = Integer.parseInt("1");
    }

    @Test
    void deniedFinalField_namesTheOptionOfTheJvm() throws NoSuchFieldException {
        Field count = Total.class.getDeclaredField("count");
        Total total = new Total();

        assertThatThrownBy(() -> Instances.set(count, total, total.count + 1))
                .isInstanceOf(StateReadException.class)
                .hasMessageContaining("Make it not final, or start the JVM with --enable-final-field-mutation=");
    }

    @Test
    void deniedFinalFieldOfAModule_alsoNamesThePackageToOpen() throws NoSuchFieldException {
        Field bits = UUID.class.getDeclaredField("mostSigBits");

        assertThatThrownBy(() -> Instances.set(bits, new UUID(0, 0), 1L))
                .hasMessageContainingAll(" and declare \"opens java.util", "\" in module java.base.");
    }
}
