package dev.reknit.runtime.durable.replica;

import dev.reknit.runtime.encoding.FieldNotes;
import dev.reknit.runtime.encoding.StateHash;
import dev.reknit.runtime.encoding.StateNode;
import dev.reknit.runtime.encoding.StateTree;
import dev.reknit.runtime.encoding.WrittenHash;
import dev.reknit.runtime.journal.Journal;
import dev.reknit.runtime.journal.commands.Done;
import dev.reknit.runtime.state.Digest;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.store.ReplicatedStore;
import dev.reknit.runtime.store.ReplicatedStore.Outcome;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Calls on a {@link ReplicatedObject} within an open scope, and the hashes of their effect. For the lock's holder. */
final class ReplicaTrial implements ReplicatedStore.Trial {
    private final ReplicatedObject replica;
    private final ReplicaParts parts;
    private long changes = 1;
    private boolean whole = true;
    private boolean saved;

    ReplicaTrial(ReplicatedObject replica, ReplicaParts parts) {
        this.replica = replica;
        this.parts = parts;
    }

    @Override
    public Outcome make(byte[] call, long millis) {
        Journal journal = replica.journal();
        journal.hash(0); // It covers all earlier calls, which members may have applied in different ways.
        Outcome outcome = replica.ordered()
                .run(replica.self(), call, millis, arguments -> UndoLog.apart(() -> parts.watch(arguments)));
        if (outcome.failure() == null) {
            Done done = journal.lastDone();
            WrittenHash written = parts.writtenHash();
            whole &= done.collections() != 0 && written.value() != WrittenHash.UNKNOWN && written.isWhole();
            changes = Digest.mix(Digest.mix(changes, done.after()), done.collections());
        }
        changes = Digest.mix(changes, 1);
        return outcome;
    }

    @Override
    public byte[] save() {
        saved = true;
        return replica.save();
    }

    /** Returns whether the table of parts describes a state of the trial. */
    boolean hasSaved() {
        return saved;
    }

    @Override
    public long changeHash() {
        return whole ? changes | 1 : 0;
    }

    @Override
    public long stateHash() {
        Shown own = new Shown(ReplicaImage.read(save()));
        return own.hash(finalValues(own));
    }

    @Override
    public boolean holds(byte[] state) {
        Shown own = new Shown(ReplicaImage.read(save()));
        Shown other = new Shown(ReplicaImage.read(state));
        Set<String> ignored = finalValues(own);
        own.addFieldsMissingIn(other, ignored);
        other.addFieldsMissingIn(own, ignored);
        return own.hash(ignored) == other.hash(ignored);
    }

    /** Returns the object's final fields with plain values, which keep what the constructor has set. */
    private Set<String> finalValues(Shown state) {
        StateNode.Fields root = (StateNode.Fields) state.tree.node(state.image.root());
        Set<String> names = new HashSet<>();
        Stream.<Class<?>>iterate(replica.type().type(), each -> each != null, Class::getSuperclass)
                .flatMap(each -> Stream.of(each.getDeclaredFields()))
                .filter(each -> Modifier.isFinal(each.getModifiers())
                        && !Modifier.isStatic(each.getModifiers())
                        && root.fields().containsKey(each.getName())
                        && !(root.fields().get(each.getName()) instanceof StateNode.Reference))
                .forEach(each -> names.add(root.type() + '.' + each.getName()));
        return names;
    }

    /** A saved state, read without its classes. Fields are named {@code Class.field}. */
    private static final class Shown {
        private final ReplicaImage image;
        private final StateTree tree = new StateTree();
        private final Map<String, Set<String>> fields = new HashMap<>();

        Shown(ReplicaImage image) {
            this.image = image;
            image.records().forEach(tree::record);
        }

        private Map<String, Set<String>> fields() {
            if (fields.isEmpty()) {
                for (long each : tree.numbers()) {
                    if (tree.node(each) instanceof StateNode.Fields object) {
                        fields.putIfAbsent(object.type(), object.fields().keySet());
                    }
                }
            }
            return fields;
        }

        /** Includes those that the other state's writer only keeps for newer versions. */
        void addFieldsMissingIn(Shown other, Set<String> to) {
            fields().forEach((type, names) -> names.stream()
                    .filter(each -> !other.fields().getOrDefault(type, names).contains(each))
                    .forEach(each -> to.add(type + '.' + each)));
            other.image.notes().text().lines().forEach(to::add);
        }

        long hash(Set<String> ignored) {
            StateHash.Builder hash =
                    new StateHash.Builder(new FieldNotes(image.notes().text() + '\n' + String.join("\n", ignored)));
            image.records().forEach(hash::record);
            return hash.build().value();
        }
    }
}
