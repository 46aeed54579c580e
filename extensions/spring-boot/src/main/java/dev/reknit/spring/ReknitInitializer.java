package dev.reknit.spring;

import java.util.List;
import org.springframework.aot.AotDetector;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.SpringBootVersion;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.core.SpringProperties;

/**
 * Registers the beans that affect how calls behave, also where auto-configuration is off, as in test slices.
 * {@code SpringApplication} runs it, and so does {@link TestContextSupport} for test contexts that have none.
 */
final class ReknitInitializer implements ApplicationContextInitializer<ConfigurableApplicationContext> {
    @Override
    public void initialize(ConfigurableApplicationContext context) {
        BootVersion.check(SpringBootVersion.getVersion());
        if (SpringProperties.getProperty(DefaultLifecycleProcessor.EXIT_PROPERTY_NAME) != null) {
            // The JVM ends before it serves a request, so a training run needs no data.
            System.getProperties().putIfAbsent("reknit/trainingRun", "temporary");
        }
        if (context.getBeanFactory() instanceof BeanDefinitionRegistry beans
                && !beans.containsBeanDefinition(ReknitApplication.BEAN)
                && !AotDetector.useGeneratedArtifacts()) {
            for (String each : List.of(
                    ReknitApplication.BEAN, "reknitClientGuards", "reknitOtherProxies", "reknitPolicyAdvisor")) {
                RootBeanDefinition definition = new RootBeanDefinition(ReknitAutoConfiguration.class);
                definition.setFactoryMethodName(each);
                definition.setRole(RootBeanDefinition.ROLE_INFRASTRUCTURE);
                definition.setAutowireMode(RootBeanDefinition.AUTOWIRE_CONSTRUCTOR);
                beans.registerBeanDefinition(each, definition);
            }
        }
    }
}
