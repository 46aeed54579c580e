package dev.reknit.cluster.internal.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.cluster.internal.protocol.Command;
import dev.reknit.cluster.internal.protocol.Protocol;
import dev.reknit.cluster.internal.protocol.RecordedOutcome;
import dev.reknit.cluster.internal.protocol.Wire;
import dev.reknit.runtime.store.ReplicatedStore.Outcome;
import dev.reknit.runtime.store.ReplicatedStore.Replica;
import dev.reknit.runtime.store.ReplicatedStore.Trial;
import dev.reknit.runtime.store.SharedStore.Member;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/**
 * The state machine applies log entries, without a cluster. Its object is a string to which each call appends one
 * character. The call {@code '!'} cannot be executed, and the entry at index 99 is configured to be skipped.
 */
class ReplicatedStateTest {
    private static final Member OBJECT = new Member("Text", null);
    private static final UUID PROCESS = UUID.randomUUID();

    /** The number of each call that was reported to the listener, with its result or the class of its exception. */
    private final List<String> told = new ArrayList<>();

    private final ReplicatedState state = state();

    private ReplicatedState state() {
        return new ReplicatedState(
                (call, outcome, replica) -> {
                    told.add(call.number() + " "
                            + (outcome.failure() == null
                                    ? outcome.result()
                                    : outcome.failure().getClass().getSimpleName()));
                    return false;
                },
                Set.of(99L));
    }

    /** A string that calls append to. */
    private static class Text implements Replica {
        final StringBuilder text = new StringBuilder();
        private final List<Long> times = new ArrayList<>();

        @Override
        public Member member() {
            return OBJECT;
        }

        @Override
        public Outcome make(byte[] call, long millis) {
            if (call[0] == '!') {
                throw new IllegalStateException("unheard of");
            }
            times.add(millis);
            return new Outcome(text.append((char) call[0]).toString(), null);
        }

        @Override
        public List<String> formerNames() {
            return List.of();
        }

        @Override
        public boolean isSpoiled() {
            return false;
        }

        @Override
        public void exclusively(Runnable task) {
            task.run();
        }

        @Override
        public boolean isDue(long calls, long nanos) {
            return calls >= 2;
        }

        @Override
        public byte[] save() {
            return text.toString().getBytes();
        }

        @Override
        public void load(byte[] saved) {
            text.setLength(0);
            text.append(new String(saved));
        }

        @Override
        public byte[] encode(Object result) {
            return result.toString().getBytes();
        }

        @Override
        public Object decode(byte[] result) {
            return new String(result);
        }
    }

    /**
     * Creates the object with an initial text, and returns its instance. The text is sent in two chunks, out of order,
     * and a competing creation between them must have no effect.
     */
    private Text found(ReplicatedState in, String text) {
        Text first = new Text();
        in.join(first);
        UUID founding = UUID.randomUUID();
        in.apply(
                0,
                new Command.Found(
                        false, OBJECT, founding, 1, 2, text.substring(1).getBytes()),
                false);
        in.apply(0, new Command.Found(false, OBJECT, UUID.randomUUID(), 1, 2, "late".getBytes()), false);
        assertThat(in.find(OBJECT)).isNull();
        in.apply(
                0,
                new Command.Found(
                        false, OBJECT, founding, 0, 2, text.substring(0, 1).getBytes()),
                false);
        return first;
    }

    /** Applies a call whose number is also its log index, and returns its result; "-" if it has none. */
    private static String call(ReplicatedState in, long number, char what, long millis, long... tokens) {
        Command call = of(number, what, millis, tokens);
        byte[] answer = in.apply(number, Command.read(call.encoded()), true).result();
        return answer.length == 0 ? "-" : new String(answer);
    }

    @Test
    void callThatIsSentTwice_isAppliedOnce() {
        Text text = found(state, "ab");
        assertThat(call(state, 2, 'c', 5)).isEqualTo("abc");
        assertThat(call(state, 1, 'd', 5)).isEqualTo("abcd");
        assertThat(call(state, 2, 'c', 5)).isEqualTo("-");
        assertThat(call(state, 1, 'd', 5)).isEqualTo("-");
        assertThat(text.text).hasToString("abcd");
    }

    private static Command.Call of(long number, char what, long millis, long... tokens) {
        return new Command.Call(tokens, PROCESS, number, millis, OBJECT, new byte[] {(byte) what});
    }

    private static List<String> batch(ReplicatedState in, long index, Command.Call... calls) {
        Command batch = Command.read(new Command.Batch(List.of(calls)).encoded());
        return in.apply(index, batch, true).split(calls.length).stream()
                .map(each -> each.result().length == 0 ? "-" : new String(each.result()))
                .toList();
    }

    @Test
    void callsOfABatch_haveTheirOwnNumberTimeAndLocks() {
        Text text = found(state, "ab");
        state.apply(1, new Command.Take("lock", PROCESS, "a", 1, 0, 1, 0), false);
        call(state, 2, 'c', 5);
        assertThat(batch(state, 3, of(3, 'd', 7, 2), of(2, 'c', 5), of(4, 'x', 7, 1), of(5, 'e', 9), of(5, 'e', 9)))
                .containsExactly("abcd", "-", "-", "abcde", "-");
        assertThat(text.times).containsExactly(5L, 7L, 9L);
        assertThat(told).containsExactly("2 abc", "3 abcd", "4 StoreException", "5 abcde");
    }

    @Test
    void callOfABatch_isSkippedOrAbandonedIndividually_alsoAfterASnapshot() throws IOException {
        found(state, "ab");
        batch(state, 10, of(1, 'c', 1), of(2, '!', 1), of(3, 'd', 1));
        assertThat(state.find(OBJECT).stuck().index()).isEqualTo(11);
        assertThat(state.place(10)).isEqualTo(12);
        ReplicatedState restarted = copy(state);
        Text text = new Text();
        restarted.join(text);
        restarted.apply(11, new Command.Skip(11), false);
        restarted.apply(12, new Command.Skip(11), false);
        batch(restarted, 96, of(4, 'e', 1), of(5, 'x', 1), of(6, 'f', 1));
        assertThat(text.text).hasToString("abcdef");
    }

    @Test
    void snapshot_usesThePreviousFormatUntilThereIsABatch() {
        found(state, "ab");
        call(state, 1, 'c', 1);
        assertThat(Wire.bytes(state::write)).startsWith(0, 0, 0, 2);
        batch(state, 2, of(2, 'd', 1), of(3, 'e', 1));
        assertThat(Wire.bytes(state::write)).startsWith(0, 0, 0, 3);
    }

    @Test
    void upgrade_survivesInASnapshotThatOlderMembersReject() throws IOException {
        assertThat(copy(state).protocol()).isEqualTo(Protocol.INITIAL);
        state.apply(1, Command.read(new Command.Upgrade(Protocol.UUID_SECRETS).encoded()), false);
        assertThat(Wire.bytes(state::write)).startsWith(0, 0, 0, 4);
        assertThat(copy(state).protocol()).isEqualTo(Protocol.UUID_SECRETS);
    }

    @Test
    void upgradeToAnUnknownProtocol_isRejected() {
        assertThatThrownBy(() -> Command.read(new Command.Upgrade(99).encoded()))
                .isInstanceOf(UnsupportedOperationException.class)
                .hasMessageContaining("99");
    }

    @Test
    void removalThatIsSentTwice_sparesTheSuccessor() throws IOException {
        state.apply(0, new Command.Upgrade(Protocol.REMOVAL), false);
        state.leave(found(state, "ab"));
        Command remove = Command.read(new Command.Remove(PROCESS, 1, true, List.of(OBJECT)).encoded());
        state.apply(1, remove, false);
        call(state, 2, 'x', 1);
        assertThat(told).containsExactly("2 ObjectRemoved");
        ReplicatedState restarted = copy(state);
        found(restarted, "cd");
        restarted.apply(3, remove, false);
        assertThat(call(restarted, 4, 'e', 1)).isEqualTo("cde");
        assertThat(restarted.erasedAt()).isEqualTo(1);
        assertThat(copy(restarted).find(OBJECT).isOriginal()).isFalse();
    }

    @Test
    void replayedCall_givesNoPrecedenceInAComparison() {
        found(state, "ab");
        state.apply(1, of(1, 'c', 1), false);
        assertThat(state.find(OBJECT).view().executed()).isFalse();
        state.apply(2, of(2, 'd', System.currentTimeMillis()), false);
        assertThat(state.find(OBJECT).view().executed()).isTrue();
    }

    @Test
    void time_neverGoesBack() {
        Text text = found(state, "ab");
        call(state, 1, 'c', 7);
        call(state, 2, 'd', 5);
        call(state, 3, 'e', 9);
        assertThat(text.times).containsExactly(7L, 7L, 9L);
    }

    @Test
    void objectThatNobodyHasConstructed_getsItsCallsLater() throws IOException {
        Text first = found(state, "ab");
        state.leave(first);
        assertThat(call(state, 1, 'c', 1)).isEqualTo("-");
        ReplicatedState other = copy(state);
        assertThat(call(other, 1, 'c', 1)).isEqualTo("-");
        Text again = new Text();
        other.join(again);
        assertThat(again.text).hasToString("abc");
        assertThat(call(other, 2, 'd', 1)).isEqualTo("abcd");
        assertThatThrownBy(() -> other.join(new Text())).hasMessageContaining("in this program already");
    }

    /** Returns the state of another member that has installed a snapshot. */
    private ReplicatedState copy(ReplicatedState of) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        of.write(new DataOutputStream(bytes));
        ReplicatedState copy = state();
        copy.read(new DataInputStream(new ByteArrayInputStream(bytes.toByteArray())));
        return copy;
    }

    @Test
    void snapshot_replacesTheStateOfObjects() throws IOException {
        found(state, "ab");
        call(state, 1, 'c', 1);
        ReplicatedState behind = state();
        Text text = found(behind, "ab");
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        state.write(new DataOutputStream(bytes));
        behind.read(new DataInputStream(new ByteArrayInputStream(bytes.toByteArray())));
        assertThat(text.text).hasToString("abc");
        assertThat(call(behind, 1, 'c', 1)).isEqualTo("-");
    }

    @Test
    void callThatThisVersionCannotExecute_waitsForTheNextVersion() throws IOException {
        Text old = found(state, "ab");
        call(state, 1, 'c', 1);
        assertThat(call(state, 2, '!', 1)).isEqualTo("-");
        assertThat(call(state, 3, 'd', 1)).isEqualTo("-");
        assertThat(old.text).hasToString("abc");
        assertThat(state.find(OBJECT).stuck().why()).hasMessage("unheard of");
        assertThat(told).containsExactly("1 abc", "2 OutcomeUnknownException", "3 OutcomeUnknownException");
        ReplicatedState updated = copy(state);
        Text next = new Text() {
            @Override
            public Outcome make(byte[] call, long millis) {
                return super.make(call[0] == '!' ? new byte[] {'x'} : call, millis);
            }
        };
        updated.join(next);
        assertThat(next.text).hasToString("abcxd");
        assertThat(updated.find(OBJECT).stuck()).isNull();
    }

    @Test
    void skippedCalls_areNotApplied() throws IOException {
        found(state, "ab");
        call(state, 1, '!', 1);
        call(state, 2, 'c', 1);
        call(state, 99, 'x', 1);
        ReplicatedState restarted = copy(state);
        Text text = new Text();
        restarted.join(text);
        restarted.apply(100, new Command.Skip(1), false);
        assertThat(text.text).hasToString("abc");
    }

    @Test
    void callOfAFencedLockHolder_isNotApplied() throws IOException {
        found(state, "ab");
        state.apply(1, new Command.Take("lock", PROCESS, "a", 1, 0, 1_000, 0), false);
        state.apply(2, new Command.Hold("lock", 1_001, true), false);
        state.apply(3, new Command.Take("lock", PROCESS, "has missed the renewal", 1, 1, 5, 0), false);
        assertThat(call(state, 4, 'c', 1, 1_001)).isEqualTo("abc");
        state.apply(5, new Command.Take("lock", PROCESS, "b", 1, 2, 5, 0), false);
        assertThat(call(state, 6, 'x', 1, 1_001)).isEqualTo("-");
        assertThat(call(state, 7, 'd', 1, copy(state).leases().find("lock").token()))
                .isEqualTo("abcd");
        assertThat(told).contains("6 StoreException");
    }

    @Test
    void snapshot_isDueAtTheIntervalOfTheClass() throws IOException {
        found(state, "ab");
        call(state, 1, 'c', 1);
        assertThat(state.isSnapshotDue()).isFalse();
        call(state, 2, 'd', 1);
        assertThat(state.isSnapshotDue()).isTrue();
        copy(state);
        assertThat(state.isSnapshotDue()).isFalse();
    }

    @Test
    void snapshotOfTheFirstVersion_isRead() throws IOException {
        String hex =
                "00000001 0000000000000007 00000000 00000001 000454657874 00 000000026162 00000001 0000000000000007 0000000163 00000000";
        state.read(new DataInputStream(new ByteArrayInputStream(HexFormat.of().parseHex(hex.replace(" ", "")))));
        Text text = new Text();
        state.join(text);
        assertThat(text.text).hasToString("abc");
    }

    /** Appends the character of a call, shifted by a setting. Its fingerprint is the text. */
    private static final class Shifted extends Text {
        private final int shift;

        Shifted(int shift) {
            this.shift = shift;
        }

        @Override
        public boolean tentatively(Predicate<Trial> task) {
            int length = text.length();
            boolean commits = task.test(new Trial() {
                @Override
                public Outcome make(byte[] call, long millis) {
                    return Shifted.this.make(new byte[] {(byte) (call[0] + shift)}, millis);
                }

                @Override
                public byte[] save() {
                    return Shifted.this.save();
                }

                @Override
                public byte[] fingerprint() {
                    return save();
                }

                @Override
                public boolean matches(byte[] fingerprint) {
                    return Arrays.equals(save(), fingerprint);
                }
            });
            text.setLength(commits ? text.length() : length);
            return commits;
        }
    }

    /**
     * Returns the entry that records the outcome of the call at a log position, optionally with the resulting state.
     */
    private static Command decision(long place, String text, boolean withState) {
        RecordedOutcome outcome =
                new RecordedOutcome(place, place, text.getBytes(), withState ? text.getBytes() : Wire.NOTHING);
        return Command.read(
                new Command.Decide(OBJECT, outcome, List.of(new Command.Decide.Result(place, false, text.getBytes())))
                        .encoded());
    }

    /** Returns a restarted member whose log has the call {@code c} and its decision. */
    private ReplicatedState restartedAfterACall(boolean withState) throws IOException {
        state.apply(0, new Command.Upgrade(Protocol.OUTCOMES), false);
        state.leave(found(state, "ab"));
        call(state, 1, 'c', 1);
        state.apply(2, decision(1, "abc", withState), false);
        state.apply(3, decision(1, "late", true), false);
        return copy(state);
    }

    @Test
    void replayWithAnotherSetting_takesTheRecordedState() throws IOException {
        Text updated = new Shifted(1);
        restartedAfterACall(true).join(updated);
        assertThat(updated.text).hasToString("abc");
    }

    @Test
    void replayWithAnotherSetting_haltsWithoutAState_untilTheFormerSettingReproducesIt() throws IOException {
        ReplicatedState restarted = restartedAfterACall(false);
        Text updated = new Shifted(1);
        restarted.join(updated);
        assertThat(updated.text).hasToString("ab");
        assertThat(restarted.find(OBJECT).isBehind(1)).isTrue();
        assertThat(restarted.problems(-1)).singleElement().asString().contains("skip 1");

        restarted.leave(updated);
        Text former = new Shifted(0);
        restarted.join(former);
        assertThat(former.text).hasToString("abc");
        assertThat(restarted.problems(-1)).isEmpty();
    }

    @Test
    void skipOfAnOutcomeThatNobodyReproduces_decidesTheCallAgain() throws IOException {
        ReplicatedState restarted = restartedAfterACall(false);
        Text updated = new Shifted(1);
        restarted.join(updated);

        restarted.apply(4, new Command.Skip(1), false);
        assertThat(restarted.find(OBJECT).decisions().undecidedFrom()).isEqualTo(1);
        restarted.apply(5, decision(1, "abd", false), false);

        assertThat(updated.text).hasToString("abd");
    }

    @Test
    void answeredCaller_findsItsCallDecided_soThatItsNextReadWaitsForIt() {
        AtomicReference<ObjectState> object = new AtomicReference<>();
        List<Long> undecidedWhenAnswered = new ArrayList<>();
        ReplicatedState member = new ReplicatedState(
                new StateListener() {
                    @Override
                    public boolean made(Command.Call call, Outcome outcome, Replica replica) {
                        return false;
                    }

                    @Override
                    public void decided(Command.Call call, byte[] result) {
                        undecidedWhenAnswered.add(object.get().decisions().undecidedFrom());
                    }
                },
                Set.of());
        member.apply(0, new Command.Upgrade(Protocol.OUTCOMES), false);
        member.leave(found(member, "ab"));
        Text text = new Shifted(0);
        member.join(text);
        object.set(member.find(OBJECT));
        call(member, 1, 'c', 1);
        call(member, 2, 'd', 1);

        member.apply(3, decision(1, "abc", false), false);

        assertThat(undecidedWhenAnswered).containsExactly(2L);
        assertThat(text.text).hasToString("abc");
    }

    @Test
    void undecidedCall_isInNoInstance_andCanBeSkipped() throws IOException {
        ReplicatedState restarted = restartedAfterACall(true);
        Text text = new Shifted(0);
        restarted.join(text);
        call(restarted, 4, 'x', 1);
        call(restarted, 5, 'd', 1);
        restarted.apply(6, decision(5, "out of turn", true), false);
        assertThat(text.text).hasToString("abc");

        restarted.apply(7, new Command.Skip(4), false);
        restarted.apply(8, decision(5, "abcd", false), false);

        assertThat(text.text).hasToString("abcd");
    }
}
