package dev.reknit.spring;

import dev.reknit.spring.ReknitProperties.Transactions;
import dev.reknit.spring.internal.advice.AtomicRollbackRules;
import dev.reknit.spring.internal.advice.ClientGuards;
import dev.reknit.spring.internal.advice.PolicyAdvisor;
import dev.reknit.spring.internal.advice.StepTransactions;
import dev.reknit.spring.internal.advice.UnjoinedTransactions;
import dev.reknit.spring.internal.stores.AtomicWrapping;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.SearchStrategy;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Configures settings, the lifecycle, and the guarding of clients, transactions and {@code @Async} methods. Features
 * that need further libraries have their own auto-configurations.
 */
@AutoConfiguration(before = ApplicationAvailabilityAutoConfiguration.class)
@EnableConfigurationProperties(ReknitProperties.class)
public class ReknitAutoConfiguration {
    @Bean(ReknitApplication.BEAN)
    @ConditionalOnMissingBean(name = ReknitApplication.BEAN, search = SearchStrategy.CURRENT)
    static ReknitApplication reknitApplication(ConfigurableApplicationContext context) {
        return new ReknitApplication(context);
    }

    /** A class of its own, because the types of its beans cannot be loaded without their libraries. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "dev.reknit.jdbc.AtomicDataSource")
    @ConditionalOnProperty(name = "reknit.jdbc.atomic", matchIfMissing = true)
    static class JdbcConfiguration {
        @Bean
        static AtomicWrapping reknitAtomicWrapping(ConfigurableListableBeanFactory beans) {
            return new AtomicWrapping(beans);
        }
    }

    /** Keeps calls out of transactions that {@link JdbcConfiguration} cannot join, and rolls back failed ones. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(
            name = {"dev.reknit.runtime.atomic.Deciders", "org.springframework.transaction.TransactionExecutionListener"
            })
    @ConditionalOnProperty(name = "reknit.jdbc.atomic", matchIfMissing = true)
    static class TransactionConfiguration {
        @Bean
        static UnjoinedTransactions reknitUnjoinedTransactions(ConfigurableListableBeanFactory beans) {
            return new UnjoinedTransactions(beans.containsBean("reknitAtomicWrapping"));
        }

        @Bean
        static AtomicRollbackRules reknitAtomicRollbackRules() {
            return new AtomicRollbackRules();
        }
    }

    @Bean
    @ConditionalOnClass(name = "dev.reknit.cluster.Cluster")
    @ConditionalOnMissingBean(ApplicationAvailability.class)
    static ApplicationAvailabilityBean applicationAvailability() {
        return new ClusterAvailability();
    }

    /** A class of its own, because the types of its beans cannot be loaded without their libraries. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "dev.reknit.workflow.Workflows")
    static class WorkflowConfiguration {
        @Bean
        static ServedWorkflows reknitWorkflows(ConfigurableListableBeanFactory beans) {
            return new ServedWorkflows(beans);
        }

        @Bean
        @ConditionalOnClass(name = "org.springframework.transaction.interceptor.TransactionInterceptor")
        static BeanPostProcessor reknitStepTransactions(ConfigurableListableBeanFactory beans) {
            return new StepTransactions(beans);
        }
    }

    /** Guards the HTTP clients. Opt-in. */
    @Configuration(proxyBeanMethods = false)
    @Conditional(HttpEnabled.class)
    @Import(HttpClientBeans.class)
    static class HttpConfiguration {}

    /** A mode enables the guard, unless {@code reknit.http.enabled} is false. */
    static final class HttpEnabled extends SpringBootCondition {
        @Override
        public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
            Environment properties = context.getEnvironment();
            String enabled = properties.getProperty("reknit.http.enabled");
            boolean on = enabled == null
                    ? properties.containsProperty("reknit.http.mode")
                    : !enabled.equalsIgnoreCase("false");
            return new ConditionOutcome(on, "reknit.http.enabled, or else reknit.http.mode");
        }
    }

    @Bean(WeavingCheck.BEAN)
    static WeavingCheck reknitWeavingCheck(ConfigurableApplicationContext context, ReknitProperties properties) {
        return new WeavingCheck(context, properties.weaving().check());
    }

    @Bean
    @ConditionalOnMissingBean(name = "reknitClientGuards", search = SearchStrategy.CURRENT)
    static ClientGuards reknitClientGuards() {
        return new ClientGuards();
    }

    @Bean
    @ConditionalOnMissingBean(name = "reknitOtherProxies", search = SearchStrategy.CURRENT)
    static BeanPostProcessor reknitOtherProxies(PolicyAdvisor advisor) {
        return advisor.forOtherProxies();
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    @ConditionalOnMissingBean(name = "reknitPolicyAdvisor", search = SearchStrategy.CURRENT)
    static PolicyAdvisor reknitPolicyAdvisor(ConfigurableListableBeanFactory beans, Environment environment) {
        return new PolicyAdvisor(
                beans,
                Binder.get(environment)
                        .bind("reknit.transactions", Transactions.class)
                        .orElseGet(() -> Transactions.PER_ATTEMPT),
                WeavingCheck::requireBody);
    }
}
