package dev.reknit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.OutcomeUnknownException;
import dev.reknit.cluster.Charges.Signature;
import dev.reknit.cluster.internal.rpc.Request;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntBinaryOperator;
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
 * A rolling update that adds a quantity to an order. Only the follower c still has the old release.
 *
 * <p>All members must take the effect that a call has in its caller's release. The old release ignores the quantity.
 * The tills are the instances of one object on the members a, b and c.
 */
@Tag("integration")
@Timeout(300)
class MissingArgumentFieldTest {
    private static TestCluster cluster;

    private final List<Charges> tills = new ArrayList<>();

    @BeforeAll
    static void startAll(@TempDir Path folder) throws Exception {
        cluster = new TestCluster(folder, TestMember.members("a", "b", "c"), each -> {
                    if (each.toString().equals("c")) {
                        each.edit("Order", "Older", "Older", "Order");
                        each.edit("FormTill$NewItem", "FormTill$OldItem", "OldItem", "NewItem");
                    } else {
                        each.edit("Order", "Newer", "Newer", "Order");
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
        if (cluster.member("c") == null) {
            cluster.start("c");
            cluster.awaitAll();
        }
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
    void everySignature_hasTheEffectOfItsCallersRelease(Signature signature) {
        tills.get(2).charge(signature, 100, 1);
        assertTotal(100);

        tills.stream()
                .map(each -> Waiting.beside(() -> each.charge(signature, 100, 3)))
                .toList()
                .forEach(CompletableFuture::join);

        assertTotal(100 + 300 + 300 + 100);
    }

    @Test
    void argumentWithASerializedForm_hasTheEffectOfItsCallersRelease() throws Exception {
        IntBinaryOperator updated = cluster.member("a").make(IntBinaryOperator.class, "FormTill$Client", "one");
        IntBinaryOperator old = cluster.member("c").make(IntBinaryOperator.class, "FormTill$Client", "one");

        assertThat(updated.applyAsInt(100, 3)).isEqualTo(300);
        assertThat(old.applyAsInt(100, 1)).isEqualTo(400);
        assertThat(updated.applyAsInt(100, 3)).isEqualTo(700);
    }

    @Test
    void undecidedCall_getsAnOutcome_whenTheLastOldMemberStops() throws Exception {
        Charges old = tills.remove(2);
        AtomicLong asked = cluster.member("c").count(Request.DECIDES);
        CompletableFuture<Boolean> locked = new CompletableFuture<>();
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        // A read keeps the old member from executing its call.
        var unused = Waiting.beside(() -> old.total(() -> {
            locked.complete(true);
            released.join();
        }));
        locked.join();
        CompletableFuture<Void> call = Waiting.beside(() -> old.charge(Signature.VOID, 100, 1));
        try {
            Waiting.until(() -> asked.get() > 0 || call.isDone());
            cluster.end("c");
            tills.get(0).charge(Signature.VOID, 10, 3);
        } finally {
            released.complete(true);
        }

        assertTotal(30);
        assertThat(call.handle((returned, failure) -> failure).join())
                .hasCauseInstanceOf(OutcomeUnknownException.class);
    }
}
