package dev.reknit.weaver.track;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.state.TrackedCollection;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedCollection;
import java.util.SequencedMap;
import java.util.function.Supplier;
import net.bytebuddy.jar.asm.Handle;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Linked collections that woven code creates. */
class LinkedCreationsTest {
    /** Creates them in all ways. */
    @SuppressWarnings("unused")
    public static final class Creator {
        private final Map<String, Integer> first = new LinkedHashMap<>();
        private long count;

        public Object create(String how) {
            new LinkedHashMap<>(1); // not kept
            Map<String, Integer> from = Map.of("a", 1);
            return switch (how) {
                case "field" -> first;
                case "map" -> new LinkedHashMap<>();
                case "sized" -> new LinkedHashMap<>(5);
                case "by access" -> new LinkedHashMap<>(count++ > 0 ? 5 : 6, 0.5f, true);
                case "copy" -> new LinkedHashMap<>(new LinkedHashMap<>(from));
                case "reference" -> {
                    Supplier<Map<String, Integer>> made = LinkedHashMap::new;
                    yield made.get();
                }
                case "set" -> new LinkedHashSet<>();
                case "copied set" -> new LinkedHashSet<>(List.of("a"));
                case "set reference" -> {
                    Supplier<Collection<String>> made = LinkedHashSet::new;
                    yield made.get();
                }
                default -> throw new IllegalArgumentException(how);
            };
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"field", "map", "sized", "by access", "copy", "reference", "set", "copied set", "set reference"})
    @SuppressWarnings("unchecked")
    void createdCollection_hasACorrectReversedView(String how) throws Exception {
        Class<?> type = new TrackedLoader(LinkedCreationsTest.class).loadClass(Creator.class.getName());
        Object creator = type.getConstructor().newInstance();
        Object created = type.getMethod("create", String.class).invoke(creator, how);

        assertThat(created).isInstanceOf(TrackedCollection.class);
        if (created instanceof Map<?, ?> map) {
            ((Map<String, Integer>) map).put("a", 1);
            ((Map<String, Integer>) map).put("b", 2);
        } else {
            ((Collection<String>) created).addAll(List.of("a", "b"));
        }
        SequencedCollection<?> keys = created instanceof SequencedMap<?, ?> map
                ? map.reversed().sequencedKeySet()
                : ((SequencedCollection<?>) created).reversed();
        assertThat(keys).hasToString("[b, a]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"HashMap", "LinkedHashMap", "HashSet", "LinkedHashSet"})
    void factories_createTrackedCollections(String kind) {
        List<String> called = new ArrayList<>();
        Creations creations = new Creations(
                new MethodVisitor(Opcodes.ASM9) {
                    @Override
                    public void visitMethodInsn(int opcode, String owner, String name, String type, boolean isFace) {
                        called.add(owner + "." + name + type);
                    }

                    @Override
                    public void visitInvokeDynamicInsn(String name, String type, Handle bootstrap, Object... all) {
                        called.add(((Handle) all[0]).getOwner());
                    }
                },
                false);
        String type = "(I)Ljava/util/" + kind + ";";
        Handle reference = new Handle(Opcodes.H_INVOKESTATIC, "java/util/" + kind, "new" + kind, type, false);

        creations.visitMethodInsn(Opcodes.INVOKESTATIC, "java/util/" + kind, "new" + kind, type, false);
        creations.visitInvokeDynamicInsn("apply", "()Ljava/util/function/IntFunction;", reference, reference);

        String factories = "dev/reknit/runtime/state/collections/NewCollections";
        assertThat(called).containsExactly(factories + ".new" + kind + type, factories);
    }
}
