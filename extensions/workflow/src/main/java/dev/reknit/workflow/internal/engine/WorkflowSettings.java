package dev.reknit.workflow.internal.engine;

import dev.reknit.runtime.store.StoreSettings;
import dev.reknit.runtime.store.Stores;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The properties {@code reknit.store.<name>.workflows.*}.
 *
 * @param concurrency the number of background runs of each workflow that sets no limit of its own
 * @param executes false if this process only starts runs
 */
public record WorkflowSettings(int concurrency, boolean executes) {
    private static final Set<String> WORDS = Set.of("concurrency", "execute");
    private static final int DEFAULT_CONCURRENCY = 32;
    private static final int MAX_CONCURRENCY = 10_000;

    public static WorkflowSettings of(Stores stores, String store, @Nullable ClassLoader loader) {
        StoreSettings settings = stores.part(store, "workflows", WORDS, loader);
        return new WorkflowSettings(
                settings.number("concurrency", 1, MAX_CONCURRENCY, DEFAULT_CONCURRENCY),
                settings.flag("execute", true));
    }
}
