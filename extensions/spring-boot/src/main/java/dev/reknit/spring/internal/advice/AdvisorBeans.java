package dev.reknit.spring.internal.advice;

import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * The advisors of a context and its ancestors. A search that initializes no bean resolves the types of all beans, and
 * Spring does not cache it. It is therefore repeated only after a bean has been registered or an advisor created.
 * Thread-safe.
 */
final class AdvisorBeans {
    private final ConfigurableListableBeanFactory beans;
    private volatile @Nullable Search latest;

    private record Search(int beanCount, List<String> names) {}

    AdvisorBeans(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    /** Notes a new bean, whose definition may not have shown that it is an advisor. */
    void created(Object bean) {
        if (bean instanceof Advisor) {
            latest = null;
        }
    }

    /** Returns the advisors that exist by now, which takes a pass over the names of all beans. */
    Stream<Advisor> stream() {
        return withBeanCount(countBeans(beans));
    }

    /** Returns the advisors without looking for new registrations, which Spring's auto-proxy creator ignores too. */
    Stream<Advisor> known() {
        Search search = latest;
        return search == null ? stream() : withBeanCount(search.beanCount);
    }

    private Stream<Advisor> withBeanCount(int count) {
        Search search = latest;
        if (search == null || search.beanCount != count) {
            String[] names = BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, Advisor.class, false, false);
            search = new Search(count, List.of(names));
            latest = search;
        }
        return search.names.stream()
                .filter(each ->
                        beans.containsLocalBean(each) ? beans.containsSingleton(each) : beans.containsBean(each))
                .map(each -> beans.getBean(each, Advisor.class));
    }

    /** Counts the definitions, and the singletons that are registered without one. */
    private static int countBeans(@Nullable BeanFactory factory) {
        if (!(factory instanceof ConfigurableListableBeanFactory listable)) {
            return 0;
        }
        int count = countBeans(listable.getParentBeanFactory());
        for (Iterator<String> names = listable.getBeanNamesIterator(); names.hasNext(); names.next()) {
            count++;
        }
        return count;
    }
}
