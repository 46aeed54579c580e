package com.acme.released;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import org.postgresql.ds.PGSimpleDataSource;

/** A data source that can halt the process right after a commit, before any store learns the outcome. */
final class Database extends PGSimpleDataSource {
    private static final long serialVersionUID = 1;

    private volatile boolean halts;

    void haltAfterCommit() {
        halts = true;
    }

    @Override
    public Connection getConnection() throws SQLException {
        Connection real = DriverManager.getConnection(Console.DATABASE);
        return (Connection) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Connection.class}, (proxy, method, arguments) -> {
                    try {
                        Object result = method.invoke(real, arguments);
                        if (halts && method.getName().equals("commit")) {
                            System.out.println(Console.END);
                            Runtime.getRuntime().halt(0);
                        }
                        return result;
                    } catch (InvocationTargetException e) {
                        throw e.getTargetException();
                    }
                });
    }
}
