package com.acme;

import dev.reknit.StateCaptureException;
import dev.reknit.StateRestoreException;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.internal.UndoPoint;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.testkit.Rollbacks;
import java.nio.file.*;
import java.util.*;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.*;
import org.library.Ledger;

/** Runs the cases of classes that own their state, and prints a line for each. */
public class Owners {
    private static final ThreadLocal<Runnable> HIDDEN = new ThreadLocal<>();
    private static final Runnable DONE = () -> {};
    private static final Runnable FAIL = () -> {
        throw new IllegalStateException("declined");
    };

    public static void main(String[] args) throws Exception {
        switch (args[0]) {
            case "cases" -> {
                alone();
                hiddenWrites();
                withinCaller();
                aroundService();
                savepoints();
            }
            case "twin" -> System.out.println(twin(new Documents()));
            default -> durable();
        }
        Runtime.getRuntime().halt(0);
    }

    /** The twin is never copied, and gets only the changes of the calls that return. */
    private static String twin(Documents documents) {
        FileSystem twin = Documents.newFileSystem();
        Random random = new Random(Long.getLong("reknit.seed", 1));
        int failures = 0;
        Set<String> states = new HashSet<>();
        for (int call = 0; call < 2_000; call++) {
            long seed = random.nextLong();
            boolean fails = call % 3 == 2;
            if (fails) {
                failures += outcome(() -> documents.change(seed, 3, FAIL)).equals("declined") ? 1 : 0;
            } else {
                documents.change(seed, 6, DONE);
                Documents.change(twin, seed, 6);
            }
            String state = Documents.list(twin.getPath("/"));
            if (!state.equals(Documents.list(documents.root()))) {
                return "differs after call " + call;
            }
            states.add(state);
        }
        return failures + " failures, " + (states.size() > 1_000 ? "many" : "few") + " states";
    }

    private static void alone() {
        Documents asserted = new Documents();
        asserted.save("/a", "old", DONE);
        Rollbacks.assertRollsBack(() -> asserted.save("/a", "new", DONE));
        Documents.Derived derived = new Documents.Derived();
        print("subclass", () -> derived.saveTwo(FAIL), derived);

        Documents documents = new Documents();
        Path handle = documents.path("/a");
        print("handle passed back", () -> documents.saveTo(handle, "new", FAIL), documents);

        AtomicInteger attempts = new AtomicInteger();
        Runnable attempt =
                () -> documents.save("/" + attempts.incrementAndGet(), "x", attempts.get() < 3 ? FAIL : DONE);
        print("asynchronous retry", () -> new Uploader().upload(attempt).toCompletableFuture().join(), documents);
    }

    private static void hiddenWrites() {
        List<BiConsumer<Books, Runnable>> routes = List.of(
                Books::byThreadLocal, Books::byStaticField, Books::byCallback, Books::byAwaitedTask,
                Books::inCopiedArray);
        List<Integer> totals = new ArrayList<>();
        for (BiConsumer<Books, Runnable> each : routes) {
            Books books = new OwnedBooks();
            books.register();
            outcome(() -> each.accept(books, FAIL));
            totals.add(books.total());
        }
        System.out.println("hidden writes: " + totals);
        try {
            new Books().byStaticField(DONE);
        } catch (StateCaptureException question) {
            System.out.println("undeclared: " + question.getMessage().contains("Books.ledger"));
        }
    }

    private static void withinCaller() {
        inCaller("caller fails", documents -> documents.save("/a", "1", DONE));
        inCaller("after a getter", documents -> {
            documents.isOpen();
            documents.save("/a", "1", DONE);
            outcome(() -> documents.save("/b", "2", FAIL));
            documents.save("/a", "3", DONE);
        });
        inCaller("returned handle", documents -> Documents.write(documents.path("/a"), "1"));
        inCaller("only read", documents -> {
            documents.exists("/a");
            elsewhere(() -> documents.save("/b", "2", DONE));
        });
        inCaller("only a getter", documents -> {
            documents.isOpen();
            elsewhere(() -> documents.save("/b", "2", DONE));
        });
        inCaller("other thread first", documents -> {
            documents.isOpen();
            elsewhere(() -> documents.save("/b", "2", DONE));
            documents.save("/a", "1", DONE);
        });
        inCaller("child of a new node", documents -> {
            documents.save("/d/a", "1", DONE);
            elsewhere(() -> documents.save("/d/b", "2", DONE));
        });
        inCaller("child, after a getter", documents -> {
            documents.isOpen();
            documents.save("/d/a", "1", DONE);
            elsewhere(() -> documents.save("/d/b", "2", DONE));
        });
        inCaller("child, by a handle", documents -> {
            Documents.write(documents.path("/d/a"), "1");
            elsewhere(() -> documents.save("/d/b", "2", DONE));
        });
        inCaller("other thread fails", documents -> {
            documents.save("/a", "1", DONE);
            elsewhere(() -> outcome(() -> documents.save("/b", "2", FAIL)));
        });

        for (Runnable then : List.of(DONE, FAIL)) {
            Caller caller = new Caller();
            Documents documents = new Documents();
            Runnable counting = () -> elsewhere(caller::count);
            String outcome = outcome(() -> caller.run(() -> {
                outcome(() -> documents.save("/a", "1", () -> {
                    counting.run();
                    then.run();
                }));
                counting.run();
                FAIL.run();
            }));
            System.out.println("atomic of the caller: " + outcome + " " + caller.requests() + " " + list(documents));
        }

        Documents inner = new Documents();
        print("declared caller", () -> new OwningCaller().run(() -> inner.save("/a", "1", () -> {})), inner);
        print("declared caller fails", () -> new OwningCaller().run(() -> {
            inner.save("/b", "2", DONE);
            FAIL.run();
        }), inner);
    }

    private static void inCaller(String name, Consumer<Documents> body) {
        Documents documents = new Documents();
        print(name, () -> new Caller().run(() -> {
            body.accept(documents);
            FAIL.run();
        }), documents);
    }

    private static void aroundService() {
        for (String key : List.of("jam", "tea")) {
            for (boolean readsFirst : List.of(false, true)) {
                Stock stock = new Stock();
                Shop shop = new Shop(stock);
                Ledger.CURRENT.set(shop.ledger);
                String outcome = outcome(() -> shop.run(hidden(() -> {
                    Ledger.addToCurrent();
                    if (readsFirst) {
                        stock.toString();
                    }
                    stock.add("tea");
                    elsewhere(() -> {
                        stock.add(key);
                        stock.view();
                        shop.tally.views.incrementAndGet();
                    });
                    FAIL.run();
                })));
                System.out.println(
                        "service: " + outcome + " " + stock + " " + shop.tally.views + " " + shop.ledger.size());
            }
        }
    }

    private static void savepoints() {
        Documents own = new Documents();
        print("own savepoint", () -> own.atomically(() -> {
            Documents.write(own.root().resolve("a"), "1");
            undone(() -> Documents.write(own.root().resolve("b"), "2"));
        }), own);

        Documents called = new Documents();
        Caller caller = new Caller();
        print("savepoint of the caller", () -> caller.atomically(() -> {
            called.save("/a", "1", DONE);
            undone(() -> {
                called.isOpen();
                called.save("/b", "2", DONE);
                elsewhere(caller::count);
            });
        }), called);

        Documents outer = new Documents();
        Path file = outer.path("/b");
        print("savepoint of a callee", () -> outer.atomically(() -> caller.atomically(() -> undone(() -> {
            Documents.write(file, "2");
            elsewhere(caller::count);
        }))), outer);

        Documents inner = new Documents();
        print("savepoint within a caller", () -> caller.atomically(() -> inner.atomically(() -> undone(() -> {
            Documents.write(inner.root().resolve("b"), "2");
            elsewhere(caller::count);
        }))), inner);
        System.out.println("requests: " + caller.requests());
    }

    /** Runs code, and rolls back to a savepoint before it, as the JDBC module does. */
    private static void undone(Runnable body) {
        UndoPoint point = UndoLog.current().transaction().setUndoPoint();
        point.copyPartsInUse();
        body.run();
        if (!point.rollBack()) {
            throw new AssertionError("The rollback to the savepoint is incomplete");
        }
    }

    private static void durable() {
        DurableBooks books = System.getProperty("reknit.store.default.shared") == null
                ? new DurableBooks("books")
                : Checkpoints.get(DurableBooks.class, "books");
        int recovered = books.total();
        books.add(false);
        outcome(() -> books.add(true));
        outcome(() -> new Caller().atomically(() -> {
            books.add(false);
            FAIL.run();
        }));
        new Caller().atomically(() -> {
            books.add(false);
            undone(() -> books.add(false));
        });
        System.out.println(recovered + " " + books.total());
    }

    /** Hides the references of a body from the search for aliases, which would restore their objects whole. */
    private static Runnable hidden(Runnable body) {
        HIDDEN.set(body);
        return () -> HIDDEN.get().run();
    }

    private static void elsewhere(Runnable task) {
        CompletableFuture.runAsync(task, each -> new Thread(each).start()).join();
    }

    private static void print(String name, Runnable call, Documents documents) {
        System.out.println(name + ": " + outcome(call) + " " + list(documents));
    }

    private static String list(Documents documents) {
        return Documents.list(documents.root()).replaceAll(", /work/|/work/(, )?", "");
    }

    private static String outcome(Runnable call) {
        try {
            call.run();
            return "returned";
        } catch (IllegalStateException failure) {
            boolean isReported =
                    Arrays.stream(failure.getSuppressed()).anyMatch(each -> each instanceof StateRestoreException);
            return isReported ? "conflict" : failure.getMessage();
        }
    }
}
