package dev.reknit.spring.internal.stores;

import dev.reknit.jdbc.AtomicDataSource;
import dev.reknit.jdbc.DataSources;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.atomic.Deciders;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactoryInitializer;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.util.ClassUtils;

/** Puts an {@link AtomicDataSource} into each data source bean, and joins a Jakarta transaction manager. */
public final class AtomicWrapping
        implements BeanPostProcessor, BeanFactoryInitializer<ListableBeanFactory>, DisposableBean {
    private static final boolean HAS_JTA = isPresent("jakarta.transaction.TransactionManager")
            && isPresent("org.springframework.transaction.jta.JtaTransactionManager");
    private static final boolean HAS_SPRING_JDBC =
            isPresent("org.springframework.jdbc.datasource.DelegatingDataSource");

    private final ConfigurableListableBeanFactory beans;
    private final @Nullable JtaWrapping jta = HAS_JTA ? new JtaWrapping() : null;
    private final DataSources registry = DataSources.of(Environment.current());
    private final Deciders deciders = Deciders.of(Environment.current());
    private final HibernateTransactions hibernate = new HibernateTransactions();

    /** The wrapper of each pool, and of each proxy that stands for a wrapper. */
    private final Map<DataSource, AtomicDataSource> wrappers = Collections.synchronizedMap(new IdentityHashMap<>());

    public AtomicWrapping(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    private static boolean isPresent(String type) {
        return ClassUtils.isPresent(type, AtomicWrapping.class.getClassLoader());
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (hibernate.watch(bean, beans.getBeanClassLoader())) {
            deciders.remove(hibernate); // A further persistence unit has the setting too.
            deciders.add(hibernate);
        }
        return bean;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof DataSource source && joined().contains(name)) {
            boolean isPrimary = primary().equals(List.of(name));
            DataSource replacement = wrap(source, isPrimary);
            if (jta != null && isPrimary) {
                jta.use(AtomicDataSource.of(replacement));
            }
            return replacement;
        }
        if (jta != null) {
            jta.initialized(bean, name);
        }
        return bean;
    }

    private DataSource wrap(DataSource source, boolean isPrimary) {
        DataSource replacement;
        AtomicDataSource wrapper;
        DataSource target = HAS_SPRING_JDBC ? OuterProxies.target(source) : null;
        if (target != null) {
            DataSource inner = wrap(target, isPrimary);
            OuterProxies.setTarget(source, inner);
            wrapper = AtomicDataSource.of(inner);
            replacement = OuterProxies.isLazy(source)
                    ? LazyConnections.watch(source, wrapper, registry, beans.getBeanClassLoader())
                    : source;
        } else {
            wrapper = wrappers.containsKey(source) ? wrappers.get(source) : AtomicDataSource.of(source);
            boolean isWrapped = source instanceof AtomicDataSource || DataSourceProxy.isInstance(source);
            replacement = isWrapped ? source : DataSourceProxy.of(source, wrapper, beans.getBeanClassLoader());
        }
        // A further bean around the primary pool must not make that pool secondary.
        if (isPrimary || !wrappers.containsValue(wrapper)) {
            registry.rank(wrapper, isPrimary);
        }
        registry.alias(replacement, wrapper);
        wrappers.put(source, wrapper);
        return replacement;
    }

    /** Spring's proxies that have to stay outside of the wrapper. Needs {@code spring-jdbc}. */
    private static final class OuterProxies {
        /** Returns null for any other data source. */
        static @Nullable DataSource target(DataSource source) {
            return source instanceof LazyConnectionDataSourceProxy || source instanceof TransactionAwareDataSourceProxy
                    ? ((DelegatingDataSource) source).getTargetDataSource()
                    : null;
        }

        static boolean isLazy(DataSource source) {
            return source instanceof LazyConnectionDataSourceProxy && !AopUtils.isAopProxy(source);
        }

        static void setTarget(DataSource proxy, DataSource target) {
            ((DelegatingDataSource) proxy).setTargetDataSource(target);
        }
    }

    /** Retires the wrappers. Spring closes each pool directly, so its wrapper does not notice. */
    @Override
    public void destroy() {
        wrappers.values().forEach(registry::retire);
        deciders.remove(hibernate);
    }

    /**
     * Creates the data sources before other beans, because the recovery of a durable bean may have to ask a database.
     */
    @Override
    public void initialize(ListableBeanFactory factory) {
        List<String> primary = primary();
        if (primary.size() == 1) {
            factory.getBean(primary.get(0));
        }
        joined().stream()
                .filter(each -> !beans.getMergedBeanDefinition(each).isLazyInit())
                .forEach(factory::getBean);
        if (jta != null && primary.size() == 1) {
            JtaWrapping.createManagers(factory);
        }
    }

    /** Returns the beans to wrap. Under a Jakarta manager, a wrapped pool that does not enlist could only read. */
    private List<String> joined() {
        List<String> primary = primary();
        return primary.size() == 1 && jta != null && JtaWrapping.hasManager(beans)
                ? primary
                : singletons().toList();
    }

    private List<String> primary() {
        List<String> candidates = singletons()
                .filter(each -> beans.getMergedBeanDefinition(each) instanceof AbstractBeanDefinition definition
                        && definition.isAutowireCandidate()
                        && definition.isDefaultCandidate())
                .toList();
        List<String> primary = candidates.stream()
                .filter(each -> beans.getMergedBeanDefinition(each).isPrimary())
                .toList();
        return primary.isEmpty() ? candidates : primary;
    }

    private Stream<String> singletons() {
        return Stream.of(beans.getBeanNamesForType(DataSource.class, true, false))
                .filter(each -> beans.containsBeanDefinition(each)
                        && beans.getMergedBeanDefinition(each).isSingleton());
    }
}
