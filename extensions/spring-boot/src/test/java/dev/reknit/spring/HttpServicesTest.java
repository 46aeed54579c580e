package dev.reknit.spring;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cloud.client.CommonsClientAutoConfiguration;
import org.springframework.util.ClassUtils;

/** Groups of HTTP service clients exist from Spring Boot 4 on. On 3.5, the application starts without them. */
class HttpServicesTest {
    static final String GROUPS = "org.springframework.web.client.support.RestClientHttpServiceGroupConfigurer";
    static final boolean HAS_GROUPS = ClassUtils.isPresent(GROUPS, null);

    @ImportAutoConfiguration({
        CommonsClientAutoConfiguration.class,
        ReknitCloudAutoConfiguration.class,
        ReknitHttpServicesAutoConfiguration.class
    })
    static class WithCloud {}

    @ParameterizedTest
    @ValueSource(strings = {"", "spring.cloud.circuitbreaker.http-services.enabled=true"})
    void springCloud_wrapsHttpClientsOnlyIfAskedTo(String setting) {
        new ApplicationContextRunner()
                .withPropertyValues(setting)
                .withUserConfiguration(WithCloud.class)
                .run(context -> {
                    assertThat(context).hasSingleBean(ReknitCircuitBreakerFactory.class);
                    if (HAS_GROUPS) {
                        assertThat(context.getBeanNamesForType(Class.forName(GROUPS)))
                                .hasSize(setting.isEmpty() ? 0 : 1);
                    }
                });
    }
}
