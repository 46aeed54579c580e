package dev.reknit.samples.twophase;

import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.event.AtomicEvent;
import jakarta.jms.JMSException;
import jakarta.jms.QueueBrowser;
import jakarta.jms.TextMessage;
import jakarta.jms.XAJMSContext;
import jakarta.transaction.SystemException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.concurrent.Semaphore;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * The shop's process. It runs recovery, and then executes one command per input line: {@code audit}, or {@code sell
 * ORDER [STEP]}. A sale pauses at the given {@link Step} until the next line arrives.
 */
public final class ShopProcess {
    private final BufferedReader commands =
            new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    private final Semaphore resolved = new Semaphore(0);
    private @Nullable Step pause;
    private boolean isInDoubt;

    private ShopProcess() {}

    /** Takes the folder of Narayana's log, and the URLs of the two databases and the broker. */
    public static void main(String[] arguments) throws Exception {
        new ShopProcess().run(Path.of(arguments[0]), arguments[1], arguments[2], arguments[3]);
        System.exit(0);
    }

    private void run(Path log, String ordersUrl, String paymentsUrl, String brokerUrl) throws Exception {
        Resources resources = new Resources(log, ordersUrl, paymentsUrl, brokerUrl, new Steps(this::reached));
        int _ = resources.recover();
        createTable(resources.orders());
        createTable(resources.payments());
        Stock stock = new Stock();
        Shop shop = new Shop(resources, stock);
        try (Reknit.Registration listener = Reknit.addListener(event -> {
            if (event instanceof AtomicEvent.Settled) {
                resolved.release();
            }
        })) {
            for (String line = commands.readLine(); line != null; line = commands.readLine()) {
                List<String> words = List.of(line.split(" "));
                pause = words.size() > 2 ? Step.valueOf(words.get(2)) : null;
                System.out.println(
                        line.equals("audit") ? audit(resources, stock) : sell(shop, Integer.parseInt(words.get(1))));
            }
        }
    }

    private static void createTable(DataSource database) throws SQLException {
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("create table if not exists sale (id int primary key)");
        }
    }

    private String sell(Shop shop, int order) {
        try {
            shop.sell(order);
            return "committed";
        } catch (SystemException unknown) {
            isInDoubt = true;
            return "unknown: " + unknown.getMessage();
        } catch (Exception failure) {
            return "failed: " + String.valueOf(failure).replace('\n', ' ');
        }
    }

    private void reached(Step step) {
        if (step == pause) {
            pause = null;
            System.out.println("paused");
            try {
                String _ = commands.readLine();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Recovers, and lists the orders that each participant has. */
    private String audit(Resources resources, Stock stock) throws Exception {
        int prepared = resources.recover();
        if (isInDoubt && prepared == 0) {
            resolved.acquire(); // Reknit resolves the in-doubt commit in the background.
            isInDoubt = false;
        }
        return Audit.format(
                stock.reserved(), rows(resources.orders()), rows(resources.payments()), messages(resources), prepared);
    }

    private static List<Integer> rows(DataSource database) throws SQLException {
        List<Integer> orders = new ArrayList<>();
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("select id from sale order by id")) {
            while (rows.next()) {
                orders.add(rows.getInt(1));
            }
        }
        return orders;
    }

    private static List<Integer> messages(Resources resources) throws JMSException {
        List<Integer> orders = new ArrayList<>();
        try (XAJMSContext broker = resources.broker().createXAContext();
                QueueBrowser queue = broker.createBrowser(broker.createQueue(Resources.QUEUE))) {
            for (Enumeration<?> all = queue.getEnumeration(); all.hasMoreElements(); ) {
                orders.add(Integer.valueOf(((TextMessage) all.nextElement()).getText()));
            }
        }
        Collections.sort(orders);
        return orders;
    }
}
