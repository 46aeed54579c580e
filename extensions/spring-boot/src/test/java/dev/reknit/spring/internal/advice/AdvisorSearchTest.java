package dev.reknit.spring.internal.advice;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.aop.Advisor;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;

class AdvisorSearchTest {
    private final AtomicInteger searches = new AtomicInteger();
    private final DefaultListableBeanFactory parent = new DefaultListableBeanFactory();

    @SuppressWarnings("serial")
    private final DefaultListableBeanFactory beans = new DefaultListableBeanFactory(parent) {
        @Override
        public String[] getBeanNamesForType(@Nullable Class<?> type, boolean nonSingletons, boolean eagerly) {
            searches.incrementAndGet();
            return super.getBeanNamesForType(type, nonSingletons, eagerly);
        }
    };

    private final AdvisorBeans advisors = new AdvisorBeans(beans);

    @Test
    void manyBeansAreCreated_searchesOnce() {
        for (int i = 0; i < 100; i++) {
            beans.registerBeanDefinition("bean" + i, new RootBeanDefinition(Object.class));
        }

        for (String each : beans.getBeanDefinitionNames()) {
            advisors.created(beans.getBean(each));
            assertThat(advisors.stream()).isEmpty();
        }

        assertThat(searches).hasValue(1);
    }

    @Test
    void advisorsAppearLater_areFound() {
        Advisor advisor = () -> Advisor.EMPTY_ADVICE;
        beans.registerBeanDefinition("untyped", new RootBeanDefinition(Object.class, () -> advisor));
        assertThat(advisors.stream()).isEmpty();

        beans.registerSingleton("late", advisor);
        assertThat(advisors.stream()).hasSize(1);
        parent.registerSingleton("inherited", advisor);
        assertThat(advisors.stream()).hasSize(2);
        advisors.created(beans.getBean("untyped"));
        assertThat(advisors.stream()).hasSize(3);
    }
}
