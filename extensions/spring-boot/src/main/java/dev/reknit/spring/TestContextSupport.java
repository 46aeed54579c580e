package dev.reknit.spring;

import dev.reknit.runtime.Environment;
import dev.reknit.spring.internal.stores.ContextLifecycle;
import dev.reknit.spring.internal.stores.TestStores;
import java.util.List;
import org.springframework.aot.AotDetector;
import org.springframework.beans.factory.annotation.AnnotatedGenericBeanDefinition;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.support.AbstractTestExecutionListener;

/**
 * Gives each context of Spring's test framework the starter's beans and its own {@link TestStores}, and switches to its
 * settings and stores for its tests. Lets the virtual time of a test move its workflows.
 */
final class TestContextSupport extends AbstractTestExecutionListener implements ContextCustomizerFactory {
    private static final String TIME = TestContextSupport.class.getName() + ".time";

    @Override
    public ContextCustomizer createContextCustomizer(Class<?> test, List<ContextConfigurationAttributes> attributes) {
        return new OwnStores();
    }

    /** Follows {@code @DirtiesContext} and precedes dependency injection, which may create lazy beans. */
    @Override
    public int getOrder() {
        return 1900;
    }

    @Override
    public void beforeTestClass(TestContext test) {
        activate(test);
    }

    @Override
    public void prepareTestInstance(TestContext test) {
        activate(test);
    }

    @Override
    public void beforeTestMethod(TestContext test) {
        activate(test);
        followTime(test);
    }

    /** The test has its virtual time only now if Reknit's extension follows that of Spring. */
    @Override
    public void beforeTestExecution(TestContext test) {
        followTime(test);
    }

    /** Precedes the check of Reknit's extension for threads that are left sleeping. */
    @Override
    public void afterTestExecution(TestContext test) {
        afterTestMethod(test);
    }

    @Override
    public void afterTestMethod(TestContext test) {
        if (test.removeAttribute(TIME) instanceof Environment.Binding following) {
            following.close();
        }
    }

    private static void followTime(TestContext test) {
        if (ContextLifecycle.HAS_WORKFLOWS && test.hasApplicationContext() && !test.hasAttribute(TIME)) {
            test.setAttribute(TIME, ServedWorkflows.followTest());
        }
    }

    private static void activate(TestContext test) {
        if (test.hasApplicationContext()) {
            test.getApplicationContext()
                    .getBeanProvider(ReknitApplication.class)
                    .ifAvailable(ReknitApplication::activate);
        }
    }

    /** All instances are equal, so the key of the context cache does not change. */
    private record OwnStores() implements ContextCustomizer {
        @Override
        public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration merged) {
            new ReknitInitializer().initialize(context);
            if (merged.getParent() == null) {
                if (context.getBeanFactory() instanceof BeanDefinitionRegistry beans
                        && !AotDetector.useGeneratedArtifacts()) {
                    beans.registerBeanDefinition(
                            SliceFactories.class.getName(), new AnnotatedGenericBeanDefinition(SliceFactories.class));
                }
                context.getBeanFactory().registerSingleton(TestStores.BEAN, new TestStores(context.getEnvironment()));
            }
        }
    }
}
