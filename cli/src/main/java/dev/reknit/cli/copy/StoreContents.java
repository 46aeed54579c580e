package dev.reknit.cli.copy;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.cli.inspect.Findings;
import dev.reknit.cli.inspect.SavedRuns;
import dev.reknit.cli.inspect.StoreInventory;
import dev.reknit.cli.location.GivenKeys;
import dev.reknit.cli.location.StoreArguments;
import dev.reknit.cli.location.StoreLocation;
import dev.reknit.cli.text.Texts;
import dev.reknit.runtime.Services;
import dev.reknit.runtime.durable.history.WholeObject;
import dev.reknit.runtime.durable.history.WholeObjects;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.SharedStore.Member;
import dev.reknit.runtime.store.StoreFiles;
import dev.reknit.runtime.store.StoreView;
import dev.reknit.runtime.store.internal.ForwardingFolder;
import dev.reknit.runtime.store.internal.SharedStoreLocator;
import dev.reknit.workflow.internal.store.RunStore;
import dev.reknit.workflow.internal.store.RunStoreLocator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The objects and workflow runs of a store as of one moment, whatever its kind. Reading rejects any damage. */
sealed interface StoreContents {
    void forEachObject(Consumer<WholeObject> to);

    /** Passes all runs and messages to a sink, and finishes the sink. */
    void copyRunsTo(RunStore.Sink to);

    boolean isEncrypted();

    /**
     * The contents of a store that one process owns.
     *
     * @param files must not change while they are read
     */
    record Unshared(
            StoreLocation place, Folder files, @Nullable KeyProvider keys) implements StoreContents {
        @Override
        public void forEachObject(Consumer<WholeObject> to) {
            Findings found = Findings.of(files, keys);
            if (found.isDamaged()) {
                throw damaged(place, files + ": " + found.damage().get(0));
            }
            if (found.unknown() != null) {
                throw new CannotException("Nothing was copied. " + found.unknown());
            }
            WholeObjects.read(view(), each -> {
                if (!each.identity().name().startsWith(SavedRuns.SHARDS)) {
                    to.accept(each);
                }
            });
        }

        @Override
        public void copyRunsTo(RunStore.Sink to) {
            StoreView view = view();
            SavedRuns.copy(view, StoreInventory.of(view), place, to);
        }

        /** Returns a view, which holds no resources. */
        private StoreView view() {
            return StoreArguments.view(ForwardingFolder.borrow(files), keys);
        }

        @Override
        public boolean isEncrypted() {
            try {
                return StoreFiles.isEncrypted(files);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** The contents of a shared store, as a transaction sees them. */
    record Shared(
            StoreLocation place,
            SharedStoreLocator.Transaction transaction,
            @Nullable KeyProvider keys) implements StoreContents {
        @Override
        public void forEachObject(Consumer<WholeObject> to) {
            transaction.read(
                    transaction.objects(), (object, files) -> new Unshared(place, files, keys).forEachObject(to));
        }

        @Override
        public void copyRunsTo(RunStore.Sink to) {
            runs(keys == null ? new GivenKeys(null) : keys).copyTo(to);
        }

        /** Returns the runs; {@code with} decrypts and encrypts their payloads. */
        RunStoreLocator.Copy runs(@Nullable KeyProvider with) {
            for (RunStoreLocator each : Services.of(RunStoreLocator.class, StoreContents.class.getClassLoader())) {
                RunStoreLocator.Copy runs = each.copy(transaction, with);
                if (runs != null) {
                    return runs;
                }
            }
            throw new CannotException("The runs in " + place + " cannot be read. Use the same version of all jars.");
        }

        /**
         * Returns whether any object or run is encrypted. Each object has its own files, so no object tells about the
         * others, and an unencrypted store is read whole.
         */
        @Override
        public boolean isEncrypted() {
            AtomicBoolean any = new AtomicBoolean(runs(keys).isEncrypted());
            List<Member> all = transaction.objects();
            for (int from = 0; from < all.size() && !any.get(); from = 2 * from + 1) {
                transaction.read(
                        all.subList(from, Math.min(all.size(), 2 * from + 1)),
                        (object, files) -> any.compareAndSet(false, new Unshared(place, files, keys).isEncrypted()));
            }
            return any.get();
        }
    }

    static CannotException damaged(StoreLocation place, String damage) {
        return new CannotException("The store is damaged, and was not copied: " + damage + ". See: reknit verify "
                + Texts.argument(place.forCommand()));
    }
}
