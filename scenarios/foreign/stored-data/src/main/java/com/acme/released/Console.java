package com.acme.released;

import dev.reknit.cli.Reknit;
import dev.reknit.cluster.Cluster;
import dev.reknit.jdbc.AtomicDataSource;
import dev.reknit.runtime.durable.Backups;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.quorum.Quorum;
import dev.reknit.workflow.Workflows;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.SynchronousQueue;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;

/** Runs one command for each line of stdin, and prints its result. Objects are constructed on first use. */
public final class Console {
    /** The line that ends each result. */
    public static final String END = "--";

    /**
     * The database URL. It has no port, because fixtures record the URL; the driver finds the server in a service file.
     */
    public static final String DATABASE = "jdbc:postgresql://?service=fixture";

    private final Map<String, Object> objects = new HashMap<>();

    /** Keeps messages in the outbox until a command takes them. */
    private final BlockingQueue<String> mails = new SynchronousQueue<>();

    private Console() {}

    /** Exits with 0 at the end of the input, and with 1 after the first command that fails. */
    public static void main(String[] arguments) {
        Console console = new Console();
        try (BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                String[] words = line.split(" ", -1);
                System.out.println(console.run(words[0], Arrays.copyOfRange(words, 1, words.length)) + "\n" + END);
            }
        } catch (Exception | LinkageError e) {
            e.printStackTrace();
            System.exit(1);
        }
        System.exit(0);
    }

    private Object run(String command, String[] with) throws Exception {
        return switch (command) {
            case "state" ->
                shop() + "\naccounts " + accounts() + "\ntickets " + tickets().list();
            case "recovered" -> shop().isRecovered();
            case "stock" -> done(() -> shop().stock(Integer.parseInt(with[0])));
            case "order" -> done(() -> shop().order(line(with)));
            case "cancel" -> cancel(line(with));
            case "visit" -> done(shop()::visit);
            case "mail" -> mails.take();
            case "accounts" -> accounts();
            case "deposit" -> account(with[0]).deposit(Long.parseLong(with[1]));
            case "delete" -> done(() -> delete(with[0]));
            case "pay" -> Teller.pay(shop(), account(with[0]));
            case "reward" -> Teller.reward(account(with[0]), audit());
            case "audit" -> audit();
            case "ticket" -> tickets().issue();
            case "lock" ->
                Teller.locked(
                        () -> Stream.of(with).forEach(owner -> account(owner).deposit(1)));
            case "checkpoint" -> Checkpoints.checkpointAll();
            case "backup" -> Backups.now().number();
            case "connect" -> done(this::dataSource);
            case "book" -> Teller.book(account(with[0]), dataSource());
            case "halt-after-commit" -> done(database()::haltAfterCommit);
            case "login" -> sessions().logIn(with[0]);
            case "count" -> done(() -> countConcurrently(Integer.parseInt(with[0])));
            case "sessions" -> sessions().list();
            case "lead" -> done(() -> Cluster.of("default").lead(with[0]));
            case "get", "set" -> register(with);
            case "join" -> done(() -> directory().join(with[0]));
            case "leave" -> done(() -> Directory.leave(directory(), with[0]));
            case "directory" -> directory() + "\n" + Carts.list();
            case "fill" -> done(() -> Carts.fill(Integer.parseInt(with[0]), with[1]));
            case "remove" -> done(() -> Carts.remove(with[0]));
            case "carts" -> Carts.list();
            case "serve" -> done(() -> Workflows.serve(Orders.class));
            case "start" -> done(() -> Orders.start(with[0]));
            case "run" -> Orders.find(with[0]).state();
            case "result" -> String.valueOf(Orders.find(with[0]).await(Duration.ofMinutes(5)));
            case "serve-approvals" -> done(() -> Workflows.serve(Approvals.class));
            case "claim" -> done(() -> Approvals.start(with[0]));
            case "send" -> Approvals.send(with[0], with[1], with[2]);
            case "approval" -> String.valueOf(Approvals.find(with[0]).await(Duration.ofMinutes(5)));
            case "approval-state" -> Approvals.find(with[0]).state();
            case "title" -> Checkpoints.get(Catalog.class, with[0]).add(with[1]);
            case "catalogs" -> Catalog.list();
            case "serve-returns" -> done(() -> Workflows.serve(Returns.class));
            case "return" -> done(() -> Returns.start(with[0]));
            case "return-state" -> Returns.find(with[0]).state();
            case "return-activity" -> Returns.find(with[0]).progress().activity();
            case "retry-return" -> done(() -> Returns.find(with[0]).retry());
            case "close-return" -> Returns.close(with[0]);
            case "rank" -> Checkpoints.get(Ranking.class, with[0]).add(with[1]);
            case "serve-batches" -> done(() -> Workflows.serve(Batches.class));
            case "batch" -> done(Batches::start);
            case "batch-status" -> Batches.status();
            case "batch-result" -> String.valueOf(Batches.find().await(Duration.ofMinutes(5)));
            case "file-activity" -> Batches.activityOf(with[0]);
            case "approve" -> Workflows.send("file", with[0], "action", "approve");
            case "shelve" -> done(() -> Checkpoints.get(Shelf.class, with[0]).add(with[1]));
            case "shelf" -> Checkpoints.get(Shelf.class, with[0]).describe();
            case "serve-deliveries" -> done(() -> Workflows.serve(Deliveries.class));
            case "tour" -> done(() -> Deliveries.start(with[0]));
            case "depart" -> Workflows.send("tour", with[0], "depart", "delivered");
            case "retry-tour" -> done(() -> Deliveries.find("tour", with[0]).retry());
            case "sign" -> Workflows.send("stop", with[0], "signature", "signed");
            case "tour-result" ->
                String.valueOf(Deliveries.find("tour", with[0]).await(Duration.ofMinutes(5)));
            case "delivery-state" -> Deliveries.state(with[0], with[1]);
            case "serve-edits" -> done(() -> Workflows.serve(Edits.class));
            case "edit" -> Edits.send(with[0], with[1], Integer.parseInt(with[2]));
            case "starve" -> done(() -> Edits.starve(with[0]));
            case "index-status" -> Edits.status(with[0]);
            case "stockroom" -> Stockroom.run(with[0]);
            case "serve-faults" -> done(() -> Workflows.serve(Faults.class));
            case "fault" -> Faults.start(with[0]);
            case "fault-activity" -> Faults.find(with[0]).progress().activity();
            case "finish-fault" -> Faults.finish(with[0]);
            case "serve-invoices" -> done(() -> Workflows.serve(Invoices.class));
            case "invoices" -> Invoices.run(with[0], with[1], with[2], Arrays.copyOfRange(with, 3, with.length));
            case "roster" -> Roster.run(with[0]);
            case "reknit" -> commandLine(with);
            default -> throw new IllegalArgumentException("Unknown command: " + command);
        };
    }

    private static String done(Runnable task) {
        task.run();
        return "done";
    }

    private static Shop.Line line(String[] with) {
        return new Shop.Line(with[0], new BigDecimal(with[1]), LocalDate.of(2030, 1, 2));
    }

    private String cancel(Shop.Line line) {
        try {
            shop().orderAndFail(line);
            return "ordered";
        } catch (IllegalStateException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private List<Account> accounts() {
        return Checkpoints.keys(Account.class).stream().map(this::account).toList();
    }

    private void delete(String owner) {
        Checkpoints.release(account(owner));
        Checkpoints.delete(Account.class, owner);
    }

    /** Makes the given number of calls concurrently, so that they share entries of the Raft log. */
    private void countConcurrently(int calls) {
        Sessions sessions = sessions();
        Stream.generate(() -> CompletableFuture.runAsync(sessions::count, task -> new Thread(task).start()))
                .limit(calls)
                .toList()
                .forEach(CompletableFuture::join);
    }

    private static String register(String[] with) {
        try (Quorum quorum =
                Quorum.open(List.of(System.getProperty("reknit.locks.members").split(",", -1)))) {
            String value = quorum.get(with[0]);
            return with.length == 1
                    ? String.valueOf(value)
                    : String.valueOf(quorum.compareAndSet(with[0], value, with[1]));
        }
    }

    private static String commandLine(String[] arguments) {
        StringWriter output = new StringWriter();
        if (Reknit.run(new PrintWriter(output), new PrintWriter(output), arguments) != 0) {
            throw new IllegalStateException(output.toString());
        }
        return output.toString();
    }

    private Shop shop() {
        return once("shop", () -> new Shop(mails::put));
    }

    private Account account(String owner) {
        return once("account " + owner, () -> new Account(owner));
    }

    private Audit audit() {
        return once("audit", Audit::new);
    }

    private Directory directory() {
        return once("directory", Directory::new);
    }

    private Tickets tickets() {
        return once("tickets", Tickets::new);
    }

    private Sessions sessions() {
        return once("sessions", Sessions::new);
    }

    private Database database() {
        return once("database", Database::new);
    }

    private DataSource dataSource() {
        Database database = database();
        return once("data source", () -> AtomicDataSource.of(database));
    }

    @SuppressWarnings("unchecked")
    private <T> T once(String name, Supplier<T> constructor) {
        return (T) objects.computeIfAbsent(name, any -> constructor.get());
    }
}
