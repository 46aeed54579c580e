package dev.reknit.cluster.internal.protocol;

import dev.reknit.runtime.journal.commands.OrderedCalls;
import dev.reknit.runtime.store.ReplicatedStore;
import dev.reknit.runtime.store.SharedStore.Member;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** An entry of the replicated log. Its first byte identifies the kind. Any entry may be appended twice. */
public sealed interface Command {
    /**
     * A journaled call.
     *
     * @param tokens the fencing tokens of the caller's locks; the call is applied only if these locks are still held
     * @param process identifies the caller's process
     * @param number the number of the call in that process; unchanged when the call is sent again
     * @param millis the time of the call, which the leader replaces with its own time
     * @param call the encoded method and arguments
     */
    record Call(long[] tokens, UUID process, long number, long millis, Member object, byte[] call) implements Command {
        public static final long[] NO_TOKENS = {};

        @Override
        public void write(DataOutput to) throws IOException {
            to.writeByte(tokens.length == 0 ? 1 : 4);
            if (tokens.length > 0) {
                to.writeInt(tokens.length);
                for (long each : tokens) {
                    to.writeLong(each);
                }
            }
            Wire.write(process, to);
            to.writeLong(number);
            to.writeLong(millis);
            Wire.write(object, to);
            to.write(call);
        }

        @Override
        public Call stamped(long now, boolean withSecret) {
            return new Call(tokens, process, number, now, object, withSecret ? OrderedCalls.withSecret(call) : call);
        }

        private static Call read(DataInputStream from, int locks) throws IOException {
            long[] tokens = new long[locks];
            for (int i = 0; i < locks; i++) {
                tokens[i] = from.readLong();
            }
            return new Call(
                    tokens,
                    Wire.readId(from),
                    from.readLong(),
                    from.readLong(),
                    Wire.readObject(from),
                    Wire.readRest(from));
        }
    }

    /** Two or more calls or decisions, which are applied as if each had its own entry. */
    record Batch(List<Command> commands) implements Command {
        @Override
        public void write(DataOutput to) throws IOException {
            to.writeByte(10);
            to.writeInt(commands.size());
            for (Command each : commands) {
                Wire.write(each.encoded(), to);
            }
        }

        @Override
        public Batch stamped(long now, boolean withSecret) {
            return new Batch(
                    commands.stream().map(each -> each.stamped(now, withSecret)).toList());
        }

        private static Batch read(DataInputStream from) throws IOException {
            List<Command> commands = new ArrayList<>();
            for (int left = from.readInt(); left > 0; left--) {
                commands.add(Command.read(Wire.readBytes(from)));
            }
            return new Batch(commands);
        }
    }

    /**
     * One chunk of the initial state of a new object. The first state whose chunks are all in the log is used.
     *
     * @param withCalls whether the state is followed by calls to replay
     * @param founding distinguishes these chunks from the chunks of a state that another member offers
     */
    record Found(boolean withCalls, Member object, UUID founding, int part, int parts, byte[] bytes)
            implements Command {
        private static final int PART_BYTES = 1 << 20;

        /** Splits an initial state into chunks. */
        public static Stream<Found> of(Member object, ReplicatedStore.Saved saved) {
            boolean withCalls = !saved.later().isEmpty();
            byte[] whole = withCalls ? Wire.bytes(to -> Wire.write(saved, to)) : saved.state();
            UUID founding = UUID.randomUUID();
            int parts = whole.length / PART_BYTES + 1;
            return IntStream.range(0, parts).mapToObj(part -> {
                int from = part * PART_BYTES;
                byte[] bytes = Arrays.copyOfRange(whole, from, from + Math.min(whole.length - from, PART_BYTES));
                return new Found(withCalls, object, founding, part, parts, bytes);
            });
        }

        @Override
        public void write(DataOutput to) throws IOException {
            to.writeByte(withCalls ? 5 : 2);
            Wire.write(object, to);
            Wire.write(founding, to);
            to.writeInt(part);
            to.writeInt(parts);
            to.write(bytes);
        }
    }

    /** Makes each member sample its objects at this entry, for a comparison. */
    record Compare() implements Command {
        @Override
        public void write(DataOutput to) throws IOException {
            to.writeByte(3);
        }
    }

    /** Reserves an object whose initial state only one member can recover from its former store. */
    record Reserve(Member object, String member) implements Command {
        @Override
        public void write(DataOutput to) throws IOException {
            to.writeByte(6);
            Wire.write(object, to);
            to.writeUTF(member);
        }
    }

    /** Skips an earlier call; {@code index} is its place, as {@code ReplicatedState} defines it. */
    record Skip(long index) implements Command {
        @Override
        public void write(DataOutput to) throws IOException {
            to.writeByte(7);
            to.writeLong(index);
        }
    }

    /**
     * Acquires a lease that is free, or has expired.
     *
     * @param request distinguishes it from competing attempts
     * @param holder describes the requester, for messages
     * @param over the entry that last renewed the expired lease; 0 for a free one
     * @param millis the time of the request
     * @param above a value that the fencing token has to exceed
     */
    record Take(String name, UUID request, String holder, long lengthNanos, long over, long millis, long above)
            implements Command {
        @Override
        public void write(DataOutput to) throws IOException {
            to.writeByte(8);
            to.writeUTF(name);
            Wire.write(request, to);
            to.writeUTF(holder);
            to.writeLong(lengthNanos);
            to.writeLong(over);
            to.writeLong(millis);
            to.writeLong(above);
        }

        @Override
        public Take stamped(long now, boolean withSecret) {
            return new Take(name, request, holder, lengthNanos, over, now, above);
        }
    }

    /** Renews a lease, or releases it if {@code renews} is false. */
    record Hold(String name, long token, boolean renews) implements Command {
        @Override
        public void write(DataOutput to) throws IOException {
            to.writeByte(9);
            to.writeUTF(name);
            to.writeLong(token);
            to.writeBoolean(renews);
        }
    }

    /** Raises the {@link Protocol} version. A member that does not support it stops at this entry. */
    record Upgrade(int protocol) implements Command {
        @Override
        public void write(DataOutput to) throws IOException {
            to.writeByte(11);
            to.writeInt(protocol);
        }
    }

    /**
     * Removes objects. The command is numbered like a call, so that a duplicate does not remove objects that were
     * created again under the same keys.
     *
     * @param erase whether each member also deletes the objects from its files
     */
    record Remove(UUID process, long number, boolean erase, List<Member> objects) implements Command {
        @Override
        public void write(DataOutput to) throws IOException {
            to.writeByte(12);
            Wire.write(process, to);
            to.writeLong(number);
            to.writeBoolean(erase);
            for (Member each : objects) {
                Wire.write(each, to);
            }
        }

        private static Remove read(DataInputStream from) throws IOException {
            Remove remove = new Remove(Wire.readId(from), from.readLong(), from.readBoolean(), new ArrayList<>());
            while (from.available() > 0) {
                remove.objects.add(Wire.readObject(from));
            }
            return remove;
        }
    }

    /** Records which objects of a {@code FormerStore} the cluster has taken over. */
    record Imported(List<Long> fingerprints) implements Command {
        @Override
        public void write(DataOutput to) throws IOException {
            to.writeByte(13);
            Wire.writeLongs(fingerprints, to);
        }
    }

    /** Fills the open log segment, for an {@code Erasure}. */
    record Padding(int bytes) implements Command {
        @Override
        public void write(DataOutput to) throws IOException {
            to.writeByte(14);
            to.write(new byte[bytes]);
        }
    }

    /**
     * Proposes the outcome of the first undecided calls of an object. The first proposal for these calls in the log
     * wins.
     */
    record Decide(Member object, RecordedOutcome outcome, List<Result> results) implements Command {
        /**
         * The result of one call. {@code encoded} is empty if the call threw, or its result does not fit into the log.
         */
        public record Result(long place, boolean threw, byte[] encoded) {}

        @Override
        public void write(DataOutput to) throws IOException {
            to.writeByte(15);
            Wire.write(object, to);
            outcome.write(to);
            for (Result each : results) {
                to.writeLong(each.place);
                to.writeBoolean(each.threw);
                Wire.write(each.encoded, to);
            }
        }

        private static Decide read(DataInputStream from) throws IOException {
            Decide decide = new Decide(Wire.readObject(from), RecordedOutcome.read(from), new ArrayList<>());
            while (from.available() > 0) {
                decide.results.add(new Result(from.readLong(), from.readBoolean(), Wire.readBytes(from)));
            }
            return decide;
        }
    }

    /**
     * Reports that a member has failed to reproduce outcomes of some large objects, so proposals should carry their
     * states.
     */
    record Differ(List<Member> objects) implements Command {
        @Override
        public void write(DataOutput to) throws IOException {
            to.writeByte(16);
            for (Member each : objects) {
                Wire.write(each, to);
            }
        }

        private static Differ read(DataInputStream from) throws IOException {
            Differ differ = new Differ(new ArrayList<>());
            while (from.available() > 0) {
                differ.objects.add(Wire.readObject(from));
            }
            return differ;
        }
    }

    /** Returns an entry without effect that every release can apply: it releases a lease that nobody holds. */
    static Command nothing() {
        return new Hold("", 0, false);
    }

    void write(DataOutput to) throws IOException;

    /** Returns this command with the leader's time, and with a new secret for each call if requested. */
    default Command stamped(long now, boolean withSecret) {
        return this;
    }

    default byte[] encoded() {
        return Wire.bytes(this::write);
    }

    /**
     * Decodes an {@linkplain #encoded encoded} command.
     *
     * @throws IllegalStateException if a later release has written it
     */
    static Command read(byte[] bytes) {
        return Wire.read(bytes, from -> {
            int kind = from.readByte();
            return switch (kind) {
                case 1, 4 -> Call.read(from, kind == 1 ? 0 : from.readInt());
                case 2, 5 ->
                    new Found(
                            kind == 5,
                            Wire.readObject(from),
                            Wire.readId(from),
                            from.readInt(),
                            from.readInt(),
                            Wire.readRest(from));
                case 3 -> new Compare();
                case 6 -> new Reserve(Wire.readObject(from), from.readUTF());
                case 7 -> new Skip(from.readLong());
                case 8 ->
                    new Take(
                            from.readUTF(),
                            Wire.readId(from),
                            from.readUTF(),
                            from.readLong(),
                            from.readLong(),
                            from.readLong(),
                            from.readLong());
                case 9 -> new Hold(from.readUTF(), from.readLong(), from.readBoolean());
                case 10 -> Batch.read(from);
                case 11 -> new Upgrade(Protocol.checkKnown(from.readInt()));
                case 12 -> Remove.read(from);
                case 13 -> new Imported(Wire.readLongs(from));
                case 14 -> new Padding(from.available());
                case 15 -> Decide.read(from);
                case 16 -> Differ.read(from);
                default ->
                    throw new IllegalStateException("The log has an entry of kind " + kind
                            + ", which this version of Reknit does not know. Update this member");
            };
        });
    }
}
