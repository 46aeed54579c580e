package dev.reknit.samples.shop;

import dev.reknit.FailedCall;
import dev.reknit.FallbackHandler;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;

/** A fallback that reads the price from the database when the supplier is unavailable. */
@Component
class ListPrices implements FallbackHandler<Integer> {
    private final JdbcClient database;

    ListPrices(JdbcClient database) {
        this.database = database;
    }

    @Override
    public Integer handle(FailedCall call) {
        return database.sql("select cents from article where name = ?")
                .params(call.arguments())
                .query(Integer.class)
                .single();
    }
}
