package dev.reknit.samples.shop;

import dev.reknit.Retry;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Transactional;

/** The shop's books. */
@Service
class Orders {
    private final JdbcClient database;

    Orders(JdbcClient database) {
        this.database = database;
    }

    /**
     * Books a sale unless it exists, and returns how many of the article are sold. PostgreSQL aborts one of two
     * concurrent transactions; the retry has a new one.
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
