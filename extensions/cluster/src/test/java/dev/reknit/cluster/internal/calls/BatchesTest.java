package dev.reknit.cluster.internal.calls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.reknit.cluster.internal.protocol.Answer;
import dev.reknit.cluster.internal.protocol.Command;
import dev.reknit.cluster.internal.protocol.Messages;
import dev.reknit.cluster.internal.protocol.Peer;
import dev.reknit.cluster.internal.protocol.Protocol;
import dev.reknit.cluster.internal.protocol.Report;
import dev.reknit.cluster.internal.protocol.Wire;
import dev.reknit.cluster.internal.raft.RatisSettings;
import dev.reknit.cluster.internal.rpc.Futures;
import dev.reknit.cluster.internal.rpc.RequestException;
import dev.reknit.runtime.store.MemberStatus.Role;
import dev.reknit.runtime.store.SharedStore.Member;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Once {@code Batches.BUSY} log entries are in flight, further calls wait, and then share an entry. Each test starts in
 * that state. The leaders answer only when the test allows it.
 */
class BatchesTest {
    private static final Peer LEADER = new Peer("a", "here:1");
    private static final Peer NEXT = new Peer("b", "there:1");

    private final List<Sent> sent = new ArrayList<>();
    private long nanos;
    private final Batches batches = new Batches(
            (leader, entry) -> {
                Sent one = new Sent(leader, entry, new CompletableFuture<>());
                sent.add(one);
                return one.answer;
            },
            () -> nanos);

    /** The oldest of the entries that are in flight when a test begins. */
    private Sent first;

    private record Sent(Peer leader, byte[] entry, CompletableFuture<byte[]> answer) {
        List<Long> numbers() {
            Command command = Command.read(entry);
            List<Command.Call> calls = command instanceof Command.Batch batch
                    ? batch.commands().stream().map(Command.Call.class::cast).toList()
                    : List.of((Command.Call) command);
            return calls.stream().map(Command.Call::number).toList();
        }

        void answer(long index, byte[] result) {
            answer.complete(new Answer(index, result).bytes());
        }
    }

    @BeforeEach
    void sendAsManyAsNeedNotWait() {
        IntStream.range(0, Batches.BUSY).forEach(each -> append(LEADER, 0));
        assertThat(sent).hasSize(Batches.BUSY).allMatch(each -> each.entry[0] == 1);
        first = sent.get(0);
        sent.clear();
    }

    private CompletableFuture<Answer> append(Peer leader, long number) {
        return batches.append(
                leader,
                new Command.Call(
                        Command.Call.NO_TOKENS, UUID.randomUUID(), number, 1, new Member("Text", null), new byte[1]));
    }

    @Test
    void callsThatWait_shareTheNextEntry_andEachHasItsAnswer() {
        List<CompletableFuture<Answer>> answers = List.of(append(LEADER, 1), append(LEADER, 2), append(LEADER, 3));
        assertThat(sent).isEmpty();
        first.answer(6, Wire.NOTHING);
        assertThat(sent).extracting(Sent::numbers).containsExactly(List.of(1L, 2L, 3L));
        sent.get(0).answer(7, Answer.joined(List.of("x".getBytes(), new byte[2 << 20], "z".getBytes())));
        assertThat(answers)
                .extracting(each -> each.join().index() + new String(each.join().result()))
                .containsExactly("7x", "7", "7z");
    }

    @Test
    void entryThatFails_failsItsCalls_andNoOthers() {
        List<CompletableFuture<Answer>> failing = List.of(append(LEADER, 1), append(LEADER, 2));
        first.answer(6, Wire.NOTHING);
        CompletableFuture<Answer> later = append(LEADER, 3);
        sent.get(0).answer.completeExceptionally(RequestException.retryable("it does not lead"));
        for (CompletableFuture<Answer> each : failing) {
            assertThatThrownBy(() -> Futures.join(each))
                    .isInstanceOfSatisfying(
                            RequestException.class,
                            no -> assertThat(no.mayHaveSucceeded()).isFalse());
        }
        assertThat(later).isNotDone();
        assertThat(sent.get(1).numbers()).containsExactly(3L);
    }

    @Test
    void silentLeader_delaysNoCallForLong() {
        append(NEXT, 1);
        nanos += Batches.OVERDUE_NANOS - 1;
        batches.sendReady();
        assertThat(sent).isEmpty();
        nanos++;
        batches.sendReady();
        assertThat(sent).extracting(Sent::leader).containsExactly(NEXT);
    }

    @Test
    void callsForAnotherLeader_haveAnotherEntry() {
        append(LEADER, 1);
        append(NEXT, 2);
        append(NEXT, 3);
        first.answer(6, Wire.NOTHING);
        sent.get(0).answer(7, Wire.NOTHING);
        assertThat(sent).extracting(each -> each.leader.name() + each.numbers()).containsExactly("a[1]", "b[2, 3]");
    }

    @Test
    void batch_isNeverTooLongForTheLog() {
        IntStream.rangeClosed(0, Batches.MAX_CALLS).forEach(each -> append(LEADER, each));
        first.answer(6, Wire.NOTHING);
        assertThat(sent.get(0).numbers()).hasSize(Batches.MAX_CALLS);
        assertThat(Batches.MAX_CALLS * (Batches.MAX_CALL_BYTES + Integer.BYTES))
                .isLessThan(RatisSettings.MAX_BYTES - 1024);
    }

    @Test
    void shorterReportOrUnknownRequest_isRejectedWithTheAdviceToUpdateThatMember() {
        Report today = new Report(
                LEADER, Role.LEADER, 1, 10, 0, false, "", "", List.of(NEXT), 5, Protocol.NEWEST, 0, false, List.of());
        byte[] bytes = Wire.bytes(today::write);
        assertThat(Wire.read(bytes, Report::read)).isEqualTo(today);
        assertThat(today.place()).isEqualTo(15);

        byte[] withoutListeners = Arrays.copyOf(bytes, bytes.length - Integer.BYTES);
        Throwable shorter = catchThrowable(() -> Wire.read(withoutListeners, Report::read));
        assertThat(RequestException.of(shorter).why()).contains(Messages.TOO_OLD);

        RequestException unknown = RequestException.of(Status.UNIMPLEMENTED.asException());
        assertThat(unknown.why()).isEqualTo(Messages.TOO_OLD);
        assertThat(unknown.mayHaveSucceeded()).isFalse();
    }
}
