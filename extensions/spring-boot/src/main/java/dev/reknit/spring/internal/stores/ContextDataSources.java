package dev.reknit.spring.internal.stores;

import dev.reknit.jdbc.DataSources;
import dev.reknit.runtime.Environment;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanCreationNotAllowedException;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/** Offers a context's data sources to stores and locks. Needs {@code reknit-jdbc}. */
final class ContextDataSources {
    /** Spring Boot marks the definitions of Flyway, Liquibase and script initializers with this attribute. */
    private static final String INITIALIZER =
            "org.springframework.boot.sql.init.dependency.DatabaseInitializerDetector";

    private ContextDataSources() {}

    /** Resolves the names of data sources in a bean factory from now on; null stops the resolution. */
    static void resolveIn(@Nullable ConfigurableListableBeanFactory beans) {
        DataSources.of(Environment.system()).resolveWith(beans == null ? null : name -> find(name, beans));
    }

    private static @Nullable DataSource find(String name, ConfigurableListableBeanFactory beans) {
        // Migrations come first: they may create Reknit's tables, and Flyway rejects a schema that is not empty.
        for (String each : beans.getBeanDefinitionNames()) {
            if (beans.getBeanDefinition(each).hasAttribute(INITIALIZER) && !beans.isCurrentlyInCreation(each)) {
                try {
                    beans.getBean(each);
                } catch (BeanCreationNotAllowedException closing) {
                    // The initializer has already run, and was destroyed.
                }
            }
        }
        if (name.equals(DataSources.DEFAULT)) {
            return beans.getBeanProvider(DataSource.class).getIfUnique();
        }
        return beans.containsBean(name) ? beans.getBean(name, DataSource.class) : null;
    }
}
