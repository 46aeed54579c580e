package dev.reknit.jdbc.transaction;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import javax.sql.DataSource;
import org.hibernate.SessionFactory;
import org.hibernate.cfg.Configuration;

/** A row that Hibernate writes when its transaction commits. */
@Entity
@Table(name = "sale")
class Sale {
    static final String DDL = "create table sale (id bigint primary key, amount bigint not null)";

    @Id
    long id;

    long amount;

    Sale() {}

    Sale(long id, long amount) {
        this.id = id;
        this.amount = amount;
    }

    static SessionFactory hibernate(DataSource database) {
        Configuration configuration = new Configuration().addAnnotatedClass(Sale.class);
        configuration.getProperties().put("hibernate.connection.datasource", database);
        configuration.setProperty("hibernate.xml_mapping_enabled", false);
        return configuration.buildSessionFactory();
    }
}
