package dev.reknit.runtime.encoding;

import dev.reknit.runtime.encoding.compare.StateTree;
import dev.reknit.runtime.encoding.read.GraphDecoding;
import dev.reknit.runtime.encoding.stored.GraphMerge;
import dev.reknit.runtime.encoding.stored.RecordSink;
import dev.reknit.runtime.encoding.types.StateTypes;
import dev.reknit.runtime.encoding.write.GraphEncoding;
import dev.reknit.runtime.encoding.write.ObjectTable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Holds encoded records, and decodes them. */
final class Saved implements RecordSink {
    private static final ClassLoader LOADER = Saved.class.getClassLoader();

    final List<Integer> types = new ArrayList<>();
    final List<byte[]> records = new ArrayList<>();

    @Override
    public void record(int type, byte[] bytes, int length) {
        types.add(type);
        records.add(Arrays.copyOf(bytes, length));
    }

    /** Returns a copy that is truncated or has a few bits flipped. */
    Saved damaged(java.util.Random random) {
        Saved copy = new Saved();
        int victim = random.nextInt(records.size());
        for (int i = 0; i < records.size(); i++) {
            byte[] bytes = records.get(i).clone();
            if (i == victim) {
                if (random.nextInt(4) == 0) {
                    bytes = Arrays.copyOf(bytes, random.nextInt(bytes.length));
                } else {
                    for (int k = random.nextInt(3); k >= 0; k--) {
                        bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
                    }
                }
            }
            copy.types.add(types.get(i));
            copy.records.add(bytes);
        }
        return copy;
    }

    /** Encodes everything that is reachable from a root. */
    static Saved all(ObjectTable table, Object root) {
        Saved saved = new Saved();
        GraphEncoding encoding = new GraphEncoding(table, saved);
        encoding.root(root);
        encoding.finish();
        table.release();
        return saved;
    }

    StateTree tree() {
        StateTree tree = new StateTree();
        for (int i = 0; i < records.size(); i++) {
            tree.record(types.get(i), records.get(i));
        }
        return tree;
    }

    /** Merges several checkpoints into a full one. */
    static Saved merged(List<Saved> all) {
        GraphMerge merge = new GraphMerge();
        for (Saved each : all) {
            for (int i = 0; i < each.records.size(); i++) {
                merge.record(each.types.get(i), each.records.get(i));
            }
        }
        Saved merged = new Saved();
        merge.keep(1);
        merge.write(merged);
        return merged;
    }

    static Object copy(Object root, Class<?>... classes) {
        return decoding(List.of(all(new ObjectTable(), root)), classes).read(1);
    }

    static GraphDecoding decoding(List<Saved> saved, Class<?>... classes) {
        GraphDecoding decoding = new GraphDecoding(
                StateTypes.of(LOADER, Arrays.stream(classes).map(Class::getName).toList()));
        for (Saved each : saved) {
            for (int i = 0; i < each.records.size(); i++) {
                decoding.record(each.types.get(i), each.records.get(i));
            }
        }
        return decoding;
    }
}
