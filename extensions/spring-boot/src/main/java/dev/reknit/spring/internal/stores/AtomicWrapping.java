package dev.reknit.spring.internal.stores;

import dev.reknit.jdbc.AtomicDataSource;
import dev.reknit.jdbc.DataSources;
import dev.reknit.runtime.Environment;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactoryInitializer;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.util.ClassUtils;

/** Makes the primary data source an {@link AtomicDataSource}, and joins a Jakarta transaction manager. */
public final class AtomicWrapping
        implements BeanPostProcessor, BeanFactoryInitializer<ListableBeanFactory>, DisposableBean {
    private static final boolean HAS_JTA = Stream.of(
                    "jakarta.transaction.TransactionManager",
                    "org.springframework.transaction.jta.JtaTransactionManager")
            .allMatch(each -> ClassUtils.isPresent(each, AtomicWrapping.class.getClassLoader()));

    private final ConfigurableListableBeanFactory beans;
    private final @Nullable JtaWrapping jta = HAS_JTA ? new JtaWrapping() : null;
    private final DataSources registry = DataSources.of(Environment.current());
    private final List<AtomicDataSource> wrappers = new CopyOnWriteArrayList<>();

    public AtomicWrapping(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof DataSource pool && primary().contains(name)) {
            AtomicDataSource wrapper = bean instanceof AtomicDataSource own ? own : AtomicDataSource.of(pool);
            if (wrapper != bean) {
                wrappers.add(wrapper);
            }
            if (jta != null) {
                jta.use(wrapper);
            }
            return wrapper;
        }
        if (jta != null) {
            jta.initialized(bean, name);
        }
        return bean;
    }

    /** Retires the wrappers. Spring closes each pool directly, so its wrapper does not notice. */
    @Override
    public void destroy() {
        wrappers.forEach(registry::retire);
    }

    /**
     * Creates the data source before other beans, because the recovery of a durable bean may have to ask the database.
     */
    @Override
    public void initialize(ListableBeanFactory factory) {
        List<String> names = primary();
        if (names.isEmpty() && beans.containsBean(TestStores.BEAN)) {
            return; // This is a test slice without a database.
        }
        if (names.size() != 1) {
            throw new IllegalStateException("reknit.jdbc.atomic = true needs one DataSource bean, but found " + names
                    + ". Define one, or mark one as @Primary");
        }
        factory.getBean(names.get(0));
        if (jta != null) {
            JtaWrapping.createManagers(factory);
        }
    }

    private List<String> primary() {
        List<String> candidates = Stream.of(beans.getBeanNamesForType(DataSource.class, true, false))
                .filter(each -> beans.containsBeanDefinition(each)
                        && beans.getMergedBeanDefinition(each) instanceof AbstractBeanDefinition definition
                        && definition.isAutowireCandidate()
                        && definition.isDefaultCandidate())
                .toList();
        List<String> primary = candidates.stream()
                .filter(each -> beans.getMergedBeanDefinition(each).isPrimary())
                .toList();
        return primary.isEmpty() ? candidates : primary;
    }
}
