package dev.reknit.spring;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Import;

/** Registers the circuit breakers early, so that Spring Cloud wraps each {@code @HttpExchange} client. Opt-in. */
@AutoConfiguration(beforeName = ReknitCloudAutoConfiguration.COMMONS)
@ConditionalOnProperty("spring.cloud.circuitbreaker.http-services.enabled")
@Import(ReknitCloudAutoConfiguration.class)
public class ReknitHttpServicesAutoConfiguration {}
