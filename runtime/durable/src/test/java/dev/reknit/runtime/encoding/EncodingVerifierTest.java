package dev.reknit.runtime.encoding;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.encoding.stored.RecordSink;
import dev.reknit.runtime.encoding.write.EncodingVerifier;
import dev.reknit.runtime.encoding.write.GraphEncoding;
import dev.reknit.runtime.encoding.write.ObjectTable;
import dev.reknit.runtime.state.collections.TrackedHashMap;
import dev.reknit.runtime.state.collections.TrackedHashSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * A write that races with the encoding of an object may be missed. {@link EncodingVerifier} detects it by comparing the
 * objects with their encoded form once more.
 */
class EncodingVerifierTest {
    private final ObjectTable table = new ObjectTable();
    private final Saved saved = new Saved();
    private final List<Object> changed = new ArrayList<>();

    private EncodingVerifier look(Object root) {
        GraphEncoding encoding = new GraphEncoding(table, saved);
        encoding.root(root);
        encoding.finish();
        List<byte[]> objects = new ArrayList<>();
        for (int i = 0; i < saved.records.size(); i++) {
            if (saved.types.get(i) == RecordSink.OBJECTS) {
                objects.add(saved.records.get(i));
            }
        }
        return encoding.verifier(objects);
    }

    private void finish(EncodingVerifier look, int piece) {
        while (!look.isDone()) {
            look.goOn(piece, any -> false, changed::add);
        }
    }

    /** Large objects span several records, and some records hold several objects. */
    @Test
    void verification_reportsOnlyTheObjectsChangedSinceTheyWereWritten() {
        List<Object> all = new ArrayList<>();
        List<Thing> things = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            Object held = i % 100 == 0 ? new long[100_000] : "text " + i;
            things.add(new Thing(held));
            all.add(things.get(i));
        }
        EncodingVerifier look = look(all);
        things.get(7).anyUnseen("text 8");
        things.get(500).anyUnseen(new Thing("new"));
        all.add("one more");
        ((long[]) java.util.Objects.requireNonNull(things.get(900).any()))[99_999] = 1;

        finish(look, 10_000);

        assertThat(changed)
                .containsExactlyInAnyOrder(
                        all, things.get(7), things.get(500), things.get(900).any());
    }

    /** Simulates another thread that changes the entries while the map is being encoded. */
    @Test
    void keysChangedSinceTheyWereWritten_areReportedOnce() {
        Map<String, Object> map = new TrackedHashMap<>(Map.of("a", 1, "b", 2, "c", 3));
        Set<String> set = new TrackedHashSet<>(Set.of("x", "y"));
        look(List.of(map, set));
        GraphEncoding encoding = new GraphEncoding(table, saved);
        encoding.changed(map, List.of("a", "b", "d"));
        encoding.changed(set, List.of("x", "z"));
        EncodingVerifier look = encoding.verifier(List.of());
        map.put("b", 5);
        map.put("c", 6);
        map.put("d", null);
        set.add("z");

        look.verifyKeys((collection, key) -> changed.add(key));
        look.verifyKeys((collection, key) -> changed.add(key));

        assertThat(changed).containsExactlyInAnyOrder("b", "d", "z");
    }

    @Test
    void objectAlreadyKnownToBeDirty_isSkipped() {
        Thing thing = new Thing(1);
        EncodingVerifier look = look(new Object[] {thing, "text"});
        thing.anyUnseen(2);

        look.goOn(Long.MAX_VALUE, thing::equals, changed::add);

        assertThat(look.isDone()).isTrue();
        assertThat(changed).isEmpty();
    }
}
