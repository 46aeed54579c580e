package dev.reknit.spring;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cloud.client.CommonsClientAutoConfiguration;
import org.springframework.web.client.support.RestClientHttpServiceGroupConfigurer;

/** Groups of HTTP service clients exist from Spring Boot 4 on. */
class HttpServicesTest {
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
                .run(context -> assertThat(context.getBeanNamesForType(RestClientHttpServiceGroupConfigurer.class))
                        .hasSize(setting.isEmpty() ? 0 : 1));
    }
}
