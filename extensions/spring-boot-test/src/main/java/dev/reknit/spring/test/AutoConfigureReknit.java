package dev.reknit.spring.test;

import dev.reknit.spring.ReknitAutoConfiguration;
import dev.reknit.testkit.ReknitExtension;
import dev.reknit.testkit.ReknitTest;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.test.context.junit.jupiter.SpringExtension;

/**
 * Makes a test with an application context a {@link ReknitTest} for all threads, those of a server among them, with the
 * settings of the application. Each test has new breakers, limits and events, though the context is cached.
 *
 * <pre>{@code
 * @SpringBootTest
 * @AutoConfigureReknit
 * class PricesTest {
 *     @Test
 *     void breakerOpen_cachedPriceAnswers(@Autowired Prices prices, Breakers breakers) {
 *         breakers.of(Prices.class, "price").forceOpen();
 *         assertThat(prices.price("tea")).isEqualTo(990);
 *     }
 * }
 * }</pre>
 *
 * <p>It also works with a slice such as {@code @WebMvcTest}. Stores and locks belong to the context, and outlive
 * the test. Calls of a test are counted in its environment, not in the application's registry. A
 * {@code @ReknitTest} on the class or a method chooses manual time or a seed. No other test runs meanwhile.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@Isolated
@ExtendWith({SpringExtension.class, ReknitExtension.class, WholeApplication.class})
@ImportAutoConfiguration(ReknitAutoConfiguration.class)
public @interface AutoConfigureReknit {}
