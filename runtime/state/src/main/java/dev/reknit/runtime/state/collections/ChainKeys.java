package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.TrackedCollection;
import java.util.AbstractSet;
import java.util.Iterator;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;

/** The keys of a {@link LinkedHashTable}, in its order or backwards. */
final class ChainKeys<K> extends AbstractSet<K> implements SequencedSet<K>, TrackedCollection {
    private final transient LinkedHashTable<K, ?> chain;
    private final transient boolean backwards;

    ChainKeys(LinkedHashTable<K, ?> chain, boolean backwards) {
        this.chain = chain;
        this.backwards = backwards;
    }

    @Override
    public SequencedSet<K> reversed() {
        return new ChainKeys<>(chain, !backwards);
    }

    @Override
    public int size() {
        return chain.size();
    }

    @Override
    public boolean contains(Object key) {
        return chain.find(key) != null;
    }

    @Override
    public Iterator<K> iterator() {
        return chain.iterator(Link::getKey, backwards);
    }

    @Override
    public boolean remove(Object key) {
        return chain.removeKey(key);
    }

    @Override
    public void clear() {
        chain.clear();
    }

    @Override
    public void forEach(Consumer<? super K> action) {
        Objects.requireNonNull(action);
        chain.forEach(link -> action.accept(link.getKey()), backwards);
    }

    @Override
    public Spliterator<K> spliterator() {
        return Spliterators.spliterator(this, Spliterator.ORDERED | Spliterator.DISTINCT);
    }
}
