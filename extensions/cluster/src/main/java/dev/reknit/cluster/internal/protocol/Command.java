package dev.reknit.cluster.internal.protocol;

import dev.reknit.runtime.journal.OrderedCalls;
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

/** An entry of the log that all members have. Its first byte says which. Each may be there twice. */
public sealed interface Command {
    /**
     * A journaled call.
     *
     * @param tokens of the locks that its caller has: it is made only if they are still held
     * @param process whose call it is
     * @param number of the call in that process; the same each time when it is sent again
     * @param millis its time, which the leader replaces by its own
     * @param call as a replica of the object has encoded it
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

    /**
     * Two or more calls or decisions, which are applied as if each had its own entry. The first release cannot read it; see
     * {@code Reports.allKnowBatches}.
     */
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
     * A part of what an object holds that the others do not know yet. The first that is complete counts.
     *
     * @param withCalls whether the parts have calls behind the state
     * @param founding tells it from what others offer
     */
    record Found(boolean withCalls, Member object, UUID founding, int part, int parts, byte[] bytes)
            implements Command {
        private static final int PART_BYTES = 1 << 20;

        /** All parts of an object. */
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

    /** Each member takes the hashes of its objects here. */
    record Compare() implements Command {
        @Override
        public void write(DataOutput to) throws IOException {
            to.writeByte(3);
        }
    }

    /** An object is in the former store of a member, which alone can say what it begins with. */
    record Reserve(Member object, String member) implements Command {
        @Override
        public void write(DataOutput to) throws IOException {
            to.writeByte(6);
            Wire.write(object, to);
            to.writeUTF(member);
        }
    }

    /** An earlier call is given up; {@code index} is its place. */
    record Skip(long index) implements Command {
        @Override
        public void write(DataOutput to) throws IOException {
            to.writeByte(7);
            to.writeLong(index);
        }
    }

    /**
     * Takes a lease that is free, or has run out.
     *
     * @param request tells it from others
     * @param holder who asks, in words
     * @param over the entry that has last renewed a lease which has run out; 0 for none
     * @param millis the time of who asks
     * @param above what the token has to exceed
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

    /** Renews a lease, or with {@code goesOn} false gives it back. */
    record Hold(String name, long token, boolean goesOn) implements Command {
        @Override
        public void write(DataOutput to) throws IOException {
            to.writeByte(9);
            to.writeUTF(name);
            to.writeLong(token);
            to.writeBoolean(goesOn);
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
     * Removes objects. It is numbered like a call, so that a duplicate does not remove their successors.
     *
     * @param erase whether each member also deletes them from its files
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

    /** Proposes the outcome of the first undecided calls of an object. The first proposal for them in the log counts. */
    record Decide(Member object, RecordedOutcome outcome, List<Result> results) implements Command {
        /** The result of one call. {@code encoded} is empty if the call threw, or its result does not fit into the log. */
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

    /** Reports that a member has failed to reproduce outcomes of some large objects, so proposals should carry their states. */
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
     * Undoes {@link #encoded}.
     *
     * @throws IllegalStateException if a later version has written it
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
