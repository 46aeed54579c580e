package dev.reknit.samples.shop;

import dev.reknit.Retry;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Transactional;

/** Records the shop's sales in the database. */
@Service
class Orders {
    private final JdbcClient database;

    Orders(JdbcClient database) {
        this.database = database;
    }

    /**
     * Records a sale unless it already exists, and returns the number of units sold of the article. If two transactions
     * conflict, PostgreSQL aborts one of them; the retry runs in a new transaction.
     */
    @Retry(retryOn = ConcurrencyFailureException.class)
    @Transactional(isolation = Isolation.SERIALIZABLE)
    int place(String sale, String article, int cents) {
        int sold = sold(article);
        sold += database.sql("insert into sale (id, article, cents) values (?, ?, ?) on conflict do nothing")
                .params(sale, article, cents)
                .update();
        database.sql("update article set sold = ? where name = ?")
                .params(sold, article)
                .update();
        return sold;
    }

    int sold(String article) {
        return database.sql("select sold from article where name = ?")
                .param(article)
                .query(Integer.class)
                .single();
    }
}
