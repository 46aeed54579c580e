package dev.reknit.runtime.durable.lifecycle;

import dev.reknit.runtime.durable.Identity;
import dev.reknit.runtime.store.IoThread;
import dev.reknit.runtime.store.SharedStore;
import dev.reknit.runtime.store.SharedStore.Member;
import java.lang.ref.Cleaner;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;

/** How the objects of shared stores are told apart: each has a store of its own, as long as it is alive here. */
public final class SharedObjects {
    private static final int LOCKS = 256;
    private static final Cleaner COLLECTED = Cleaner.create(task -> IoThread.create("reknit-shared-objects", task));

    /** More objects than there are locks share them, so one may wait for the store of another. */
    private final Object[] locks = Stream.generate(Object::new).limit(LOCKS).toArray();

    /** What to lock while the store of an object is opened or closed. */
    Object lock(String store) {
        return locks[Math.floorMod(store.hashCode(), LOCKS)];
    }

    /** Has something done when nobody refers to an object any more, whom it must not refer to. */
    static void whenGone(Object object, Runnable task) {
        var unused = COLLECTED.register(object, task);
    }

    /** The name of an object's own store. */
    static String store(String shared, Identity identity) {
        return shared + "/" + identity;
    }

    public static Member member(Identity identity) {
        return new Member(identity.name(), identity.key());
    }

    static Set<Identity> identities(SharedStore store) {
        Set<Identity> identities = new HashSet<>();
        store.objects().forEach(each -> identities.add(new Identity(each.name(), each.key())));
        return identities;
    }
}
