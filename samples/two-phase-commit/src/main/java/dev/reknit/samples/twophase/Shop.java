package dev.reknit.samples.twophase;

import dev.reknit.Atomic;
import jakarta.jms.XAJMSContext;
import jakarta.transaction.TransactionManager;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import javax.sql.DataSource;

/** Sells goods. A sale changes a durable object and two databases, and sends a message: all of them, or none. */
final class Shop {
    private final Resources resources;
    private final Stock stock;

    Shop(Resources resources, Stock stock) {
        this.resources = resources;
        this.stock = stock;
    }

    /** Makes a sale in a transaction of its own. In a container, {@code @Transactional} and a JMS pool do this. */
    void sell(int order) throws Exception {
        TransactionManager transactions = resources.transactions();
        try (XAJMSContext broker = resources.broker().createXAContext()) {
            transactions.begin();
            try {
                resources.enlist(broker);
                record(stock, order, resources.orders(), resources.payments());
                broker.createProducer().send(broker.createQueue(Resources.QUEUE), String.valueOf(order));
            } catch (Exception failure) {
                transactions.rollback();
                throw failure;
            }
            transactions.commit();
        }
    }

    @Atomic
    static void record(Stock stock, int order, DataSource orders, DataSource payments) throws SQLException {
        stock.reserve(order);
        insert(orders, order);
        insert(payments, order);
    }

    private static void insert(DataSource database, int order) throws SQLException {
        try (Connection connection = database.getConnection();
                PreparedStatement insert = connection.prepareStatement("insert into sale values (?)")) {
            insert.setInt(1, order);
            insert.executeUpdate();
        }
    }
}
