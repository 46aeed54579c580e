package dev.reknit.jdbc.shared;

import dev.reknit.jdbc.Customer;
import dev.reknit.jdbc.WovenClasses;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.store.Stores;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/** An application on a shared store that answers each line of its input. It also runs with the jars of a release. */
final class CustomerProcess {
    private CustomerProcess() {}

    /** Takes the URL of the database. A line is {@code checkpoint KEY}, {@code open KEY CITY} or {@code move KEY CITY}. */
    public static void main(String[] arguments) {
        System.setProperty("reknit.store.default.type", "jdbc");
        System.setProperty("reknit.store.default.shared", "on");
        System.setProperty("reknit.store.default.url", arguments[0]);
        System.setProperty(WovenClasses.ONLY, "PlainCustomer");
        Class<?> type = WovenClasses.load("PlainCustomer");
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                .lines()
                .forEach(line -> {
                    String[] words = line.split(" ");
                    Customer customer = (Customer) Checkpoints.get(type, words[1]);
                    switch (words[0]) {
                        case "checkpoint" -> Checkpoints.checkpoint(customer);
                        case "open" -> customer.open(words[2]);
                        default -> customer.move(customer.home(), words[2]);
                    }
                    System.out.println(cities(customer));
                });
        Stores.of(Environment.current()).close();
    }

    static List<String> cities(Customer customer) {
        return Stream.concat(Stream.of(customer.home()), customer.branches().stream())
                .map(Customer.Address::city)
                .toList();
    }
}
