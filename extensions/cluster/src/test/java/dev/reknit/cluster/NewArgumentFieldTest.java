package dev.reknit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.OutcomeUnknownException;
import dev.reknit.cluster.Charges.Signature;
import dev.reknit.cluster.internal.rpc.Request;
import dev.reknit.cluster.internal.rpc.RequestException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A rolling update that adds a coupon to an order. Only the follower c has the new release.
 *
 * <p>All members must take the effect that a call has in its caller's release: a charge of 100 with a coupon of 30 adds
 * 70 if c makes it, and otherwise 100. The tills are the instances of one object on the members a, b and c.
 */
@Tag("integration")
@Timeout(300)
class NewArgumentFieldTest {
    private static TestCluster cluster;

    private final List<Charges> tills = new ArrayList<>();

    @BeforeAll
    static void startAll(@TempDir Path folder) throws Exception {
        cluster = new TestCluster(folder, TestMember.members("a", "b", "c"), each -> {
                    if (!each.toString().equals("c")) {
                        each.edit("Order", "Older", "Older", "Order");
                    }
                })
                .startAll();
    }

    @AfterAll
    static void endAll() {
        cluster.close();
    }

    @BeforeEach
    void createTills() throws Exception {
        cluster.member("a").lead();
        String key = UUID.randomUUID().toString();
        for (String each : TestCluster.NAMES) {
            tills.add(cluster.member(each).make(Charges.class, "Till$Client", key));
        }
        tills.get(0).charge(Signature.VOID, 0, 0);
        assertTotal(0);
    }

    private void assertTotal(int cents) {
        assertThat(tills).allSatisfy(each -> assertThat(each.total()).isEqualTo(cents));
    }

    @ParameterizedTest
    @EnumSource
    void everySignature_hasTheNewEffect_alsoAmongCallsOfOldMembers(Signature signature) {
        tills.get(2).charge(signature, 100, 30);
        assertTotal(70);

        tills.stream()
                .map(each -> Waiting.beside(() -> {
                    for (int i = 0; i < 5; i++) {
                        each.charge(signature, 100, 30);
                    }
                }))
                .toList()
                .forEach(CompletableFuture::join);

        assertTotal(70 + 5 * (100 + 100 + 70));
    }

    @Test
    void slowCaller_isNotOvertakenByAnOldMember() throws Exception {
        AtomicLong asked = cluster.member("c").count(Request.DECIDES);

        chargeWhileBusyUntil(() -> asked.get() >= 3).join();

        assertTotal(70);
    }

    @Test
    void unreachableCaller_doesNotBlockTheObject_andGetsAnException() throws Exception {
        AtomicBoolean isCutOff = new AtomicBoolean(true);
        cluster.member("c").before(Request.DECIDES, () -> {
            if (isCutOff.get()) {
                throw RequestException.retryable("unreachable");
            }
        });

        CompletableFuture<Void> call = chargeWhileBusyUntil(() -> tills.get(0).total() > 0);
        isCutOff.set(false);

        assertThatThrownBy(call::join).hasCauseInstanceOf(OutcomeUnknownException.class);
        assertTotal(100);
    }

    /** Calls the new member while a read keeps it from executing the call. */
    private CompletableFuture<Void> chargeWhileBusyUntil(Callable<Boolean> condition) throws Exception {
        CompletableFuture<Boolean> locked = new CompletableFuture<>();
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        var unused = Waiting.beside(() -> tills.get(2).total(() -> {
            locked.complete(true);
            released.join();
        }));
        locked.join();
        try {
            CompletableFuture<Void> call = Waiting.beside(() -> tills.get(2).charge(Signature.VOID, 100, 30));
            Waiting.until(condition);
            return call;
        } finally {
            released.complete(true);
        }
    }
}
