package dev.reknit.jdbc.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.jdbc.Instance;
import dev.reknit.jdbc.TestDatabase;
import dev.reknit.jdbc.Wallet;
import dev.reknit.runtime.durable.Outbox;
import dev.reknit.runtime.event.StoreCode;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.jdbc.core.JdbcTemplate;

/** The outbox of a shared object delivers its messages in order, whichever of two processes sends or delivers them. */
@Timeout(120)
@Tag("integration")
public class SharedOutboxTest {
    private static final Outbox.Handler<String> DOWN = message -> {
        throw new IOException("down");
    };

    private final DataSource database = newDatabase();
    private final JdbcTemplate sql = new JdbcTemplate(database);
    private final SharedNode one = new SharedNode(database);
    private final SharedNode other = new SharedNode(database);
    private final List<String> delivered = new CopyOnWriteArrayList<>();

    protected DataSource newDatabase() {
        return TestDatabase.emptyInMemory();
    }

    @AfterEach
    void close() {
        one.close();
        other.close();
    }

    private long count(String rows) {
        return sql.queryForObject("select count(*) from " + rows, Long.class);
    }

    @Test
    void messagesOfBothProcesses_areDeliveredOnceAndInOrder() {
        one.deliveringTo(delivered::add);
        other.deliveringTo(delivered::add);
        List<String> sent = IntStream.range(0, 30).mapToObj(String::valueOf).toList();
        sent.forEach(
                each -> (each.hashCode() % 2 == 0 ? one : other).mailbox("ann").send(each));
        Instance.await(() -> count("reknit_outbox") == 0);
        assertThat(delivered).isEqualTo(sent);
        assertThat(one.mailbox("ann").pending()).isZero();
        assertThat(one.warnings()).isEmpty();
        assertThat(other.warnings()).isEmpty();
    }

    @Test
    void requests_doNotShortenTheBackoff() {
        AtomicInteger attempts = new AtomicInteger();
        for (SharedNode each : List.of(one, other)) {
            each.pause().deliveringTo(message -> {
                attempts.incrementAndGet();
                throw new IOException("down");
            });
        }
        one.mailbox("limited").send("first");
        Instance.await(() -> count("reknit_outbox where failures = 1 and claim = ''") == 1);
        sql.update("update reknit_outbox set due = due + 3600000"); // However slow this machine is.
        other.resume();
        for (int i = 0; i < 10; i++) {
            SharedNode node = i % 2 == 0 ? other : one;
            assertThat(node.mailbox("limited").pending()).isEqualTo(i + 1);
            node.mailbox("limited").send("later");
        }
        assertThat(attempts).hasValue(1);
        assertThat(other.mailbox("limited").deadLetters()).isEmpty();

        sql.update("update reknit_outbox set due = 0");
        Instance.await(() -> other.mailbox("limited").deadLetters().contains("first"));
        assertThat(other.events.withCode(StoreCode.OUTBOX_DEAD_LETTER)).hasSizeLessThan(attempts.get());
        assertThat(one.mailbox("limited").deadLetters()).startsWith("first");
    }

    @Test
    void slowReceiver_blocksNoCall_andGetsNoMessageTwice() {
        CompletableFuture<Boolean> mayReturn = new CompletableFuture<>();
        for (SharedNode each : List.of(one, other)) {
            each.deliveringTo(message -> {
                delivered.add(message);
                mayReturn.join();
            });
        }
        one.mailbox("ann").send("first");
        Instance.await(() -> !delivered.isEmpty());
        other.mailbox("ann").send("second");
        one.mailbox("ann").send("third");
        assertThat(other.mailbox("ann").pending()).isEqualTo(3);
        assertThat(delivered).containsExactly("first");
        mayReturn.complete(true);
        Instance.await(() -> other.mailbox("ann").pending() == 0);
        assertThat(delivered).containsExactly("first", "second", "third");
    }

    @Test
    void messageThatOneProcessCannotDeliver_isDeliveredByAnother() {
        one.pause().deliveringTo(DOWN).mailbox("ann").send("first");
        other.deliveringTo(delivered::add);
        Instance.await(() -> count("reknit_outbox") == 0);
        assertThat(delivered).containsExactly("first");
    }

    @Test
    void deliveryThatOutlastsItsClaim_removesNoLaterMessage() throws Exception {
        CompletableFuture<Thread> delivering = new CompletableFuture<>();
        CompletableFuture<Boolean> mayReturn = new CompletableFuture<>();
        Wallet.Sender here = one.deliveringTo(message -> {
                    if (!delivering.complete(Thread.currentThread())) {
                        throw new IOException("down");
                    }
                    mayReturn.join();
                })
                .mailbox("ann");
        here.send("first");
        here.send("second");
        Thread late = delivering.join();
        one.expire();
        Wallet.Sender there = other.deliveringTo(message -> {
                    if (!message.equals("first")) {
                        throw new IOException("down");
                    }
                })
                .mailbox("ann");
        Instance.await(() -> there.pending() == 1);
        mayReturn.complete(true);
        late.join();
        assertThat(here.pending()).isEqualTo(1);
    }

    @Test
    void messageOfAFailedCall_isNotListed() {
        Wallet.Sender sender = one.deliveringTo(delivered::add).mailbox("ann");
        assertThatThrownBy(() -> one.get("bob").atomically(() -> {
                    sender.send("first");
                    throw new ArithmeticException();
                }))
                .isInstanceOf(ArithmeticException.class);
        assertThat(count("reknit_outbox")).isZero();
        sender.send("second");
        Instance.await(() -> count("reknit_outbox") == 0);
        assertThat(delivered).containsExactly("second");
    }

    @Test
    void messagesThatAnOwnerHasLeft_areDeliveredByAnother() {
        Wallet.Sender owned = one.pause().constructMailbox("ann", DOWN);
        owned.send("first");
        one.expire();
        other.deliveringTo(delivered::add);
        Instance.await(() -> delivered.contains("first") && count("reknit_outbox") == 0);
        assertThat(count("reknit_object where outbox")).isZero();
        assertThat(other.mailbox("ann").pending()).isZero();
    }

    @Test
    void outboxThatWasListedUnderAFormerName_isDelivered() {
        one.pause().deliveringTo(DOWN).mailbox("ann").send("first");
        Instance.await(() -> count("reknit_outbox where failures = 1") == 1);
        sql.update("update reknit_outbox set outbox = 'former', due = 0");
        other.deliveringTo(delivered::add);
        Instance.await(() -> count("reknit_outbox") == 0);
        assertThat(delivered).containsExactly("first");
    }
}
