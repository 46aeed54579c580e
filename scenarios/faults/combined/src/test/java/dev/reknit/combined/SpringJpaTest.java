package dev.reknit.combined;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.HikariPoolMXBean;
import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Ephemeral;
import dev.reknit.Journaled;
import dev.reknit.RefusedCallException;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.Id;
import jakarta.persistence.PersistenceContext;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.Banner;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Transactional;

/** In Spring Boot, entities of JPA and durable objects commit and roll back together, with no property for that. */
@Tag("integration")
class SpringJpaTest {
    @EnableAutoConfiguration
    @Import({Sales.class, Receipts.class})
    static class Application {}

    @Entity(name = "Receipt")
    static class Receipt {
        @Id
        @GeneratedValue
        Long id;
    }

    @Checkpointed
    static class Sales {
        private long count;

        @Journaled
        void sell() {
            count++;
        }

        @Atomic
        void sellAnd(Runnable rest) {
            count++;
            rest.run();
        }

        long count() {
            return count;
        }
    }

    static class Receipts {
        @Ephemeral
        @PersistenceContext
        private EntityManager entities;

        @Transactional
        public void inTransaction(Runnable... steps) {
            List.of(steps).forEach(Runnable::run);
        }

        @Transactional
        public void add() {
            entities.persist(new Receipt());
        }

        @Transactional
        public void addAndFlush() {
            entities.persist(new Receipt());
            entities.flush();
        }

        @Atomic
        @Transactional
        public void addAndFail(Sales sales) throws IOException {
            sales.sell();
            addAndFlush();
            throw new IOException("declined");
        }

        @Transactional(readOnly = true)
        public long count() {
            return entities.createQuery("select count(r) from Receipt r", Long.class)
                    .getSingleResult();
        }
    }

    @Test
    void rowsAndObjects_commitAndRollBackTogether(@TempDir Path folder) {
        try (ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class)
                .bannerMode(Banner.Mode.OFF)
                .properties("reknit.stores.default.folder=" + folder)
                .run()) {
            assertThat(context.getBean(PlatformTransactionManager.class)).isInstanceOf(JpaTransactionManager.class);
            Sales sales = context.getBean(Sales.class);
            Receipts receipts = context.getBean(Receipts.class);
            List<Consumer<Runnable>> ways = List.of(
                    end -> receipts.inTransaction(sales::sell, receipts::add, end),
                    end -> receipts.inTransaction(receipts::addAndFlush, sales::sell, end),
                    end -> receipts.inTransaction(() -> sales.sellAnd(receipts::add), end),
                    end -> sales.sellAnd(() -> {
                        receipts.add();
                        end.run();
                    }));

            assertThatThrownBy(() -> receipts.addAndFail(sales)).isInstanceOf(IOException.class);
            long sold = 0;
            for (Consumer<Runnable> way : ways) {
                assertThatThrownBy(() -> way.accept(() -> {
                            throw new IllegalStateException("declined");
                        }))
                        .hasMessage("declined");
                assertThat(List.of(sales.count(), receipts.count())).containsOnly(sold);

                way.accept(() -> {});
                sold++;
                assertThat(List.of(sales.count(), receipts.count())).containsOnly(sold);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void ownTransactionWithoutAConnectionYet_isJoinedOrRefused(boolean isLazy, @TempDir Path folder) throws Exception {
        String[] settings = isLazy
                ? new String[] {"spring.datasource.connection-fetch=lazy"}
                : new String[] {
                    "spring.datasource.hikari.auto-commit=false",
                    "spring.jpa.properties.hibernate.connection.provider_disables_autocommit=true"
                };
        try (ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class)
                .bannerMode(Banner.Mode.OFF)
                .properties("reknit.stores.default.folder=" + folder)
                .properties(settings)
                .run()) {
            Sales sales = context.getBean(Sales.class);
            Receipts receipts = context.getBean(Receipts.class);
            EntityManagerFactory factory = context.getBean(EntityManagerFactory.class);
            DataSource database = context.getBean(DataSource.class);

            assertThatThrownBy(() -> factory.runInTransaction(entities -> {
                        sales.sell();
                        entities.persist(new Receipt());
                        throw new ArithmeticException();
                    }))
                    .isInstanceOf(isLazy ? ArithmeticException.class : RefusedCallException.class);
            try (Connection connection = database.getConnection()) {
                connection.setAutoCommit(false);
                sales.sell();
                connection.rollback();
            }
            assertThat(List.of(sales.count(), receipts.count())).containsOnly(0L);

            sales.sell();
            receipts.inTransaction(sales::sell, receipts::add);
            HikariPoolMXBean pool = database.unwrap(HikariDataSource.class).getHikariPoolMXBean();
            receipts.inTransaction(() -> assertThat(pool.getActiveConnections()).isZero());
            assertThat(List.of(sales.count(), receipts.count())).containsExactly(2L, 1L);
        }
    }
}
