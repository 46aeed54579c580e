package dev.reknit.jdbc;

import java.util.Date;
import java.util.List;

/** A durable object whose elements have a date and a list, as all class loaders know it. */
public interface Dispatch {
    interface Order {
        Date due();

        List<String> lines();
    }

    List<Order> orders();

    void open();

    void addLine(String line);

    void removeLine(String line);
}
