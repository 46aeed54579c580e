package dev.reknit.jdbc.woven;

import com.acme.PlainLayers;
import com.acme.Showcase;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/** Changes its collections only in journaled methods. */
@Checkpointed
public class StoredShowcase implements Showcase {
    @Key
    private final String key;

    private final List<Part> parts = new ArrayList<>();

    public StoredShowcase(String key) {
        this.key = key;
    }

    @Override
    @Journaled
    public void create(boolean isWoven, Base base, UnaryOperator<Object> inner, UnaryOperator<Object> outer) {
        parts.add(isWoven ? new Layers(base, inner, outer) : new PlainLayers(base, inner, outer));
    }

    @Override
    @Journaled
    public void add(int element) {
        for (Part each : parts) {
            for (Object layer : each.layers()) {
                if (tryAdd(layer, element)) {
                    break;
                }
            }
        }
    }

    @SuppressWarnings("unchecked")
    private static boolean tryAdd(Object layer, int element) {
        try {
            return layer instanceof Map
                    ? ((Map<Object, Object>) layer).put(element, true) == null
                    : ((Collection<Object>) layer).add(element);
        } catch (UnsupportedOperationException unmodifiable) {
            return false;
        }
    }

    @Override
    @Journaled
    public int size() {
        int[] sizes = parts.stream()
                .flatMap(each -> each.layers().stream())
                .mapToInt(each -> each instanceof Map<?, ?> map ? map.size() : ((Collection<?>) each).size())
                .distinct()
                .toArray();
        return sizes.length == 1 ? sizes[0] : -1;
    }

    @Override
    @Checkpointed(readOnly = true)
    public Object first() {
        return parts.get(0).layers().get(2);
    }

    static final class Layers implements Part {
        private final Object collection;
        private final Object wrapper;
        private final Object view;

        Layers(Base base, UnaryOperator<Object> inner, UnaryOperator<Object> outer) {
            collection = switch (base) {
                case ARRAY_LIST -> new ArrayList<>();
                case LINKED_LIST -> new LinkedList<>();
                case SET -> new TreeSet<>();
                case MAP -> new HashMap<>();
            };
            wrapper = inner.apply(collection);
            view = outer.apply(wrapper);
        }

        @Override
        public List<Object> layers() {
            return List.of(view, wrapper, collection);
        }
    }
}
