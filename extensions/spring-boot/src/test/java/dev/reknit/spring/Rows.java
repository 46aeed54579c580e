package dev.reknit.spring;

import com.zaxxer.hikari.HikariDataSource;
import javax.sql.DataSource;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;

/** A database with one table: that of {@code rows.url}, or else an embedded one. */
@Configuration(proxyBeanMethods = false)
class Rows {
    @Bean
    DataSource dataSource(Environment settings) {
        if (settings.containsProperty("rows.url")) {
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl(settings.getProperty("rows.url"));
            pool.setMaximumPoolSize(3);
            return pool;
        }
        return new EmbeddedDatabaseBuilder()
                .setType(EmbeddedDatabaseType.H2)
                .generateUniqueName(true)
                .build();
    }

    @Bean
    DataSourceTransactionManager transactionManager(DataSource database) {
        return new DataSourceTransactionManager(database);
    }

    @Bean
    JdbcTemplate jdbc(DataSource database) {
        JdbcTemplate jdbc = new JdbcTemplate(database);
        jdbc.execute("create table if not exists booking (n int)");
        return jdbc;
    }

    static void insert(JdbcTemplate jdbc) {
        jdbc.update("insert into booking values (1)");
    }

    /** Deletes the rows and returns their number. */
    static int take(JdbcTemplate jdbc) {
        return jdbc.update("delete from booking");
    }
}
