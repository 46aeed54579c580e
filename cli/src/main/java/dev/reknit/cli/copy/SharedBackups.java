package dev.reknit.cli.copy;

import dev.reknit.cli.location.Scratch;
import dev.reknit.cli.location.StoreLocation;
import dev.reknit.cli.render.WorkProgress;
import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.StoreLayout;
import dev.reknit.runtime.store.internal.ForwardingFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Converts between a shared store and the folder store that its backups contain. The folder has all objects and runs as
 * of one moment.
 *
 * @param keys null if none were given
 */
public record SharedBackups(StoreLocation shared, @Nullable KeyProvider keys, WorkProgress progress) {
    /**
     * Applies a function to a temporary copy, which has the name of the shared store.
     *
     * @param isEmpty whether the copy only has to identify the store
     */
    public <T> T withCopy(boolean isEmpty, Function<Folder, T> function) throws IOException {
        List<T> result = new ArrayList<>(1);
        Scratch.with(path -> {
            if (!isEmpty) {
                var _ = new Copier(shared, new StoreLocation(path), keys, /* isMove= */ false, progress).copy(false);
            }
            try (Folder files = DiskFolder.open(path)) {
                StoreLayout.setCopyId(files, StoreLayout.OF_SHARED_STORE);
                result.add(function.apply(new ForwardingFolder(files) {
                    @Override
                    public String toString() {
                        return shared.forCommand();
                    }
                }));
            }
        });
        return result.getFirst();
    }

    /** Creates the shared store from a restored folder. */
    public void createFrom(Path restored) throws IOException {
        var _ = new Copier(new StoreLocation(restored), shared, keys, /* isMove= */ false, progress).copy(true);
    }
}
