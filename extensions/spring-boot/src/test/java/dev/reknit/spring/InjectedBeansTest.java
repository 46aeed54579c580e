package dev.reknit.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

/**
 * The beans that Spring injects into an object are not part of its state: neither recovery nor a rollback changes them.
 */
@ExtendWith(OutputCaptureExtension.class)
class InjectedBeansTest {
    static class Mailer {
        private String host;
        private int sent;

        String send() {
            return host + ++sent;
        }
    }

    interface Repository {
        void save();
    }

    static class Proxied implements Repository {
        @Autowired
        JdbcTemplate jdbc;

        @Override
        @Transactional
        public void save() {
            Rows.insert(jdbc);
        }
    }

    enum Mode {
        OPEN,
        CLOSED
    }

    @Service
    @Checkpointed(recoverFinals = true)
    static class Component {
        private final Mailer mailer;
        private final List<Repository> repositories;
        private final Set<Mode> modes;

        @Autowired
        private JdbcTemplate jdbc;

        private Clock clock;
        private int count;

        Component(Mailer mailer, List<Repository> repositories, @Value("OPEN") Set<Mode> modes) {
            this.mailer = mailer;
            this.repositories = repositories;
            this.modes = modes;
        }

        @Autowired
        void setClock(Clock clock) {
            this.clock = clock;
        }

        @Journaled
        String order() {
            repositories.forEach(Repository::save);
            Rows.insert(jdbc);
            return ++count + " " + mailer.send() + " " + clock.getZone() + " " + modes.add(Mode.CLOSED);
        }
    }

    /** Nothing in the class shows which arguments are beans. */
    @Checkpointed(recoverFinals = true)
    static class Plain {
        private final Mailer bean;
        private final Mailer own;
        private final Repository repository;
        private final Object library;

        Plain(Mailer bean, Mailer own, Repository repository, Object library) {
            this.bean = bean;
            this.own = own;
            this.repository = repository;
            this.library = library;
        }

        @Journaled
        String order() {
            repository.save();
            Rows.insert((JdbcTemplate) library);
            return bean.send() + " " + own.send();
        }
    }

    /** Needs no declaration for its setting and its bean. */
    @Service
    @Checkpointed
    static class Configured {
        private final String host;
        private final Mailer mailer;
        private int count;

        Configured(@Value("${mail}") String host, Mailer mailer) {
            this.host = Objects.requireNonNull(host, "host");
            this.mailer = Objects.requireNonNull(mailer, "mailer");
        }

        @Journaled
        String order() {
            return ++count + " " + host + " " + mailer.host;
        }
    }

    @EnableTransactionManagement
    @Import({ReknitAutoConfiguration.class, Rows.class, Proxied.class, Component.class, Configured.class})
    static class Application {
        @Bean
        Clock clock() {
            return Clock.systemUTC();
        }

        @Bean
        Mailer mailer(@Value("${mail}") String host) {
            Mailer mailer = new Mailer();
            mailer.host = host;
            return mailer;
        }

        @Bean
        Plain plain(Mailer mailer, Repository repository, JdbcTemplate jdbc) {
            return new Plain(mailer, mailer("own"), repository, jdbc);
        }
    }

    @Test
    void recovery_restoresStateAndLeavesBeansAlone(@TempDir Path folder, CapturedOutput output) {
        List<String> results = new ArrayList<>();
        for (String host : List.of("old", "new")) {
            new ApplicationContextRunner()
                    .withUserConfiguration(Application.class)
                    .withPropertyValues("mail=" + host, "reknit.stores.default.folder=" + folder)
                    .run(context -> {
                        results.add(context.getBean(Component.class).order());
                        results.add(context.getBean(Plain.class).order());
                        assertThat(context.getBean(Configured.class).order())
                                .isEqualTo(results.size() / 2 + " " + host + " " + host);
                        assertThat(Rows.take(context.getBean(JdbcTemplate.class)))
                                .isEqualTo(4);
                    });
        }
        assertThat(results).containsExactly("1 old1 Z true", "old2 own1", "2 new1 Z false", "new2 own2");
        assertThat(output).doesNotContain("WARN", "ERROR");
    }

    static class Dispatcher {
        @Autowired
        private ObjectProvider<Mailer> mailers;

        private int count;

        @Atomic
        void fail() {
            count++;
            mailers.getObject();
            throw new IllegalStateException("failed");
        }
    }

    @Test
    void rollback_leavesTheBeanFactoryAlone(CapturedOutput output) {
        new ApplicationContextRunner()
                .withUserConfiguration(ReknitAutoConfiguration.class, Dispatcher.class)
                .withBean("mailer", Mailer.class, Mailer::new, definition -> definition.setLazyInit(true))
                .run(context -> {
                    assertThatThrownBy(context.getBean(Dispatcher.class)::fail).hasMessage("failed");
                    assertThat(context.getBean(Dispatcher.class).count).isZero();
                    assertThat(context.getBeanFactory().containsSingleton("mailer"))
                            .isTrue();
                });
        assertThat(output).doesNotContain("WARN", "ERROR");
    }
}
