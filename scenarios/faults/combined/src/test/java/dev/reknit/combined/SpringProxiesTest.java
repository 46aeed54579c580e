package dev.reknit.combined;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.combined.Combination.Other;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.aop.support.AopUtils;
import org.springframework.boot.Banner;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.data.jpa.autoconfigure.DataJpaRepositoriesAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * The standard of {@link CombinationsTest} for transactional methods of Spring beans, whose policies run in the proxy.
 * A call that returns its changes must also have committed its row once. Each experiment has an environment of its own,
 * as a test has, and joins the transactions of the context's pool.
 */
@Tag("integration")
class SpringProxiesTest {
    @EnableAutoConfiguration(
            exclude = {HibernateJpaAutoConfiguration.class, DataJpaRepositoriesAutoConfiguration.class})
    static class Application {}

    private static final class Beans implements Place, AutoCloseable {
        private ConfigurableApplicationContext context;
        private JdbcTemplate database;

        @Override
        public void start(ClassLoader generated) {
            context = new SpringApplicationBuilder(new DefaultResourceLoader(generated), Application.class)
                    .bannerMode(Banner.Mode.OFF)
                    .run();
            database = context.getBean(JdbcTemplate.class);
            database.execute("create table attempts (method varchar(10))");
        }

        @Override
        public void close() {
            if (context != null) {
                context.close();
            }
        }

        @Override
        public Subject expose(Subject subject) {
            Object bean = context.getAutowireCapableBeanFactory()
                    .initializeBean(subject, subject.getClass().getSimpleName());
            assertThat(AopUtils.isAopProxy(bean)).isTrue();
            return (Subject) bean;
        }

        @Override
        public void attempting(String method) {
            database.update("insert into attempts values (?)", method);
        }

        @Override
        public Optional<String> takeRows() {
            List<String> rows = database.queryForList("select method from attempts", String.class);
            database.update("delete from attempts");
            return Optional.of(String.join("", rows));
        }
    }

    @Test
    void behindAProxy_noneIsSilentlyWrong(@TempDir Path folder) throws Exception {
        List<Combination> all = Combination.all().stream()
                .filter(each -> each.other() == Other.TRANSACTIONAL)
                .toList();

        try (Beans beans = new Beans()) {
            List<Combination> sample = Matrix.sample(
                    all, each -> List.of(each.state(), each.timing().timesOut()));
            Matrix.check("spring", sample, beans, folder);
        }
    }
}
